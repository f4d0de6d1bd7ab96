package io.kvorum.storage.engine;

import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.PromiseFloor;
import io.kvorum.storage.space.SpaceGuard;
import io.kvorum.storage.space.TableGuard;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.wal.Batch;
import io.kvorum.storage.wal.Wal;
import io.kvorum.version.Acceptor;
import io.kvorum.version.Attributes;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridClock;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import io.kvorum.version.Window;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The write path of {@link StorageEngine}, which documents each operation. It makes a key's next record from the newest one, appends it to
 * the log, and keeps it until its group commit has landed. Used on the engine's loop.
 */
final class Appender {
    private final StorageSettings settings;
    private final StorageListener listener;
    private final Store store;
    private final Wal wal;
    private final Minter minter;
    private final HybridClock time;
    private final RecordLimits limits;
    private final SpaceGuard space;
    private final TableGuard table;
    private final PromiseFloor promiseFloor;
    private final LongSupplier memoryHeldBack;
    private final Map<String, Appended> pending = new HashMap<>();

    /**
     * What can refuse a write.
     *
     * @param table null while the records are in memory
     * @param memoryHeldBack see {@link Snapshots#memoryHeldBack}
     */
    record Guards(
            RecordLimits limits,
            SpaceGuard space,
            TableGuard table,
            PromiseFloor promiseFloor,
            LongSupplier memoryHeldBack) {}

    Appender(
            StorageSettings settings,
            StorageListener listener,
            Store store,
            Wal wal,
            Minter minter,
            HybridClock time,
            Guards guards) {
        this.settings = settings;
        this.listener = listener;
        this.store = store;
        this.wal = wal;
        this.minter = minter;
        this.time = time;
        this.limits = guards.limits();
        this.space = guards.space();
        this.table = guards.table();
        this.promiseFloor = guards.promiseFloor();
        this.memoryHeldBack = guards.memoryHeldBack();
    }

    Appended write(
            String key,
            Value valueOrNull,
            ContextToken contextOrNull,
            Attributes attributes,
            Expiry expiryOrNull,
            Window window) {
        space.require(wal.pendingBytes(), valueOrNull != null);
        Record held = newest(key);
        Versioned before = held == null ? Versioned.empty() : held.versioned();
        limits.requireUnreserved(before);
        if (window.isExact() && before.maxTimestamp().compareTo(window.from()) >= 0) {
            // A later write has arrived since the coordinator chose the timestamp, and has replaced this one.
            return asItIs(pending.get(key), held);
        }
        HybridTimestamp floor = HybridTimestamp.ZERO;
        VectorClock covered = null;
        if (contextOrNull != null) {
            floor = contextOrNull.timestamp();
            covered = contextOrNull.clock();
            limits.requireNoSkew("The context token's timestamp", floor, before, time);
            minter.renewIfForgotten(covered, listener::notice);
        }
        time.observe(window.from());
        floor = floor.max(window.from());
        HybridTimestamp timestamp = window.isExact() ? window.from() : time.tick(floor.max(before.maxTimestamp()));
        window.requireOpenAt(timestamp);
        Dot dot = minter.mint();
        Attributes beside = expiryOrNull == null ? attributes : expiryOrNull.beside(attributes, time.millis());
        Versioned after = before.write(dot, timestamp, covered, valueOrNull, beside, settings.policy());
        limits.requireFewSiblings(key, before, after);
        return append(Record.of(key, after), held);
    }

    Appended changeExpiry(
            String key, Value value, Attributes attributes, Dot repeated, ContextToken context, Expiry expiry) {
        space.require(wal.pendingBytes(), true);
        Record held = newest(key);
        Versioned before = held == null ? Versioned.empty() : held.versioned();
        limits.requireUnreserved(before);
        if (before.hasReplaced(repeated)) {
            return asItIs(pending.get(key), held);
        }
        limits.requireNoSkew("The value's timestamp", context.timestamp(), before, time);
        minter.renewIfForgotten(context.clock(), listener::notice);
        HybridTimestamp recent = HybridTimestamp.ofMillis(Math.max(0, time.millis() - 2 * settings.maxSkewMillis()));
        boolean sameTimestamp = context.timestamp().compareTo(recent) >= 0;
        Versioned after = before.write(
                minter.mint(),
                sameTimestamp ? context.timestamp() : recent,
                context.clock(),
                value,
                expiry.beside(attributes.afterChange(sameTimestamp), time.millis()),
                settings.policy());
        limits.requireFewSiblings(key, before, after);
        return append(Record.of(key, after), held);
    }

