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
 * {@link MirrorJudge}. After a reconnect it resumes from its last event id.
 */
public final class SimFollower {
    private static final long MILLI = 1_000_000;
    /** A node must send {@code synced}, {@code stale} or {@code error} at least this often. */
    private static final long SILENCE_NANOS = 5_010 * MILLI;
    private static final long TIMEOUT_MILLIS = 15_000;
    private static final long HOP_NANOS = 100_000;

    private final SimCluster cluster;
    private final String name;
    private final WatchRequest request;
    private final MirrorJudge judge;
    /** The events received since the last {@link #takeHeard}. */
    private final List<String> heard = new ArrayList<>();
    private Predicate<WatchEvent> breaksAfter = event -> false;
    /** False after {@link #expectLosses}. */
    private boolean isJudged = true;
    private boolean isPaused;
    private String id;
    private long syncedNanos = -1;
    private FailureCode lastFailure;
    /** The current connection, or null while disconnected. */
    private Stream stream;

    public SimFollower(SimCluster cluster, WatchedWrites writes, String name, WatchRequest request) {
        this.cluster = cluster;
        this.name = name;
        this.request = request;
        this.judge = new MirrorJudge(cluster, writes, name, filter());
    }

    public MirrorJudge mirror() {
        return judge;
    }

    boolean isConnected() {
        return stream != null;
    }

    /** Returns when the last {@code synced} arrived, or a negative number if none has. */
    public long syncedNanos() {
        return syncedNanos;
    }

    /** Returns the event id to resume from, or null if there is none yet. */
    String id() {
        return id;
    }

