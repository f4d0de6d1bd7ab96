package io.kvorum.node;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.HandlerTable;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.peer.Peers;
import io.kvorum.protocol.PeerCall;
import io.kvorum.protocol.VoterCalls;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionReply;
import io.kvorum.replication.paxos.voters.VoterMessages.ElectionRequest;
import io.kvorum.replication.paxos.voters.VoterMessages.Pull;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.replication.paxos.voters.VoterPorts;
import io.kvorum.replication.paxos.voters.VoterWatch;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the voter lists to this node's disk, its log and the other nodes. Used on the coordinator's loop. */
final class ClusterVoters implements VoterPorts {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterVoters.class);

    private final OwnStorage storage;
    private final Peers peers;
    private final Supplier<Topology> topology;
    private final VoterWatch watch;

    /** Begins each cursor. Storage numbers its walks anew with every start, so an older cursor could lead into another's walk. */
    private final String thisStart;

    ClusterVoters(VoterWatch.Host host, StartingState starting, OwnStorage storage, Peers peers) {
        this.storage = storage;
        this.peers = peers;
        this.topology = host.topology();
        this.thisStart = starting.lives().ownText() + "/";
        this.watch = new VoterWatch(host, starting.voter(), this);
    }

    VoterWatch watch() {
        return watch;
    }

    /** Has this answer what other nodes ask. */
    void addTo(HandlerTable handlers) {
        handlers.on(CoordinatorMessages.HearVoter.class, told -> watch.hear(told.report()))
                .on(CoordinatorMessages.Elect.class, elect -> watch.consider(elect.request()))
                .on(CoordinatorMessages.GiveReserved.class, give -> give(give.pull()));
    }

    private Future<TransferPage> give(Pull pull) {
        String cursor = pull.cursor();
        if (!watch.gives(pull) || (cursor != null && !cursor.startsWith(thisStart))) {
            return Future.succeededFuture();
        }
        return storage.reserved(pull.keys()::contains, cursor == null ? null : cursor.substring(thisStart.length()))
                .map(page -> page.cursor() == null
                        ? page
                        : new TransferPage(page.records(), thisStart + page.cursor(), 0, null))
                .map(page -> watch.gives(pull) ? page : null);
    }

    @Override
    public Future<Void> save(VoterState state) {
        return storage.save(StateFile.VOTER, state);
    }

    @Override
    public Future<Void> discardReservedKeys() {
        LOG.info(
                "This node is no voter any more, and the voters have all reserved keys. It removes its own copies of them");
        return storage.discardReservedKeys();
    }

    @Override
    public Future<Void> receive(List<Record> records) {
        return storage.receive(records);
    }

    @Override
    public Future<Report> exchange(String node, Report own) {
        return ask(node, VoterCalls.REPORT, own);
    }

    @Override
    public Future<ElectionReply> propose(ElectionRequest request) {
        return ask(request.to().id(), VoterCalls.ELECT, request);
    }

    @Override
    public Future<TransferPage> pull(Pull pull) {
        return ask(pull.from().id(), VoterCalls.RESERVED, pull);
    }

    /** At its last known address. A voter list may name a node before the member list here does. */
    private <Q, A> Future<A> ask(String node, PeerCall<Q, A> call, Q question) {
        return topology.get().entries().stream()
                .filter(entry -> entry.id().equals(node))
                .findFirst()
                .map(entry -> peers.ask(entry.member(), call, question))
                .orElseGet(Future::succeededFuture);
    }

    @Override
    public void changed(VoterLists lists) {
        LOG.info("The voters of list {} are {}", lists.name(), lists.inForce().ids());
    }

    @Override
    public void stalled(String reason) {
        LOG.warn("Conditional writes are refused. {}", reason);
    }
}
