package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionReply;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionRequest;
import io.kvorum.replication.paxos.voters.VoterMessages.Pull;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;

/** The world as the voter lists of one node see it. Another node that cannot take part at present answers null. */
public interface VoterPorts {
    /** Completes when the state is on disk. */
    Future<Void> save(VoterState state);

    /** Removes the reserved keys of this node, but for plain writes; completes when no crash can bring them back. */
    Future<Void> discardReservedKeys();

    /** Merges records whatever this node has promised; completes when they are on disk. */
    Future<Void> receive(List<Record> records);

    /** Asks a node, which may have left. */
    Future<Report> exchange(String node, Report own);

    /** Asks the voter that the request names. */
    Future<ElectionReply> propose(ElectionRequest request);

    /** Asks the voter that the pull names. */
    Future<TransferPage> pull(Pull pull);

    /** Another voter list is in force. */
    void changed(VoterLists lists);

    /** Requests are refused or voters are lost, and that will not pass by itself; told once for each reason. */
    void stalled(String reason);
}
