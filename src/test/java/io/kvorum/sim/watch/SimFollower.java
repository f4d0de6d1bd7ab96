package io.kvorum.sim.watch;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages.Follow;
import io.kvorum.bus.CoordinatorMessages.NextEvents;
import io.kvorum.bus.CoordinatorMessages.Unfollow;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.watch.WatchId;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ListedValue;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchEvents;
import io.kvorum.request.WatchRequest;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimProcess;
import io.kvorum.sim.runtime.SimTime;
import io.kvorum.storage.journal.KeyFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A simulated watch client. It connects to one node at a time, polls for events, and passes them to its
 * {@link MirrorChecker}. After a reconnect it resumes from its last event id.
 */
public final class SimFollower {
    private static final long MILLI = 1_000_000;
    /** A node must send {@code synced}, {@code stale} or {@code error} at least this often. */
    private static final long MAX_SILENCE_NANOS = 5_010 * MILLI;

    private static final long TIMEOUT_MILLIS = 15_000;
    private static final long LATENCY_NANOS = 100_000;

    private final SimCluster cluster;
    private final String name;
    private final WatchRequest request;
    private final MirrorChecker checker;
    /** The events received since the last {@link #drainEvents}. */
    private final List<String> received = new ArrayList<>();

    private Predicate<WatchEvent> disconnectsAfter = event -> false;
    /** False after {@link #expectLosses}. */
    private boolean hasStrictChecks = true;

    private boolean isPaused;
    private String lastEventId;
    private long syncedNanos = -1;
    private FailureCode lastFailure;
    /** The current connection, or null while disconnected. */
    private Connection connection;

    public SimFollower(SimCluster cluster, WatchedWrites writes, String name, WatchRequest request) {
        this.cluster = cluster;
        this.name = name;
        this.request = request;
        this.checker = new MirrorChecker(cluster, writes, name, filter());
    }

    public MirrorChecker mirror() {
        return checker;
    }

    boolean isConnected() {
        return connection != null;
    }

    /** Returns when the last {@code synced} arrived, or a negative number if none has. */
    public long syncedNanos() {
        return syncedNanos;
    }

    /** Returns the event id to resume from, or null if there is none yet. */
    String lastEventId() {
        return lastEventId;
    }

    /**
     * Copies another follower's journal positions into this one's id. This imitates releases up to 0.5.0, in which the
     * id for a single key listed all members, like that for a prefix.
     */
    void adoptPositionsOf(SimFollower other) {
        lastEventId = WatchId.decode(other.lastEventId, other.filter()).encode(filter());
    }

    private KeyFilter filter() {
        return new KeyFilter(request.prefix(), request.exact());
    }

    /** Returns the code of the last refusal, {@code stale} or {@code error}, if there was one. */
    Optional<FailureCode> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    /**
     * Returns the events since the last call, such as {@code put a/1=2} for the second write of {@code a/1}.
     * Consecutive {@code synced}, {@code loading} or {@code stale} events are collapsed into one.
     */
    public List<String> drainEvents() {
        List<String> drained = List.copyOf(received);
        received.clear();
        return drained;
    }

    /** Disconnects after each event that matches the predicate. */
    void disconnectAfter(Predicate<WatchEvent> test) {
        disconnectsAfter = test;
    }

    /** Turns off the checks of event order and of {@code synced}, for runs that may lose acknowledged writes. */
    void expectLosses() {
        hasStrictChecks = false;
    }

    /** Stops polling until {@link #resume}. */
    void pause() {
        isPaused = true;
    }

    void resume() {
        if (isPaused && connection != null) {
            connection.lastHeartbeatNanos = now();
        }
        isPaused = false;
        if (connection != null) {
            connection.poll();
        }
    }

    /** Connects to this node, and resumes from the last event id. */
    public void connect(SimNode node) {
        disconnect();
        if (node.isRunning()) {
            cluster.log(() -> name + " connects to " + node.id() + " with " + request);
            connection = new Connection(node);
            connection.open();
        }
    }

    public void disconnect() {
        Connection previous = connection;
        connection = null;
        if (previous != null) {
            previous.close();
        }
    }

    private long now() {
        return cluster.time().nowNanos();
    }

    private void recordEvent(String event) {
        cluster.log(() -> name + " hears " + event);
        cluster.time().trace(event, name.hashCode());
        cluster.coverage().count("follower heard " + event.split(" ", 2)[0]);
        if (received.isEmpty()
                || event.contains(" ")
                || !received.get(received.size() - 1).equals(event)) {
            received.add(event);
        }
    }

    private void onFailure(Throwable failure) {
        cluster.log(() -> name + " is told: " + failure.getMessage());
        lastFailure = failure instanceof KvorumException known ? known.code() : FailureCode.INTERNAL;
        cluster.coverage().count("follower told " + lastFailure.code());
        if (lastFailure == FailureCode.INTERNAL || lastFailure == FailureCode.INVALID_REQUEST) {
            cluster.reportViolation(new Violation(Promise.NO_SURPRISE, name + " heard " + failure, failure));
        }
    }

    private void onPut(ListEntry entry) {
        List<Integer> numbers = entry.values().stream().map(ListedValue::bytes).toList();
        recordEvent("put " + entry.key() + "="
                + numbers.stream().sorted().map(String::valueOf).collect(Collectors.joining("+")));
        boolean matchesRequest = request.values()
                ? entry.versioned().values().stream()
                        .map(WatchedWrites::numberOf)
                        .toList()
                        .equals(numbers)
                : entry.versioned() == null;
        if (!matchesRequest) {
            cluster.reportViolation(new Violation(Promise.NO_VALUE_OUT_OF_NOWHERE, name + " heard " + entry));
        }
        if (numbers.size() > 1) {
            cluster.coverage().count("follower heard siblings");
        }
        checker.onChange(entry.key(), entry.values());
    }

