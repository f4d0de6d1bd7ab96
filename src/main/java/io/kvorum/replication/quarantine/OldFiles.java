package io.kvorum.replication.quarantine;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.BackgroundContext;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.Subsystem;
import io.kvorum.replication.digest.Differences;
import io.kvorum.replication.members.FormerReplicas;
import io.kvorum.replication.members.Members;
import io.kvorum.replication.transfer.RangeTransfer;
import io.kvorum.replication.trust.Duty;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.Ring;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The entry to this package: lets members recognize this node's old files, and checks such files for purged values. */
public final class OldFiles implements Subsystem {
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Host host;
    private final RoomWait room;
    private final PurgeStatuses statuses;
    private final PurgeConditions conditions;
    private final IncarnationAdvance advance;
    private final Quarantine quarantine;

    /** The calls to other members that the check needs. */
    public interface Nodes {
        /** Exchanges member lists with the node at the address; completes when this node knows all that the other node knows. */
        Future<Void> tell(String address);

        /** Yields the member's status, or null while the member does not know whether its own files are old. */
        Future<PurgeStatus> purgeStatus(Member member);

        /** Yields the record that the member has received for the key so far, or null, even while it refuses reads of the key. */
        Future<Record> received(Member member, String key);
    }

    /** This node's storage, as the check uses it. */
    public interface Storage {
        /** Yields a page of this node's records; see {@link RecordWalk}. */
        Future<RecordWalk.Page> walk(Predicate<String> wanted, String cursor);

        /** Yields the number of keys that hold a value. */
        Future<Integer> liveKeys();

        /** Merges records into the storage, which uses its reserve if it is full; fails if any of them was refused. */
        Future<Void> receiveInReserve(List<Record> records);

        /** Yields the number of the log's last group commit. */
        Future<Long> lastCommit();

        /** Yields how far this node has purged. */
        Future<PurgeHorizon> purgeHorizon();

        /** Adopts another node's horizon wherever it reaches further; completes when the result is on disk. */
        Future<Void> inherit(PurgeHorizon horizon);

        /** Yields this node's record of a key, or null, even while the node refuses reads of the key. */
        Future<Record> held(String key, long deadlineNanos);

        /** Saves records in a file before their values are replaced by tombstones. */
        Future<Void> setAside(List<Record> records);
    }

    /** This node's part in the exclusion of another member, as its {@link PurgeStatus} reports it. */
    public interface Excluding {
        /** The member that this node is ready to exclude; null if there is none. */
        String silent();

        /** Whether the latest exclusion of that member is open. */
        boolean isOpen();
    }

    /**
     * The other parts of the node that this package uses.
     *
     * @param variant supplies the variant for each attempt at the check
     */
    public record Host(
            Members members,
            FormerReplicas formerReplicas,
            RangeTransfer transfer,
            Storage storage,
            Nodes peers,
            Differences.Ports digests,
            Excluding exclusion,
            Supplier<CheckVariant> variant) {}

    public OldFiles(BackgroundContext context, Host host) {
        this.settings = context.settings();
        this.ports = context.ports();
        this.host = host;
        room = new RoomWait(context);
        statuses = new PurgeStatuses(context, host, room);
        conditions = new PurgeConditions(settings.self(), host, statuses);
        advance = new IncarnationAdvance(context, host, statuses);
        quarantine = new Quarantine(context, host, statuses, conditions, room);
    }

    @Override
    public void start(Topology inForce, Ring ring) {
        advance.start();
        statuses.start();
        quarantine.start();
    }

    /** Serves {@link Nodes#received}. Fails while this node's files may be old. */
    public Future<Record> received(String key) {
        return host.members().readGate().allows(Duty.WITNESS)
                ? host.storage().held(key, ports.nanosIn(settings.peerTimeoutMillis()))
                : Future.failedFuture(new KvorumException(
                        FailureCode.NOT_READY, "The node has not yet confirmed that its data is complete"));
    }

    public RoomWait room() {
        return room;
    }

    public PurgeStatuses statuses() {
        return statuses;
    }

    public PurgeConditions conditions() {
        return conditions;
    }

    public IncarnationAdvance advance() {
        return advance;
    }
}
