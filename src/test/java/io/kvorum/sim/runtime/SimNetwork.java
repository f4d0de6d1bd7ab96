package io.kvorum.sim.runtime;

import io.kvorum.peer.Wire;
import io.kvorum.testing.Coverage;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The simulated network between nodes. Each direction between two nodes is a separate {@link Link}, which can delay, drop or duplicate
 * messages. Faults are injected by setting a link's fields. Scripted tests control individual calls with an {@link Interceptor}.
 */
public final class SimNetwork {
    private static final long MICRO = 1_000;
    private static final long MIN_LATENCY_NANOS = 50 * MICRO;
    private static final long JITTER_NANOS = 400 * MICRO;

    private final SimTime time;
    private final Random random;
    private final Coverage coverage;
    /** The links, keyed by {@code from>to} and created on first use. */
    private final Map<String, Link> links = new TreeMap<>();

    /** The latency that distance adds to every message. */
    private long oneWayNanos;

    private boolean hasSidecars;
    private Interceptor interceptor = (from, call, send) -> false;
    private UnaryOperator<Wire.Call> rewrite = UnaryOperator.identity();

    /** Lets a test drop or delay individual calls. */
    @FunctionalInterface
    public interface Interceptor {
        /** Returns true to take the call off the network. It is then delivered only if the interceptor runs {@code send}. */
        boolean intercept(String from, Wire.Call call, Runnable send);
    }

    /** The current faults of one direction between two nodes. A new link is healthy. */
    public static final class Link {
        /** Whether every message is dropped. */
        public boolean partitioned;
        /** The probability that a message is dropped, from 0 to 1. */
        public double lossProbability;
        /** The probability that a call is sent twice. Responses are never duplicated. */
        public double duplicationProbability;
        /** The upper bound of a random extra delay per message. A large one reorders messages. */
        public long maxExtraDelayNanos;
    }

    public SimNetwork(SimTime time, Random random, Coverage coverage) {
        this.time = time;
        this.random = random;
        this.coverage = coverage;
    }

    public Link link(String from, String to) {
        return links.computeIfAbsent(from + ">" + to, unused -> new Link());
    }

    /** Puts a sidecar proxy in front of every node. It responds with an error if its node is down, or crashes during a call. */
    public void addSidecars() {
        hasSidecars = true;
    }

    public boolean hasSidecars() {
        return hasSidecars;
    }

    /** Increases the round-trip time between all nodes. Distance is not a fault, so {@link #healAll} keeps it. */
    public void addRoundTrip(long nanos) {
        oneWayNanos += nanos / 2;
    }

    public void healAll() {
        links.clear();
    }

    /** Sends a response, which the link may delay or drop. */
    public void deliver(String from, String to, Runnable onArrival) {
        send(link(from, to), onArrival);
    }

    /** Makes all later calls arrive as the function changes them. */
    public void setRewrite(UnaryOperator<Wire.Call> newRewrite) {
        rewrite = newRewrite;
    }

    public Wire.Call rewritten(Wire.Call call) {
        return rewrite.apply(call);
    }

    public void setInterceptor(Interceptor newInterceptor) {
        interceptor = newInterceptor;
    }

    /** Sends a call, unless the interceptor takes it. The link may delay, drop or duplicate it. */
    public void deliverCall(String from, String to, Wire.Call call, Runnable onArrival) {
        Runnable send = () -> sendWithDuplication(from, to, onArrival);
        if (!interceptor.intercept(from, call, send)) {
            send.run();
        }
    }

    private void sendWithDuplication(String from, String to, Runnable onArrival) {
        Link link = link(from, to);
        send(link, onArrival);
        if (link.duplicationProbability > 0 && random.nextDouble() < link.duplicationProbability) {
            coverage.count("message doubled");
            send(link, onArrival);
        }
    }

    private void send(Link link, Runnable onArrival) {
        if (link.partitioned || (link.lossProbability > 0 && random.nextDouble() < link.lossProbability)) {
            coverage.count(link.partitioned ? "message cut off" : "message lost");
            return;
        }
        long delay = oneWayNanos + MIN_LATENCY_NANOS + (long) (random.nextDouble() * JITTER_NANOS);
        if (link.maxExtraDelayNanos > 0) {
            delay += (long) (random.nextDouble() * link.maxExtraDelayNanos);
        }
        time.schedule(delay, onArrival);
    }
}
