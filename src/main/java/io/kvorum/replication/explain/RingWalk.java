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
 * The derivation of a key's preference list in one layout: the tokens met clockwise from the key's hash, up to the last
 * replica's token.
 *
 * @param replicas in preference order
 */
public record RingWalk(QuorumSpec spec, List<String> replicas, List<Stop> stops) {
    /** After this many stops, only the first token of each further node is listed. */
    static final int MAX_STOPS = 64;

    /** A token's role for the key. */
    public enum Role {
        REPLICA,
        /** The token's node was met earlier. */
        REPEAT,
        /** The token's node is skipped, because its zone already has enough replicas of the key. */
        SAME_ZONE
    }

    /** A token on the walk, with its node's zone. The zone is null if the ring has none for that node. */
    public record Stop(Token token, String zone, Role role) {}

    /** Retraces the walk for a key. The ring alone chooses the replicas, so the walk cannot disagree with it. */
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
