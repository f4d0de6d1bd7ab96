package io.kvorum.replication.paxos.voters;

import io.kvorum.failure.KvorumException;
import java.util.List;

/** Who votes in the rounds of a key, as this node knows it. Used on the coordinator's loop. */
public interface Voters {
    /**
     * The replicas of a key by one voter list.
     *
     * @param list tells the voter list from every other one: at most 64 letters, digits, dots and dashes
     * @param nodes in preference order
     */
    record Electorate(String list, List<String> nodes) {}

    /**
     * Whom a round asks that begins now.
     *
     * @throws KvorumException VOTERS_UNAVAILABLE when this node has no voter list, or its member list gives the key other replicas
     */
    Electorate of(String key);

    /** Why this node has no vote on the key by that list now; null when it has one. */
    KvorumException refusal(String list, String key);
}
