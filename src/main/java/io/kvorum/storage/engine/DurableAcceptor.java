package io.kvorum.storage.engine;

import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.storage.metadata.PromiseFloor;
import io.kvorum.storage.table.Store;
import io.kvorum.version.Acceptor;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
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
    public PendingVote vote(Step step, long wallMillis) {
        state.requireOpen();
        return capacity.explainingRefusal(() -> decide(step, wallMillis));
    }

    private PendingVote decide(Step step, long wallMillis) {
        if (step.isRead()) {
            return new PendingVote(Vote.yes(store.get(step.key()), wallMillis), 0);
        }
        Record held = appender.newest(step.key());
        Versioned before = held == null ? Versioned.empty() : held.versioned();
        Versioned written = step.record() == null ? null : step.record().versioned();
        if (!(written == null ? Acceptor.mayPromise(before, step.promise()) : Acceptor.mayAccept(before, written))) {
            return new PendingVote(Vote.overtakenBy(before.latest()), 0);
        }
        if (step.isCombined() && !Acceptor.mayCombine(before, written, step.base(), wallMillis)) {
            return new PendingVote(Vote.overtakenBy(before.latest()), 0);
        }
        long floor = promiseFloor.millis();
        if (Acceptor.isBelowFloor(written == null ? step.promise() : written.promised(), floor)) {
            return new PendingVote(Vote.overtakenBy(HybridTimestamp.ofMillis(floor + 1)), 0);
        }
        Versioned after =
                written == null ? before.promising(step.promise()) : before.merge(written, ConflictPolicy.LWW);
        Record record = after.equals(written) ? step.record() : Record.of(step.key(), after);
        limits.requireKnownForm(record);
        // A ballot must be able to exceed the floor, even if the floor dates from a time when all clocks were wrong.
        if (after.promised().millis() > floor + 1) {
            limits.requireNoSkewOfMember("The Paxos round's timestamp", after.promised(), before);
        }
        capacity.requireDiskSpace(() -> RecordLimits.addsValueInRound(before, after));
        minter.renewIfForgotten(after.context());
        long sequence = appender.append(record, held).sequence();
        return new PendingVote(
                written == null ? Vote.promised(held, wallMillis, floor) : Vote.yes(null, wallMillis), sequence);
    }

    /** See {@link PromiseFloor#raise}. */
    public void raisePromiseFloor(long millis, Consumer<Throwable> done) {
        state.ifOpen(() -> promiseFloor.raise(millis, done), done);
    }
}