    Appended merge(Record incoming, boolean received, int level) {
        limits.requireKnownForm(incoming, level);
        Appended waiting = pending.get(incoming.key());
        Record held = waiting != null ? waiting.record() : store.get(incoming.key());
        Versioned before = held == null ? Versioned.empty() : held.versioned();
        HybridTimestamp timestamp = incoming.versioned().latest();
        if (!received) {
            limits.requireNoSkewOfMember("The record's timestamp", timestamp, before, time);
        }
        if (!received
                && settings.policy() == ConflictPolicy.LWW
                && Acceptor.mayUndoPurge(before, incoming.versioned(), promiseFloor.millis())) {
            throw RecordLimits.belowFloor(promiseFloor.millis());
        }
        minter.renewIfForgotten(incoming.versioned().context(), listener::notice);
        time.observe(timestamp);
        if (received || !limits.isReserved(before)) {
            return keep(incoming, before.merge(incoming.versioned(), settings.policy()), waiting, held);
        }
        Versioned after = Acceptor.afterCopy(before, incoming.versioned());
        Appended kept = keep(incoming, after, waiting, held);
        if (!Acceptor.acknowledges(after, incoming.versioned())) {
            throw RecordLimits.reserved();
        }
        return kept;
    }

    private Appended keep(Record incoming, Versioned merged, Appended waiting, Record held) {
        Versioned before = held == null ? Versioned.empty() : held.versioned();
        if (merged.equals(before)) {
            return asItIs(waiting, held != null ? held : incoming);
        }
        space.require(wal.pendingBytes(), () -> RecordLimits.addsValue(before, merged));
        return append(merged.equals(incoming.versioned()) ? incoming : Record.of(incoming.key(), merged), held);
    }

    PendingVote vote(Step step, long wallMillis, int level) {
        if (step.isRead()) {
            return new PendingVote(Vote.yes(store.get(step.key()), wallMillis), 0);
        }
        Record held = newest(step.key());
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
        limits.requireKnownForm(record, level);
        // A round has to exceed the floor, even one from a time when all clocks were wrong.
        if (after.promised().millis() > floor + 1) {
            limits.requireNoSkewOfMember("The Paxos round's timestamp", after.promised(), before, time);
        }
        space.require(wal.pendingBytes(), RecordLimits.addsValueInRound(before, after));
        minter.renewIfForgotten(after.context(), listener::notice);
        long sequence = append(record, held).sequence();
        return new PendingVote(
                written == null ? Vote.promised(held, wallMillis, floor) : Vote.yes(null, wallMillis), sequence);
    }

    private static Appended asItIs(Appended waiting, Record held) {
        return waiting != null ? waiting : new Appended(held, 0);
    }

    Record newest(String key) {
        Appended waiting = pending.get(key);
        return waiting != null ? waiting.record() : store.get(key);
    }

    private Appended append(Record record, Record heldOrNull) {
        if (table != null) {
            table.requireRoom();
        }
        long heapBytes = limits.requireRoom(
                record, heldOrNull, store.recordMemory(), memoryHeldBack.getAsLong(), wal.pendingMemory());
        Appended appended = new Appended(record, wal.append(record, heapBytes));
        pending.put(record.key(), appended);
        wal.flushSoon();
        return appended;
    }

    boolean isPending(String key) {
        return pending.containsKey(key);
    }

    /** Makes the records of a durable batch the state that reads see. */
    void committed(Batch batch) {
        store.putAll(batch.records());
        long sequence = batch.firstSequence();
        for (Record record : batch.records()) {

            Appended waiting = pending.get(record.key());
            if (waiting != null && waiting.sequence() == sequence) {
                pending.remove(record.key());
            }
            sequence++;
        }
    }

    /** The log has given up all that was not committed. */
    void dropPending() {
        pending.clear();
    }
}
