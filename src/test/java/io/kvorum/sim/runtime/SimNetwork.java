package io.kvorum.sim.runtime;

import io.kvorum.peer.Wire;
import io.kvorum.testing.Coverage;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** The links between nodes, each way on its own: slow, lossy, doubling, or cut. */
public final class SimNetwork {
    private static final long MICRO = 1_000;
    private static final long MIN_NANOS = 50 * MICRO;
    private static final long USUAL_NANOS = 400 * MICRO;

    private final SimTime time;
    private final Random random;
    private final Coverage coverage;
    private final Map<String, Link> links = new TreeMap<>();

    private long oneWayNanos;
    private boolean hasSidecars;
    private Holder holder = (from, call, send) -> false;

    /** May keep a call back, and send it later or never. */
    @FunctionalInterface
    public interface Holder {
        boolean holds(String from, Wire.Call call, Runnable send);
    }

    /** One way from one node to another. */
    public static final class Link {
        public boolean cut;
        public double loss;
        public double duplication;
        /** Longest extra delay; a wide one reorders. */
        public long extraNanos;
    }

    public SimNetwork(SimTime time, Random random, Coverage coverage) {
        this.time = time;
        this.random = random;
        this.coverage = coverage;
    }

    public Link link(String from, String to) {
        return links.computeIfAbsent(from + ">" + to, unused -> new Link());
    }

    /** From now on a proxy answers in place of each node that is not running, or dies during a call. */
    public void addSidecars() {
        hasSidecars = true;
    }

    public boolean hasSidecars() {
        return hasSidecars;
    }

    /** Moves all nodes further apart. Distance is no fault, so healing leaves it. */
    public void addRoundTrip(long nanos) {
        oneWayNanos += nanos / 2;
    }

    public void healAll() {
        links.clear();
    }

    /** Brings a message over, or loses it. */
    public void deliver(String from, String to, Runnable arrival) {
        send(link(from, to), arrival);
    }

    public void holdBy(Holder other) {
        holder = other;
    }

    /** Brings a call over, perhaps twice, or loses it. */
    public void deliverCall(String from, String to, Wire.Call call, Runnable arrival) {
        Runnable send = () -> deliverPerhapsTwice(from, to, arrival);
        if (!holder.holds(from, call, send)) {
            send.run();
        }
    }

    private void deliverPerhapsTwice(String from, String to, Runnable arrival) {
        Link link = link(from, to);
        send(link, arrival);
        if (link.duplication > 0 && random.nextDouble() < link.duplication) {
            coverage.count("message doubled");
            send(link, arrival);
        }
    }

    private void send(Link link, Runnable arrival) {
        if (link.cut || (link.loss > 0 && random.nextDouble() < link.loss)) {
            coverage.count(link.cut ? "message cut off" : "message lost");
            return;
        }
        long delay = oneWayNanos + MIN_NANOS + (long) (random.nextDouble() * USUAL_NANOS);
        if (link.extraNanos > 0) {
            delay += (long) (random.nextDouble() * link.extraNanos);
        }
        time.after(delay, arrival);
    }
}
