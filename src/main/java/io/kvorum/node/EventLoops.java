package io.kvorum.node;

import io.kvorum.bus.NodeBus;
import io.kvorum.runtime.VertxNetty;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The assignment of a node's verticles to event loops. The home loop runs the store, membership and all Paxos rounds.
 * Each front loop runs an HTTP server and a coordinator for plain requests. Placement affects only speed: every
 * verticle is correct on any loop.
 */
public final class EventLoops {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);

    /** With fewer front loops, the hops between threads cost more than the extra loop gains. */
    private static final int MIN_FRONT_LOOPS = 2;

    /** With more front loops, the home loop is the bottleneck. */
    private static final int MAX_FRONT_LOOPS = 8;

    /**
     * Each loop keeps off-heap buffers. A small container on a large host lacks the memory for eight loops' buffers.
     */
    private static final long HEAP_BYTES_PER_FRONT_LOOP = 256L << 20;

    private final Vertx vertx;
    private final EventLoopGroup group;
    private final List<EventExecutor> pool = new ArrayList<>();
    private final int count;
    private final int home;

    /**
     * Chooses the home loop.
     *
     * @param count the number of loops to use. If Vert.x has fewer, some of them share a thread
     */
    EventLoops(Vertx vertx, int count) {
        this.vertx = vertx;
        this.group = VertxNetty.eventLoops(vertx);
        this.count = count;
        group.forEach(pool::add);
        this.home = count == 1 ? 0 : pool.indexOf(group.next());
        if (count > pool.size()) {
            LOG.warn(
                    "node.eventLoops is {}, but the node can use only the {} of its Vert.x instance. Raise"
                            + " eventLoopPoolSize in VertxOptions",
                    count,
                    pool.size());
        }
    }

    /**
     * Returns the default number of loops for a node that has its own process. Half of the processors are left for the
     * kernel, disk I/O, the log and garbage collection.
     */
    public static int suitedTo(int processors, long heapBytes) {
        int fronts = (int) Math.min(Math.min(MAX_FRONT_LOOPS, processors / 2), heapBytes / HEAP_BYTES_PER_FRONT_LOOP);
        return fronts < MIN_FRONT_LOOPS ? 1 : 1 + fronts;
    }

    int count() {
        return count;
    }

    /** The numbers of the front loops; empty when the node has one loop. */
    List<Integer> fronts() {
        return IntStream.range(1, count).boxed().toList();
    }

    /** The numbers of the loops that have an HTTP server. */
    List<Integer> ofHttp() {
        return count == 1 ? List.of(NodeBus.HOME_LOOP) : fronts();
    }

    /**
     * Deploys a verticle on the given loop. Vert.x has no option for that, but it assigns loops round-robin, so this
     * method advances the rotation until the wanted loop is next.
     */
    Future<String> deploy(VerticleBase verticle, int loop) {
        if (count > 1) {
            EventExecutor before = pool.get(Math.floorMod(home + loop - 1, pool.size()));
            int skipped = 0;
            while (skipped < pool.size() && !group.next().equals(before)) {
                skipped++;
            }
        }
        return vertx.deployVerticle(verticle);
    }
}
