package io.kvorum.replication.transfer;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;

/**
 * The cursors that a source hands out: its incarnation, its state, and the place in its walk. The state on the last page vouches for all
 * pages, so a walk is void once the source has restarted, found that it lost data, or received what it lacked.
 */
public record TransferCursors(String incarnation, TransferPage.State state) {
    private static final String SEPARATOR = "/";

    /** Whether it may be sent again after a failure. Before 0.4.0 it could then lead into another node's walk, after a restart. */
    static boolean isRepeatable(String cursorOrNull) {
        return cursorOrNull != null && cursorOrNull.contains(SEPARATOR);
    }

    /** The cursor for a place in a walk; null for null. */
    public String of(String place) {
        return place == null ? null : prefix() + place;
    }

    /**
     * The place that a cursor names; null for null.
     *
     * @throws KvorumException INVALID_REQUEST when it is not one of these cursors
     */
    public String placeOf(String cursor) {
        if (cursor != null && !cursor.startsWith(prefix())) {
            throw outdated();
        }
        return cursor == null ? null : cursor.substring(prefix().length());
    }

    /** Tells the receiver to begin again. */
    public static KvorumException outdated() {
        return new KvorumException(
                FailureCode.INVALID_REQUEST,
                "The source node restarted or its key ranges changed, so the transfer must start over");
    }

    private String prefix() {
        return incarnation + SEPARATOR + state.wireName() + SEPARATOR;
    }
}
