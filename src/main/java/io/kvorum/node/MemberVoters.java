package io.kvorum.node;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.Voters;

/** Takes the members for the voters, which is right while they do not change. */
record MemberVoters(NodeView view, int n) implements Voters {
    @Override
    public Electorate of(String key) {
        return new Electorate(view.topology().digest(), view.ring().preferenceList(key, n).nodes());
    }

    @Override
    public KvorumException refusal(String list, String key) {
        return list.equals(view.topology().digest())
                ? view.readGate().refusal(key)
                : new KvorumException(FailureCode.VOTERS_UNAVAILABLE, "The node goes by another member list");
    }
}
