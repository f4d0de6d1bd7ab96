package io.kvorum.replication;

import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.RingMembers;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.version.Record;
import java.util.Map;

/**
 * One node's response to a {@link KeysRequest}: a page of the keys that it holds.
 *
 * @param among while the node is receiving key ranges, the members of the ring under which it is known to hold all its
 *     keys. A coordinator then asks another node at once. Null if the node holds all that it should
 * @param ranges while the node is receiving, the key ranges for which its page counts, including those received so far;
 *     null if not reported
 * @param records the records of the first keys, as many as fit into a page. Present only in the local node's response,
 *     and only on request
 */
public record KeysResponse(ListedPage page, RingMembers among, KeyRanges ranges, Map<String, Record> records) {
    /** Creates a response without records. */
    public KeysResponse(ListedPage page, RingMembers among, KeyRanges ranges) {
        this(page, among, ranges, Map.of());
    }

    /** Creates the response of a node that reports no ranges. */
    public KeysResponse(ListedPage page, RingMembers among) {
        this(page, among, null);
    }

    /** The key ranges for which the given node's page counts toward a quorum. */
    public KeyRanges counted(String node, Placement placement) {
        if (ranges != null) {
            return ranges;
        }
        return among == null ? KeyRanges.ALL : placement.rangesOf(node, among);
    }
}
