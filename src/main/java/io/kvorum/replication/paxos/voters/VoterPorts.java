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

/**
 * The ports that one node's voter lists use to reach the disk and the other nodes. A node that currently cannot take
 * part responds with null.
 */
public interface VoterPorts {
    /** Completes when the state is on disk. */
    Future<Void> save(VoterState state);

    /** Removes this node's reserved keys, except for plain writes. Completes when no crash can bring them back. */
    Future<Void> discardReservedKeys();

    /** Merges records regardless of this node's promises, and completes when they are on disk. */
    Future<Void> receive(List<Record> records);

    /** Exchanges reports with a node, which may have left the cluster. */
    Future<Report> exchange(String node, Report own);

    /** Sends a prepare or accept request to the voter that it names. */
    Future<ElectionReply> propose(ElectionRequest request);

    /** Requests a page of reserved keys from the voter that the pull names. */
    Future<TransferPage> pull(Pull pull);

    /** Reports that a new voter list has taken effect. */
    void changed(VoterLists lists);

    /**
     * Reports that requests are being refused or voters are lost, and that this will not resolve itself. Called once
     * for each reason.
     */
    void stalled(String reason);
}
