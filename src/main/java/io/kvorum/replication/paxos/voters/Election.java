package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.AcceptorState;
import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterState;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionReply;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * The election of the next voter list by a majority of the current voters. This is single-decree Paxos, and the class
 * is both proposer and acceptor.
 */
final class Election {
    private final VoterFile file;
    private final Function<ElectionRequest, Future<ElectionReply>> others;
    private long highestBallot;

    /**
     * Creates this node's side of the election.
     *
     * @param others sends a request to another voter
     */
    Election(VoterFile file, Function<ElectionRequest, Future<ElectionReply>> others) {
        this.file = file;
        this.others = others;
    }

    /** The acceptor: handles a prepare or accept request, and responds once the resulting state is on disk. */
    Future<ElectionReply> consider(ElectionRequest request) {
        boolean[] granted = new boolean[1];
        return file.change(state -> {
                    granted[0] = request.to().equals(state.voter())
                            && request.after()
                                    .equals(state.lists().id(state.lists().last()))
                            && state.acceptorState().grants(request.ballot(), request.list());
                    return granted[0]
                            ? state.with(state.acceptorState().after(request.ballot(), request.list()))
                            : state;
                })
                .map(state -> new ElectionReply(granted[0], state.acceptorState()));
    }

    /**
     * The proposer: runs prepare and accept for one new ballot.
     *
     * @return completes when this node has adopted the chosen list, which may be another proposer's. Fails without a
     *     majority
     */
    Future<VoterState> propose(VoterList wish) {
        VoterState before = file.state();
        highestBallot = Math.max(highestBallot, before.acceptorState().promised()) + 1;
        long ballot = highestBallot;
        return ask(before, ballot, null)
                .map(acceptorStates -> acceptorStates.stream()
                        .filter(acceptorState -> acceptorState.accepted() != null)
                        .max(Comparator.comparingLong(AcceptorState::acceptedAt))
                        .map(AcceptorState::accepted)
                        .orElse(wish))
                .compose(list -> ask(before, ballot, list).map(list))
                .compose(elected -> file.learn(before.lists().followedBy(elected)));
    }

    /**
     * Sends a prepare if the list is null, and otherwise an accept. Yields the acceptor states of the first majority
     * that grants the request.
     */
    private Future<List<AcceptorState>> ask(VoterState own, long ballot, VoterList list) {
        VoterList voters = own.lists().inForce();
        String after = own.lists().id(own.lists().last());
        Promise<List<AcceptorState>> majority = Promise.promise();
        List<AcceptorState> granted = new ArrayList<>();
        List<Voter> refused = new ArrayList<>();
        for (Voter voter : voters.voters()) {
            ElectionRequest request = new ElectionRequest(voter, after, ballot, list);
            Future<ElectionReply> asked = voter.equals(own.voter()) ? consider(request) : others.apply(request);
            asked.onComplete(answer -> {
                ElectionReply reply =
                        Objects.requireNonNullElse(answer.result(), new ElectionReply(false, AcceptorState.NONE));
                highestBallot = Math.max(highestBallot, reply.acceptorState().promised());
                if (reply.granted()) {
                    granted.add(reply.acceptorState());
                } else {
                    refused.add(voter);
                }
                if (granted.size() >= voters.majority()) {
                    majority.tryComplete(List.copyOf(granted));
                } else if (voters.voters().size() - refused.size() < voters.majority()) {
                    majority.tryFail("Paxos ballot " + ballot + " was not accepted by " + refused);
                }
            });
        }
        return majority.future();
    }
}
