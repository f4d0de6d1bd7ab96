package io.kvorum.replication.quarantine;

import io.kvorum.replication.Layout;
import io.kvorum.replication.Scope;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;

/** How one attempt of {@link Quarantine} differs from the plain check of old files, which the defaults describe. */
public interface CheckVariant {
    CheckVariant OLD_FILES = new CheckVariant() {};

    /** Runs before any record is read, and yields false while it waits for members. */
    default Future<Boolean> prepare() {
        return Future.succeededFuture(true);
    }

    /** Whether members may have purged keys of this node without asking it. */
    default boolean hasMissedPurges() {
        return false;
    }

    /** The shortcuts for one batch of records, given the statuses of the other members that have reported one. */
    default Shortcuts shortcuts(Layout layout, Map<String, PurgeStatus> others) {
        return Shortcuts.NONE;
    }

    /** Runs after the last record, and before this node serves. It stops when the scope closes. */
    default Future<Void> conclude(Scope attempt) {
        return Future.succeededFuture();
    }

    /** What spares the check some questions. Each list of replicas leaves out this node. */
    interface Shortcuts {
        Shortcuts NONE = new Shortcuts() {};

        /** Those of the key's replicas that are witnesses and can decide without the rest; empty if they are too few. */
        default List<String> witnesses(String key, List<String> replicas) {
            return List.of();
        }

        /** Whether no key of these replicas was purged without this node. */
        default boolean ruleOutPurges(List<String> replicas) {
            return false;
        }

        /** Whether this node has lost nothing, and has seen no change of members. */
        default boolean areFilesLatest() {
            return false;
        }

        /** Whether the shortcuts are missing only until more members have vouched for this node's files. */
        default boolean awaitVouchers() {
            return false;
        }
    }
}
