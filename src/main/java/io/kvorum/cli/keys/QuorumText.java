package io.kvorum.cli.keys;

import io.kvorum.client.Replicas;

/** Describes which replicas acknowledged a write. */
final class QuorumText {
    private QuorumText() {}

    /** For example {@code ", acknowledged by 2 of 3: node1, node3"}; empty if the response lists no replicas. */
    static String acknowledged(Replicas replicas) {
        return replicas == null
                ? ""
                : ", acknowledged by " + replicas.answered() + " of " + replicas.n() + ": "
                        + String.join(", ", replicas.names());
    }
}
