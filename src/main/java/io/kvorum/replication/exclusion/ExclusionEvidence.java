package io.kvorum.replication.exclusion;

import io.kvorum.cluster.Exclusions;
import io.kvorum.replication.quarantine.PurgeStatus;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import java.util.Map;

/**
 * What the members' statuses prove to an excluded node. A member's exclusion closes when the node's call arrives, so
 * the member agrees to no further purge under the number that it then reports.
 *
 * @param own this node's number, and the number that its files have passed
 * @param statuses the statuses of the other members that have reported one
 */
record ExclusionEvidence(String self, Exclusions.Entry own, Map<String, PurgeStatus> statuses) {

    /**
     * Whether no key of this node can be purged without it any more. Each of its ranges needs one replica that has
     * closed the exclusion, and has kept the promise floor of the purges.
     */
    boolean isClosedForAllKeys(Ring ring) {
        KeyRanges open = ring.rangesOf(self);
        for (String node : statuses.keySet()) {
            open = hasClosed(node) && !statuses.get(node).hasLostData() ? open.minus(ring.rangesOf(node)) : open;
        }
        return (open.isEmpty() && statuses.keySet().stream().anyMatch(this::hasClosed))
                || ring.nodes().stream().allMatch(node -> node.equals(self) || hasClosed(node));
    }

    private boolean hasClosed(String node) {
        PurgeStatus status = statuses.get(node);
        return status != null
                && status.exclusions().of(self).number() == own.number()
                && !(status.isOpen() && self.equals(status.silent()));
    }

    /** Whether the member holds every write that was acknowledged for the keys that it shares with this node under the present members. */
    boolean isWitness(String node) {
        return isIntact(node)
                && statuses.get(node).state() != PurgeStatus.State.EXCLUDED
                && entryAt(node).compared()
                        > Math.max(own.passed(), entryAt(node).forgotten());
    }

    /** Whether none of the member's keys was purged without this node. */
    boolean rulesOutPurges(String node) {
        return isIntact(node)
                && Math.max(entryAt(node).compared(), entryAt(node).forgotten()) <= own.passed();
    }

    /** A member that remembers a higher passed number than the files shows that this node has lost data. */
    private boolean isIntact(String node) {
        return hasClosed(node)
                && !statuses.get(node).hasLostData()
                && statuses.keySet().stream().allMatch(any -> entryAt(any).passed() <= own.passed());
    }

    private Exclusions.Entry entryAt(String node) {
        return statuses.get(node).exclusions().of(self);
    }
}
