package io.kvorum.replication.explain;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.Ring;
import io.kvorum.ring.Token;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Why a key has its replicas in one layout: the tokens that are met clockwise from its hash, up to that of the last replica.
 *
 * @param replicas in preference order
 */
public record RingWalk(QuorumSpec spec, List<String> replicas, List<Stop> stops) {
    /** After so many stops, only the first token of each further node is listed. */
    static final int MAX_STOPS = 64;

    /** What a token does for the key. */
    public enum Role {
        REPLICA,
        /** Its node was met before. */
        REPEAT,
        /** Its node is passed over, because its zone has enough replicas of the key. */
        SAME_ZONE
    }

    /** A token on the way. The zone is that of its node, and null when the ring knows none. */
    public record Stop(Token token, String zone, Role role) {}

    /** The ring alone chooses the replicas. This only retraces its way, so the two cannot disagree. */
    static RingWalk of(String key, Layout layout) {
        Ring ring = layout.ring();
        List<String> replicas = ring.replicas(key).nodes();
        List<Token> tokens = ring.tokens();
        long hash = KeyHash.hash(key);
        int first = (int)
                tokens.stream().takeWhile(token -> token.position() < hash).count();
        Set<String> met = new HashSet<>();
        List<Stop> stops = new ArrayList<>();
        for (int i = first; !met.containsAll(replicas); i++) {
            Token token = tokens.get(i % tokens.size());
            String zone = ring.members().zones().get(token.node());
            if (met.add(token.node())) {
                stops.add(new Stop(token, zone, replicas.contains(token.node()) ? Role.REPLICA : Role.SAME_ZONE));
            } else if (stops.size() < MAX_STOPS) {
                stops.add(new Stop(token, zone, Role.REPEAT));
            }
        }
        return new RingWalk(layout.spec(), replicas, List.copyOf(stops));
    }
}