    /** One connection to one incarnation of a node. */
    private final class Connection {
        private final SimNode node;
        private final SimProcess incarnation;
        private final long connectedNanos = now();
        /** True from connecting with an event id until the first {@code resync} or {@code synced}. */
        private boolean isResuming = lastEventId != null;
        /** The number that the node assigned to this follower, or 0 until it has responded. */
        private long followerNumber;

        private boolean isPolling;
        /** The time from which {@link #MAX_SILENCE_NANOS} is measured. */
        private long lastHeartbeatNanos;

        Connection(SimNode node) {
            this.node = node;
            this.incarnation = node.process();
        }

        void open() {
            WatchRequest resumeRequest =
                    new WatchRequest(request.prefix(), request.exact(), request.state(), request.values(), lastEventId);
            send(new Follow(resumeRequest), follower -> {
                followerNumber = follower;
                lastHeartbeatNanos = now();
                if (connection == this) {
                    poll();
                } else {
                    close();
                }
            });
        }

        void close() {
            if (followerNumber != 0 && node.process() == incarnation) {
                node.receive(new Unfollow(followerNumber), TIMEOUT_MILLIS, done -> {}, () -> {});
            }
        }

        void poll() {
            if (connection == this && followerNumber != 0 && !isPaused && !isPolling) {
                isPolling = true;
                long polledNanos = now();
                send(new NextEvents(followerNumber), events -> handle(events, polledNanos));
            }
        }

        private <A> void send(BusMessage<A> message, Consumer<A> onResponse) {
            if (node.process() != incarnation) {
                disconnectIfCurrent();
                return;
            }
            // A node that loses power does not reset its connections, so only a timeout ends the wait.
            SimTime.Timer timeout = cluster.time().schedule(TIMEOUT_MILLIS * MILLI, () -> {
                checkHeartbeat();
                disconnectIfCurrent();
            });
            node.receive(
                    message,
                    TIMEOUT_MILLIS,
                    response -> cluster.time().schedule(LATENCY_NANOS, () -> {
                        timeout.cancel();
                        if (response.succeeded()) {
                            onResponse.accept(response.result());
                        } else {
                            onFailure(response.cause());
                            disconnectIfCurrent();
                        }
                    }),
                    this::disconnectIfCurrent);
        }

        private void disconnectIfCurrent() {
            if (connection == this) {
                disconnect();
            }
        }

        private void checkHeartbeat() {
            boolean isExempt = connection != this
                    || isPaused
                    || node.process() != incarnation
                    || node.wasPausedSince(lastHeartbeatNanos);
            if (!isExempt && now() - lastHeartbeatNanos > MAX_SILENCE_NANOS) {
                cluster.reportViolation(new Violation(
                        Promise.NEVER_SILENT,
                        name + " waited " + (now() - lastHeartbeatNanos) / MILLI + " ms at " + node.id()));
            }
        }

        private void handle(WatchEvents events, long polledNanos) {
            isPolling = false;
            checkHeartbeat();
            for (WatchEvent event : events.events()) {
                if (connection != this) {
                    return;
                }
                handle(event, polledNanos);
                if (disconnectsAfter.test(event)) {
                    disconnectIfCurrent();
                }
            }
            if (events.last()) {
                disconnectIfCurrent();
            }
            poll();
        }

        private void handle(WatchEvent event, long polledNanos) {
            lastEventId = event.id() == null ? lastEventId : event.id();
            // Reads guarantee nothing with an outdated member list, or while the loss of a disk is undetected.
            boolean isStrict = hasStrictChecks && cluster.hasLatestTopology(node) && !cluster.mayHaveUndetectedLoss();
            if (!isStrict) {
                checker.clearHistories();
            }
            if (event instanceof WatchEvent.Put put) {
                onPut(put.entry());
            } else if (event instanceof WatchEvent.Delete delete) {
                recordEvent("delete " + delete.key());
                checker.onChange(delete.key(), List.of());
            } else if (event instanceof WatchEvent.Expire expire) {
                recordEvent("expire " + expire.key());
                checker.onChange(expire.key(), List.of());
            } else if (event instanceof WatchEvent.Resync) {
                recordEvent("resync");
                isResuming = false;
                checker.onResync();
            } else if (event instanceof WatchEvent.Synced synced) {
                onSynced(synced, polledNanos, isStrict);
            } else if (event instanceof WatchEvent.Loading) {
                recordEvent("loading");
            } else {
                recordEvent(event instanceof WatchEvent.Stale ? "stale" : "error");
                onFailure(
                        event instanceof WatchEvent.Stale stale ? stale.cause() : ((WatchEvent.Failed) event).cause());
                lastHeartbeatNanos = now();
            }
        }

        private void onSynced(WatchEvent.Synced synced, long polledNanos, boolean isStrict) {
            recordEvent("synced");
            if (isResuming) {
                cluster.coverage().count("follower resumed without resync");
                isResuming = false;
            }
            lastHeartbeatNanos = now();
            syncedNanos = now();
            checker.onSynced();
            if (isStrict) {
                checker.checkSynced(synced, connectedNanos, polledNanos);
            }
        }
    }
}