    /**
     * Copies another follower's journal positions into this one's id. This imitates releases up to 0.5.0, in which the
     * id for a single key listed all members, like that for a prefix.
     */
    void adoptPositionsOf(SimFollower other) {
        id = WatchId.decode(other.id, other.filter()).encode(filter());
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
     * Consecutive {@code synced} or {@code stale} events are collapsed into one.
     */
    public List<String> takeHeard() {
        List<String> taken = List.copyOf(heard);
        heard.clear();
        return taken;
    }

    /** Disconnects after each event that matches the predicate. */
    void breakAfter(Predicate<WatchEvent> test) {
        breaksAfter = test;
    }

    /** Turns off the checks of event order and of {@code synced}, for runs that may lose acknowledged writes. */
    void expectLosses() {
        isJudged = false;
    }

    /** Stops polling until {@link #resume}. */
    void pause() {
        isPaused = true;
    }

    void resume() {
        if (isPaused && stream != null) {
            stream.signalledNanos = now();
        }
        isPaused = false;
        if (stream != null) {
            stream.pull();
        }
    }

    /** Connects to this node, and resumes from the last event id. */
    public void connect(SimNode node) {
        leave();
        if (node.isRunning()) {
            cluster.log(() -> name + " connects to " + node.id() + " with " + request);
            stream = new Stream(node);
            stream.open();
        }
    }

    public void leave() {
        Stream left = stream;
        stream = null;
        if (left != null) {
            left.close();
        }
    }

    private long now() {
        return cluster.time().nowNanos();
    }

    private void note(String event) {
        cluster.log(() -> name + " hears " + event);
        cluster.time().trace(event, name.hashCode());
        cluster.coverage().count("follower heard " + event.split(" ", 2)[0]);
        if (heard.isEmpty()
                || event.contains(" ")
                || !heard.get(heard.size() - 1).equals(event)) {
            heard.add(event);
        }
    }

    private void failed(Throwable failure) {
        cluster.log(() -> name + " is told: " + failure.getMessage());
        lastFailure = failure instanceof KvorumException known ? known.code() : FailureCode.INTERNAL;
        cluster.coverage().count("follower told " + lastFailure.code());
        if (lastFailure == FailureCode.INTERNAL || lastFailure == FailureCode.INVALID_REQUEST) {
            cluster.broken(new Violation(Promise.NO_SURPRISE, name + " heard " + failure, failure));
        }
    }

    private void put(ListEntry entry) {
        List<Integer> numbers = entry.values().stream().map(ListedValue::bytes).toList();
        note("put " + entry.key() + "="
                + numbers.stream().sorted().map(String::valueOf).collect(Collectors.joining("+")));
        boolean isAsAsked = request.values()
                ? entry.versioned().values().stream()
                        .map(WatchedWrites::numberOf)
                        .toList()
                        .equals(numbers)
                : entry.versioned() == null;
        if (!isAsAsked) {
            cluster.broken(new Violation(Promise.NO_VALUE_OUT_OF_NOWHERE, name + " heard " + entry));
        }
        if (numbers.size() > 1) {
            cluster.coverage().count("follower heard siblings");
        }
        judge.changed(entry.key(), entry.values());
    }

    /** One connection to one incarnation of a node. */
    private final class Stream {
        private final SimNode node;
        private final SimProcess incarnation;
        private final long cameNanos = now();
        /** True from connecting with an event id until the first {@code resync} or {@code synced}. */
        private boolean resumes = id != null;
        /** The number that the node assigned to this follower, or 0 until it has responded. */
        private long number;
        private boolean isPulling;
        /** The time from which {@link #SILENCE_NANOS} is measured. */
        private long signalledNanos;

        Stream(SimNode node) {
            this.node = node;
            this.incarnation = node.process();
        }

        void open() {
            WatchRequest since =
                    new WatchRequest(request.prefix(), request.exact(), request.state(), request.values(), id);
            ask(new Follow(since), follower -> {
                number = follower;
                signalledNanos = now();
                if (stream == this) {
                    pull();
                } else {
                    close();
                }
            });
        }

        void close() {
            if (number != 0 && node.process() == incarnation) {
                node.receive(new Unfollow(number), TIMEOUT_MILLIS, done -> {}, () -> {});
            }
        }

        void pull() {
            if (stream == this && number != 0 && !isPaused && !isPulling) {
                isPulling = true;
                long askedNanos = now();
                ask(new NextEvents(number), events -> take(events, askedNanos));
            }
        }

        private <A> void ask(BusMessage<A> question, Consumer<A> answered) {
            if (node.process() != incarnation) {
                end();
                return;
            }
            // A node that loses power does not reset its connections, so only a timeout ends the wait.
            SimTime.Cancel timeout = cluster.time().after(TIMEOUT_MILLIS * MILLI, () -> {
                requireNoSilence();
                end();
            });
            node.receive(
                    question,
                    TIMEOUT_MILLIS,
                    answer -> cluster.time().after(HOP_NANOS, () -> {
                        timeout.cancel();
                        if (answer.succeeded()) {
                            answered.accept(answer.result());
                        } else {
                            failed(answer.cause());
                            end();
                        }
                    }),
                    this::end);
        }

        private void end() {
            if (stream == this) {
                leave();
            }
        }

        private void requireNoSilence() {
            boolean isExcused =
                    stream != this || isPaused || node.process() != incarnation || node.wasPausedSince(signalledNanos);
            if (!isExcused && now() - signalledNanos > SILENCE_NANOS) {
                cluster.broken(new Violation(
                        Promise.NEVER_SILENT,
                        name + " waited " + (now() - signalledNanos) / MILLI + " ms at " + node.id()));
            }
        }

        private void take(WatchEvents events, long askedNanos) {
            isPulling = false;
            requireNoSilence();
            for (WatchEvent event : events.events()) {
                if (stream != this) {
                    return;
                }
                take(event, askedNanos);
                if (breaksAfter.test(event)) {
                    end();
                }
            }
            if (events.last()) {
                end();
            }
            pull();
        }

        private void take(WatchEvent event, long askedNanos) {
            id = event.id() == null ? id : event.id();
            // Reads guarantee nothing with an outdated member list, or while the loss of a disk is undetected.
            boolean isStrict = isJudged && cluster.knowsNewestMembers(node) && !cluster.mayMissLoss();
            if (!isStrict) {
                judge.forgetPast();
            }
            if (event instanceof WatchEvent.Put put) {
                put(put.entry());
            } else if (event instanceof WatchEvent.Delete delete) {
                note("delete " + delete.key());
                judge.changed(delete.key(), List.of());
            } else if (event instanceof WatchEvent.Expire expire) {
                note("expire " + expire.key());
                judge.changed(expire.key(), List.of());
            } else if (event instanceof WatchEvent.Resync) {
                note("resync");
                resumes = false;
                judge.resync();
            } else if (event instanceof WatchEvent.Synced synced) {
                synced(synced, askedNanos, isStrict);
            } else {
                note(event instanceof WatchEvent.Stale ? "stale" : "error");
                failed(event instanceof WatchEvent.Stale stale ? stale.cause() : ((WatchEvent.Failed) event).cause());
                signalledNanos = now();
            }
        }

        private void synced(WatchEvent.Synced synced, long askedNanos, boolean isStrict) {
            note("synced");
            if (resumes) {
                cluster.coverage().count("follower resumed without resync");
                resumes = false;
            }
            signalledNanos = now();
            syncedNanos = now();
            judge.synced();
            if (isStrict) {
                judge.requireSynced(synced, cameNanos, askedNanos);
            }
        }
    }
}
