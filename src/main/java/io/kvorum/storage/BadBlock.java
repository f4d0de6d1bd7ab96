package io.kvorum.storage;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.Map;

/**
 * The failure of a call that needs a corrupt part of a node's table. The call had no effect, and another replica can serve
 * it. The code is one that every release knows, and that does not mark the node as down.
 */
public final class BadBlock {
    private static final String FACT = "damaged";

    private BadBlock() {}

    public static KvorumException failure() {
        return new KvorumException(
                FailureCode.UNAVAILABLE,
                "A node cannot serve the request because a block of its data files is corrupt. If this persists, start"
                        + " that node once with --salvage",
                Map.of(FACT, true));
    }

    /** Whether this is a {@link #failure} of this node, or one with which a peer has refused a whole call. */
    public static boolean isCauseOf(Throwable failure) {
        return failure instanceof KvorumException known && known.facts().containsKey(FACT);
    }
}
