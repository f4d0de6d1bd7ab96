package io.kvorum.replication.explain;

import io.kvorum.port.Scheduler;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.Layout;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.explain.Findings.Hint;
import io.kvorum.replication.explain.Findings.Silence;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the facts for an {@link Explanation}: what each replica of a key holds, and which hints each member keeps
 * for it. All nodes are asked in parallel, so an explanation takes no longer than the peer timeout. Used on the
 * coordinator's event loop.
 */
public final class Explainer {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final HintKeepers keepers;
    private final LargeReads largeReads;

    /** The port to the hints of every member, including this node. */
    @FunctionalInterface
    public interface HintKeepers {
        /** The timestamps of the node's hints for the key, by target replica. Completes within the peer timeout. */
        Future<Map<String, HybridTimestamp>> hints(String node, String key);
    }

    public Explainer(ReplicationSettings settings, ReplicationPorts ports, HintKeepers keepers, LargeReads largeReads) {
        this.settings = settings;
        this.ports = ports;
        this.keepers = keepers;
        this.largeReads = largeReads;
    }

    /** Explains the key. Succeeds regardless of which nodes respond. */
    public Future<Explanation> explain(String key, Layout layout) {
        long deadline = ports.nanosIn(settings.peerTimeoutMillis());
        Findings found = new Findings(new TreeMap<>(), new TreeMap<>(), new ArrayList<>(), new TreeMap<>());
        List<Future<?>> calls = new ArrayList<>();
        for (String node : layout.replicas(key)) {
            calls.add((node.equals(settings.self()) ? own(key, deadline) : fetch(node, key, deadline)).andThen(held -> {
                if (held.succeeded()) {
                    found.held().put(node, held.result());
                } else {
                    found.silent().put(node, Silence.of(held.cause()));
                }
            }));
        }
        // Hints stay on the node that coordinated the write, which need not be a replica.
        for (String node : layout.nodes()) {
            calls.add(keepers.hints(node, key).andThen(kept -> {
                if (kept.succeeded()) {
                    kept.result().forEach((replica, written) -> found.hints().add(new Hint(node, replica, written)));
                } else {
                    found.hintsUnknown().put(node, Silence.of(kept.cause()));
                }
            }));
        }
        return Future.join(calls).otherwiseEmpty().map(all -> {
            found.hints().sort(Comparator.comparing(Hint::keeper).thenComparing(Hint::replica));
            return new Judge(
                            key, layout, settings.policy(), found, ports.clock().wallMillis())
                    .explanation();
        });
    }

    /** Fetches a record and truncates it on arrival, so that no large record is held while waiting for a slow node. */
    private Future<Excerpt> fetch(String node, String key, long deadline) {
        return ports.replicas()
                .fetch(node, key, null, deadline)
                .map(record -> record == null ? Excerpt.NOTHING : Excerpt.of(record.versioned()));
    }

    /**
     * Fetches the local record. A large record waits for memory as in a read, whereas peers' records arrive in batches
     * of bounded size.
     */
    private Future<Excerpt> own(String key, long deadline) {
        return ports.replicas()
                .lookup(key, Record.SMALL_BYTES, false, deadline)
                .compose(look -> look.omittedBytes() == 0
                        ? fetch(settings.self(), key, deadline)
                        : inTurn(key, look.omittedBytes(), deadline));
    }

    private Future<Excerpt> inTurn(String key, long lineBytes, long deadline) {
        Promise<Excerpt> held = Promise.promise();
        LargeReads.Ticket turn = largeReads.enqueue(lineBytes);
        Scheduler.Cancellable alarm = ports.scheduler().after(ports.millisUntil(deadline), () -> {
            largeReads.cancel(turn);
            held.tryFail(LargeReads.timeoutFailure(lineBytes));
        });
        turn.admitted().onSuccess(taken -> {
            alarm.cancel();
            fetch(settings.self(), key, deadline)
                    .andThen(done -> largeReads.release(taken))
                    .onComplete(held);
        });
        return held.future();
    }
}
