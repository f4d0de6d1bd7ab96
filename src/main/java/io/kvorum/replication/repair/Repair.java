package io.kvorum.replication.repair;

import io.kvorum.cluster.Backoff;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Retention;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.members.Members;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.paxos.Paxos;
import io.kvorum.replication.transfer.RangeTransfer;
import io.kvorum.ring.Ring;
import io.kvorum.storage.table.Expired;
import io.kvorum.version.Level;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The entry to this folder: all background work that brings replicas together or removes records. */
public final class Repair implements Subsystem {
    /** {@link ExpiredRecordPurge} removes most plain records whole, which needs no write, so it gets the first turn. */
    private static final long PLAIN_SWEEP_DELAY_MILLIS = ExpiredRecordPurge.EVERY_MILLIS * 3 / 2;

    private static final String UNCONFIRMED = "The node has not yet confirmed that its data is complete";

    private final Host host;
    private final AntiEntropy antiEntropy;
    private final HintedHandoff hintedHandoff;
    private final OpenPromises openPromises;
    private final Cleanup cleanup;
    private final TombstonePurge tombstones;
    private final ExpiredRecordPurge expiredRecordPurge;
    private final List<ExpiredValueSweep> sweeps;
    private final EarlyPurge earlyPurge;
    private final IncarnationAdvance advance;
    private final PurgeStatuses statuses;
    private final Quarantine quarantine;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final ReservedKeyPurge reservedKeys;

    /** Leads to the other members. */
    public interface Nodes extends TombstonePurge.Nodes {
        /** Yields what {@link ReservedPurgeRequest} says. */
        Future<List<Boolean>> purge(Member member, ReservedPurgeRequest request);

        /** Exchanges member lists with the node at the address; completes when this node knows all that the other does. */
        Future<Void> tell(String address);

        /** Yields null while the member cannot tell. */
        Future<PurgeStatus> purgeStatus(Member member);

        /** Yields what the member has received of the key so far, or null, although it still refuses reads of it. */
        Future<Record> received(Member member, String key);
    }

    /** The node that is repaired. */
    public record Host(
            Members members,
            RangeTransfer transfer,
            Paxos paxos,
            Coordinator coordinator,
            RepairStorage storage,
            Nodes peers,
            BucketDigests.Source buckets) {}

    /** @param backoff how long to wait before a hint is sent again */
    public Repair(ReplicationSettings settings, ReplicationPorts ports, Host host, Backoff backoff) {
        this.host = host;
        this.settings = settings;
        this.ports = ports;
        statuses = new PurgeStatuses(settings.self(), ports, host);
        RepairStorage storage = host.storage();
        Membership membership = host.members().membership();
        TombstonePurge.Nodes all = (node, request, deadlineNanos) ->
                node.equals(settings.self()) ? purge(request) : host.peers().purge(node, request, deadlineNanos);
        antiEntropy = new AntiEntropy(settings, ports, storage::walk, host.buckets(), membership::ring);
        hintedHandoff = new HintedHandoff(
                settings, ports, node -> membership.topology().isReplica(node), backoff, antiEntropy::missed);
        openPromises = new OpenPromises(ports.scheduler(), host.paxos().proposer()::rewrite);
        cleanup = new Cleanup(settings, ports, this::confirmedRecords, this::giveAway, membership::layout);
        tombstones = new TombstonePurge(
                settings, ports, storage::tombstones, all, statuses::unverifiedMembers, membership::layout);
        expiredRecordPurge = new ExpiredRecordPurge(
                settings, ports, until -> storage.expired(Expired.RECORDS, until), storage::forget, membership::layout);
        earlyPurge = new EarlyPurge(settings, ports, host, tombstones);
        advance = new IncarnationAdvance(ports, host.members(), storage);
        quarantine = new Quarantine(settings, ports, host, statuses);
        reservedKeys = new ReservedKeyPurge(settings, ports, host, advance, statuses);
        sweeps = sweeps(settings.retention(), ports);
    }

