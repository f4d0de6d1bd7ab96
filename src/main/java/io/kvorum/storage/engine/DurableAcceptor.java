package io.kvorum.storage.engine;

import io.kvorum.paxos.Acceptor;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.PaxosMessage.Prepare;
import io.kvorum.paxos.PaxosMessage.Proposal;
import io.kvorum.paxos.Vote;
import io.kvorum.storage.metadata.PromiseFloor;
import io.kvorum.storage.table.Store;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The storage side of the Paxos acceptor. {@link Acceptor} decides whether a ballot may be promised or a value
 * accepted; this class applies those rules to the key's newest state and appends the outcome to the log. Used on the
 * store's thread.
 */
public final class DurableAcceptor {
    private final EngineState state;
    private final Store store;
    private final Appender appender;
    private final Minter minter;
    private final RecordLimits limits;
    private final Capacity capacity;
    private final PromiseFloor promiseFloor;

    DurableAcceptor(WriteParts parts, Appender appender) {
        this.state = parts.state();
        this.store = parts.store();
        this.appender = appender;
        this.minter = parts.minter();
        this.limits = parts.limits();
        this.capacity = parts.capacity();
        this.promiseFloor = parts.promiseFloor();
    }

    /**
     * Votes on one Paxos message. The caller must not send the vote before it is durable.
     *
     * @param wallMillis the time on this node's clock
     * @throws io.kvorum.failure.KvorumException as {@link Appender#merge} does; nothing was appended then
     */
    public PendingVote vote(PaxosMessage message, long wallMillis) {
        state.requireOpen();
        return capacity.withRefusalDetails(() -> decide(message, wallMillis));
    }

    private PendingVote decide(PaxosMessage message, long wallMillis) {
        if (message instanceof PaxosMessage.Read) {
            return new PendingVote(new Vote.State(Optional.ofNullable(store.get(message.key())), wallMillis), 0);
        }
        Record held = appender.newest(message.key());
        Acceptor acceptor = new Acceptor(Optional.ofNullable(held), promiseFloor.millis(), wallMillis);
        Acceptor.Decision decision = message instanceof Proposal proposal
                ? acceptor.onAccept(proposal)
                : acceptor.onPrepare((Prepare) message);
        if (decision.vote() instanceof Vote.Rejected) {
            return new PendingVote(decision.vote(), 0);
        }
        Versioned before = acceptor.state();
        Versioned after = decision.state();
        // The proposed record is already encoded.
        Record record = message instanceof Proposal proposal
                        && after.equals(proposal.record().versioned())
                ? proposal.record()
                : Record.of(message.key(), after);
        limits.requireSupportedFormat(record);
        // A ballot must be able to exceed the floor, even if the floor dates from a time when all clocks were wrong.
        if (after.promised().millis() > acceptor.floorMillis() + 1) {
            limits.requireNoSkewOfMember("The Paxos round's timestamp", after.promised(), before);
        }
        capacity.requireDiskSpace(() -> RecordLimits.addsValueInRound(before, after));
        minter.renewIfForgotten(after.context());
        return new PendingVote(decision.vote(), appender.append(record, held).sequence());
    }

    /** See {@link PromiseFloor#raise}. */
    public void raisePromiseFloor(long millis, Consumer<Throwable> done) {
        state.ifOpen(() -> promiseFloor.raise(millis, done), done);
    }
}
