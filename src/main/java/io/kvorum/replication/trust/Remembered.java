package io.kvorum.replication.trust;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;

/** What another node remembers of this node, compared with this node's own history. */
public enum Remembered {
    /** The other node never knew this node, or has lost its own data. */
    NOTHING,
    /** A start before this one, and nothing that the files lack. The other node vouches for them. */
    EARLIER_START,
    /** The current incarnation, which has replaced whatever the other node knew before. */
    CURRENT,
    /** A start or writes that the files lack. This node has lost data. */
    MORE_THAN_THE_FILES,
    /** This start before its latest advance, or something unreadable. */
    INCONCLUSIVE;

    /** Classifies the incarnation that another node states of this node. */
    public static Remembered of(String textOrNull, Incarnations history) {
        if (textOrNull == null) {
            return NOTHING;
        }
        return Incarnation.tryParse(textOrNull)
                .map(known -> compare(known, history))
                .orElse(INCONCLUSIVE);
    }

    private static Remembered compare(Incarnation known, Incarnations history) {
        if (history.isBehind(known)) {
            return MORE_THAN_THE_FILES;
        }
        Incarnation own = history.own();
        if (own.follows(known) && !own.isSameStart(known)) {
            return EARLIER_START;
        }
        return own.equals(known) ? CURRENT : INCONCLUSIVE;
    }
}
