package io.kvorum.sim.locks;

import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.locks.LockClient.Style;
import io.kvorum.sim.locks.LockClient.Terms;
import io.kvorum.sim.locks.LockHistory.Grant;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Contenders for one lock, who queue, poll, stall, detach, give up, hang up and vanish. {@link LockHistory} checks what they see. */
public final class LockWorkload {
    private static final long MILLI = 1_000_000;
    private static final int MAX_CLIENTS = 7;
    private static final long SHORT_LEASE_MILLIS = 1_500;

    /** Long enough that the node, and not a third of the lease, ends a request's wait. */
    private static final long LONG_LEASE_MILLIS = 8_000;

    private static final long MARGIN_MILLIS = 500;
    private static final List<Long> MAX_WAITS_MILLIS = List.of(30L, 400L, 10_000L, 10_000L, 10_000L);
    private static final List<Style> QUEUEING =
            List.of(Style.RESERVES, Style.RESERVES, Style.RESERVES, Style.QUEUES, Style.QUEUES_WITHOUT_IDS);

    /** Some stalls end just before a reservation of three seconds does, and some after it. */
    private static final long SHORTEST_STALL_MILLIS = 2_700;

    private static final long MAX_DETACHED_MILLIS = 1_000;
    private static final long MAX_HANG_UP_GAP_MILLIS = 1_500;

    private final SimCluster cluster;
    private final Random random;
    private final boolean isHealthy;
    private final boolean hasClockSkew;
    private final long marginMillis;
    private final List<LockClient> clients = new ArrayList<>();
    private final LockHistory history;

    /** Until when the present holder will certainly hold the lock. */
    private long holdEndNanos;

    private int attachers;
    private boolean isStopped;

    /** @param isHealthy whether the run has no faults and no moves */
    public LockWorkload(SimCluster cluster, boolean isHealthy, boolean hasClockSkew, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.isHealthy = isHealthy;
        this.hasClockSkew = hasClockSkew;
        this.history = new LockHistory(cluster, isHealthy);
        this.marginMillis = MARGIN_MILLIS + (hasClockSkew ? 2 * SimSettings.MAX_SKEW_MILLIS : 0);
        int count = 2 + random.nextInt(MAX_CLIENTS - 1);
        boolean hasPoller = random.nextBoolean();
        for (int i = 0; i < count; i++) {
            Style queueing = QUEUEING.get(random.nextInt(QUEUEING.size()));
            long leaseMillis = random.nextInt(3) == 0 ? LONG_LEASE_MILLIS : SHORT_LEASE_MILLIS;
            Terms terms = new Terms(hasPoller && i == 2 ? Style.POLLS : queueing, leaseMillis, marginMillis);
            clients.add(new LockClient(cluster, history, "contender" + i, terms, this::anyNode, random));
        }
    }

    private SimNode anyNode() {
        List<SimNode> running = cluster.running().isEmpty() ? cluster.nodes() : cluster.running();
        return running.get(random.nextInt(running.size()));
    }

    /** Lets the clients contend until {@link #stop}. */
    public void start() {
        clients.forEach(this::contendSoon);
        hangUpSoon();
    }

    /** Starts no further acquisition. */
    public void stop() {
        isStopped = true;
    }

    private void after(long millis, Runnable task) {
        cluster.time().schedule(millis * MILLI + random.nextLong(MILLI), task);
    }

    /** Half of the time a client relocks at once, which is when it could pass the others. */
    private void contendSoon(LockClient client) {
        after(random.nextBoolean() ? 0 : random.nextLong(300), () -> {
            if (!isStopped) {
                client.stallBeforeConfirming(
                        random.nextInt(10) == 0 ? SHORTEST_STALL_MILLIS + random.nextLong(1_000) : 0);
                client.acquire(MAX_WAITS_MILLIS.get(random.nextInt(MAX_WAITS_MILLIS.size())))
                        .onSuccess(grant -> hold(client, grant, () -> contendSoon(client)));
            }
        });
    }

    private void hold(LockClient client, Grant grantOrNull, Runnable whenDone) {
        if (grantOrNull == null) {
            whenDone.run();
            return;
        }
        long leaseLeftMillis = (grantOrNull.leaseEndNanos() - cluster.time().nowNanos()) / MILLI;
        long millis = random.nextLong(1 + (random.nextInt(4) == 0 ? Math.min(leaseLeftMillis / 2, 2_500) : 10));
        holdEndNanos = cluster.time().nowNanos() + millis * MILLI;
        if (cluster.moves() != null && cluster.moves().newest().layout().isMoving()) {
            cluster.coverage().count("lock granted during a move");
        }
        if (hasClockSkew && client.reserves()) {
            cluster.coverage().count("reserving client served under skew");
        }
        after(millis, () -> letGo(client, grantOrNull).onComplete(any -> whenDone.run()));
    }

    /** Only runs with faults or moves detach, because the healthy ones are about the queue. */
    private Future<?> letGo(LockClient client, Grant grant) {
        if (isHealthy || isStopped || random.nextInt(4) != 0) {
            return client.release(grant);
        }
        return client.detach(grant, 1 + random.nextLong(MAX_DETACHED_MILLIS)).onSuccess(detached -> {
            attachSoon(detached);
            attachSoon(detached);
        });
    }

    /** A new process attaches the lock. It often races with another, and sometimes with the expiry. */
    private void attachSoon(Value detached) {
        Terms terms = new Terms(Style.RESERVES, SHORT_LEASE_MILLIS, marginMillis);
        LockClient client = new LockClient(cluster, history, "attacher" + attachers++, terms, this::anyNode, random);
        after(random.nextInt(3) == 0 ? random.nextLong(MAX_DETACHED_MILLIS) : 0, () -> client.attach(detached, 10_000)
                .onSuccess(grant -> {
                    if (grant != null) {
                        history.attached(detached, grant);
                    }
                    hold(client, grant, () -> {});
                }));
    }

    /** A hang-up that meets a grant leaves the lock to nobody, which a healthy run would take for a delayed hand-over. */
    private void hangUpSoon() {
        after(random.nextLong(MAX_HANG_UP_GAP_MILLIS), () -> {
            if (!isHealthy || cluster.time().nowNanos() + LockHistory.ROUND_NANOS < holdEndNanos) {
                LockClient client = clients.get(random.nextInt(clients.size()));
                // A waiter that vanishes with a whole lease would idle most of the run.
                if (client.reserves() && random.nextInt(3) == 0) {
                    client.vanish();
                } else {
                    client.hangUp();
                }
            }
            if (!isStopped) {
                hangUpSoon();
            }
        });
    }
}
