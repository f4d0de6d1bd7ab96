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
 * The event loops of a node, and which verticle runs on which. The home loop has the store, the members and all rounds. Each front loop
 * has an HTTP server and a coordinator of plain requests. Placement is a matter of speed only: every verticle is right on any loop.
 */
public final class EventLoops {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);

    /** With fewer, a hop between threads costs more than another loop adds. */
    private static final int MIN_FRONT_LOOPS = 2;

    /** Beyond this the home loop is the limit. */
    private static final int MAX_FRONT_LOOPS = 8;

    /** Each loop keeps buffers off the heap. A small container on a large host has no room for those of eight. */
    private static final long HEAP_BYTES_PER_FRONT_LOOP = 256L << 20;

    private final Vertx vertx;
    private final EventLoopGroup group;
    private final List<EventExecutor> pool = new ArrayList<>();
    private final int count;
    private final int home;

    /** @param count loops that the node is to use; in a smaller pool, some of them are the same */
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

    /** For a node that has a process of its own. Half of the processors are left to the kernel, the disk, the log and the collector. */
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
     * Deploys a verticle on one of the loops. Vert.x has no option for that. It deals out its loops round-robin, so those before the wanted
     * one are skipped.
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