    private List<ExpiredValueSweep> sweeps(Retention retention, ReplicationPorts ports) {
        BooleanSupplier anyKey = () -> host.members().levels().isReached(Level.RETRYABLE_WRITES)
                && ports.clock().isConfirmed();
        BooleanSupplier reserved = () -> anyKey.getAsBoolean() || reservedKeys.mayRemove();
        // Receipts stay for the longest request by every clock. A sweep waits for twice the skew, and once is enough
        // here.
        long receiptsDelay = retention.longestRequestMillis() - retention.timelyMillis();
        return List.of(
                new ExpiredValueSweep(Expired.RESERVED_VALUES, 0, retention, ports, reserved, host.storage()),
                new ExpiredValueSweep(
                        Expired.PLAIN_VALUES, PLAIN_SWEEP_DELAY_MILLIS, retention, ports, anyKey, host.storage()),
                new ExpiredValueSweep(Expired.RECEIPTS, receiptsDelay, retention, ports, anyKey, host.storage()));
    }

    /** Files that may be old are not handed over. */
    private Future<RecordWalk.Page> confirmedRecords(Predicate<String> wanted, String cursor) {
        return host.members().incarnationMonitor().isConfirmed()
                ? host.storage().walk(wanted, cursor)
                : Future.failedFuture(UNCONFIRMED);
    }

    private Future<Boolean> giveAway(Replicas.Held held) {
        return host.paxos().gate().keeps(held.record())
                ? Future.succeededFuture(false)
                : host.storage().remove(held);
    }

    @Override
    public void start(Topology inForce, Ring ring) {
        antiEntropy.start();
        cleanup.start();
        tombstones.start();
        expiredRecordPurge.start();
        sweeps.forEach(ExpiredValueSweep::start);
        reservedKeys.start();
        earlyPurge.start();
        advance.start();
        quarantine.start();
    }

    @Override
    public void stop() {
        antiEntropy.stop();
        cleanup.stop();
        tombstones.stop();
        expiredRecordPurge.stop();
        sweeps.forEach(ExpiredValueSweep::stop);
        reservedKeys.stop();
        earlyPurge.stop();
        advance.stop();
        quarantine.stop();
        openPromises.stop();
    }

    /** Those that hear of a change of members, in their order. */
    public List<TopologyListener> listeners() {
        return List.of(antiEntropy, cleanup, (after, before, now) -> after.departed().stream()
                .filter(id -> !after.isReplica(id))
                .forEach(hintedHandoff::forget));
    }

    /** Answers a member, this node included, as {@link PurgeRequest} says. */
    public Future<List<Boolean>> purge(PurgeRequest request) {
        return advance.ifWitnessed(
                        () -> host.transfer().allowsPurge() ? host.storage().purge(request) : Future.succeededFuture())
                .map(answers -> answers == null || request.remove() ? answers : unlessHinted(request, answers));
    }

    private List<Boolean> unlessHinted(PurgeRequest request, List<Boolean> answers) {
        return IntStream.range(0, answers.size())
                .mapToObj(at -> answers.get(at)
                        && !hintedHandoff.mayDeliverValue(
                                request.tombstones().get(at).key()))
                .toList();
    }

    /** Answers a member as {@link ReservedPurgeRequest} says. */
    public Future<List<Boolean>> purge(ReservedPurgeRequest request) {
        return reservedKeys.answer(request);
    }

    /** Answers as {@link Nodes#purgeStatus} says. */
    public Future<PurgeStatus> purgeStatus() {
        return statuses.own();
    }

    /** Answers as {@link Nodes#received} says. Files that may be old give out no record. */
    public Future<Record> received(String key) {
        return host.members().incarnationMonitor().isConfirmed()
                ? host.storage().held(key, ports.nanosIn(settings.peerTimeoutMillis()))
                : Future.failedFuture(new KvorumException(FailureCode.NOT_READY, UNCONFIRMED));
    }

    /** Adopts the purge horizon of a node whose records this one has received; completes when that is on disk. */
    public Future<Void> inheritHorizon(Member source) {
        return settings.retention().isLimited() ? statuses.inheritHorizon(source) : Future.succeededFuture();
    }

    /** Takes in a page of a key range. Its source may have been the only one to hold that, so the replicas are compared afterwards. */
    public Future<Void> receive(List<Record> records) {
        return host.storage().receive(records).onSuccess(received -> {
            if (!records.isEmpty()) {
                antiEntropy.received();
            }
        });
    }

    /** See {@link OpenPromises#settle}. */
    public Future<?> settle(String key) {
        return openPromises.settle(key);
    }

    /** Records that have ended and are still here. Callable from any thread. */
    public long expiredRecords() {
        return expiredRecordPurge.waiting();
    }

    public HintedHandoff hintedHandoff() {
        return hintedHandoff;
    }

    public AntiEntropy antiEntropy() {
        return antiEntropy;
    }
}
