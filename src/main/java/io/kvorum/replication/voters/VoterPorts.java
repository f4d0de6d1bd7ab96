package io.kvorum.replication.voters;

import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.replication.TransferPage;
import io.kvorum.replication.voters.VoterMessages.Consent;
import io.kvorum.replication.voters.VoterMessages.Motion;
import io.kvorum.replication.voters.VoterMessages.Pull;
import io.kvorum.replication.voters.VoterMessages.Report;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;

/** The world as the voter lists of one node see it. Another node that cannot take part at present answers null. */
public interface VoterPorts {
    /** Completes when the state is on disk. */
    Future<Void> save(VoterState state);

    /** Removes all reserved keys of this node; completes when no crash can bring them back. */
    Future<Void> discardReservedKeys();

    /** Merges records whatever this node has promised; completes when they are on disk. */
    Future<Void> receive(List<Record> records);

    /** Asks a node, which may have left. */
    Future<Report> exchange(String node, Report own);

    /** Asks the voter that the motion names. */
    Future<Consent> propose(Motion motion);

    /** Asks the voter that the pull names. */
    Future<TransferPage> pull(Pull pull);

    /** Another voter list is in force. */
    void changed(VoterLists lists);

    /** Requests are refused, and that will not pass by itself; told once for each reason. */
    void stalled(String reason);
}
