package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.Acceptor;
import io.kvorum.replication.Coordinator;
import io.kvorum.request.Attempt;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Needed;
import io.kvorum.version.Receipt;
import io.kvorum.version.Receipts;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.kvorum.version.WriteId;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The change that a batch of writes with ids makes. Each round judges them anew, in their order:
 *
 * <ol>
 *   <li>A write with a receipt is answered from that.
 *   <li>A write whose own plain copy is the key's last write has succeeded.
 *   <li>A write that the key may have forgotten changes nothing, and neither does one that a caller without ids has abandoned.
 *   <li>Any other write is applied or refused, and gets a receipt.
 * </ol>
 *
 * <p>No write is answered before its round has been chosen, because a receipt that the round found may exist on only one replica.
 */
final class ReceiptBatch implements Change {
    private final List<Entry> entries;
    private final RateLimitEffects limits;
    private final long keepMillis;
    private final Supplier<Future<List<Dot>>> minter;
    /** One dot for each write; null once a round has used them, because the next one may make other values. */
    private List<Dot> dots;

    private static final class Entry {
        private final PendingWrite write;
        private final WriteRequest request;
        private final Attempt attempt;
        private final long client;
        /** The receipts that rounds of this batch have made, with values of any size. */
        private final List<Receipt> made = new ArrayList<>(1);
        /** The receipt from the latest round; null if that round gave a {@link #failure} instead, or there was no round. */
        private Receipt receipt;

        /** The last write of each state that a round of this batch has proposed with this write applied. */
        private final List<Sibling> proposed = new ArrayList<>(1);

        private KvorumException failure;
        private boolean mayBeWritten;
        /** Whether this attempt may have taken effect before the latest round, even if that finds no receipt. */
        private boolean isInDoubt;

        /** @param clientHashes those of the batch's earlier writes, most of which have the same client */
        Entry(PendingWrite write, Map<String, Long> clientHashes) {
            this.write = write;
            this.request = write.request();
            this.attempt = request.attempt();
            WriteId id = attempt.id();
            this.client = clientHashes.computeIfAbsent(id.client(), name -> id.clientHash());
            this.mayBeWritten = write.sent() != null;
        }

        HybridTimestamp birth() {
            return attempt.id().birth();
        }

        boolean isApplied() {
            return receipt != null && receipt.applied();
        }

        /**
         * Whether an earlier round of this attempt may have been chosen. A plain write can replace its receipt, but only a purge removes
         * its dot from the context of a majority. If it was not chosen, it never will be once the present round is.
         */
        boolean mayHaveStood(Versioned found, long floorMillis) {
            return write.sent() != null
                    || proposed.stream()
                            .anyMatch(last -> found.context().covers(last.dot())
                                    || Acceptor.isBelowFloor(last.timestamp(), floorMillis));
        }
    }

    /** Receipts are kept for {@code keepMillis}. The minter yields a fresh dot for each write. */
    ReceiptBatch(
            List<PendingWrite> writes, RateLimitEffects limits, long keepMillis, Supplier<Future<List<Dot>>> minter) {
        Map<String, Long> clientHashes = new HashMap<>();
        this.entries =
                writes.stream().map(write -> new Entry(write, clientHashes)).toList();
        this.limits = limits;
        this.keepMillis = keepMillis;
        this.minter = minter;
    }

    /** The timestamp that the ballots must exceed. A record that has lost its receipts then shows by its timestamp which writes it may have had. */
    HybridTimestamp notBefore() {
        HybridTimestamp latest = HybridTimestamp.ZERO;
        for (Entry entry : entries) {
            latest = latest.max(entry.attempt.notBefore());
            latest = entry.write.sent() == null
                    ? latest
                    : latest.max(entry.write.sent().timestamp());
            latest = entry.request.context() == null
                    ? latest
                    : latest.max(entry.request.context().timestamp());
        }
        return latest;
    }

    /** A repeat needs a receipt even for a refusal, or a delayed attempt could still succeed. Only a round settles a failed round. */
    @Override
    public boolean changes(Sibling last, long nowMillis) {
        return anyOpen(entry -> entry.receipt != null || !entry.proposed.isEmpty())
                || anyOpen(entry ->
                        !entry.attempt.first() || limits.writes(entry.request, Effects.valueOf(last), nowMillis));
    }

    private boolean anyOpen(Predicate<Entry> condition) {
        for (Entry entry : entries) {
            if (entry.write.isOpen() && condition.test(entry)) {
                return true;
            }
        }
        return false;
    }

    /** Lets go of the writes that belong at the key's home, and fails if that leaves none for a round. */
    @Override
    public Future<Void> ready() {
        for (Entry entry : entries) {
            if (entry.write.isOpen() && entry.write.shouldForward().getAsBoolean()) {
                PreemptedException preempted = new PreemptedException(entry.mayBeWritten);
                entry.write.answer().fail(preempted);
                if (!anyOpen(any -> true)) {
                    return Future.failedFuture(preempted);
                }
            }
        }
        return dots != null
                ? Future.succeededFuture()
                : minter.get().map(fresh -> dots = fresh).mapEmpty();
    }

    @Override
    public Versioned next(Versioned found, HybridTimestamp ballot, long nowMillis, long floorMillis) {
        Receipts receipts = Receipts.of(found, floorMillis);
        Sibling last = found.shownAt(nowMillis).last();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (!entry.mayBeWritten) {
                entry.write.refuseIfAbandoned();
            }
            if (entry.write.isOpen()) {
                entry.isInDoubt = entry.mayHaveStood(found, floorMillis);
                last = judge(entry, receipts, last, dots.get(i), ballot, nowMillis, floorMillis);
                entry.mayBeWritten |= entry.isApplied();
                if (entry.attempt.done() != null) {
                    receipts.acknowledge(entry.client, entry.attempt.done());
                }
            }
        }
        keepOvertakenRefusals(receipts);
        dots = null;
        Versioned next = Change.keeping(found, last, ballot);
        for (Entry entry : entries) {
            if (entry.isApplied()) {
                entry.proposed.add(next.last());
            }
        }
        return receipts.attachTo(next, nowMillis - keepMillis);
    }

    /** Without a receipt, a later round would judge a refused write again, and so put it after the writes that followed it. */
    private void keepOvertakenRefusals(Receipts receipts) {
        boolean isOvertaken = false;
        for (int i = entries.size() - 1; i >= 0; i--) {
            Entry entry = entries.get(i);
            if (entry.write.isOpen() && entry.isApplied()) {
                isOvertaken = true;
            } else if (entry.write.isOpen() && isOvertaken && entry.receipt != null && entry.attempt.first()) {
                keep(entry, receipts, entry.receipt);
            }
        }
    }

    /** Applies, refuses or replays one write, and returns the key's last write afterwards. */
    private Sibling judge(
            Entry entry,
            Receipts receipts,
            Sibling last,
            Dot dot,
            HybridTimestamp ballot,
            long nowMillis,
            long floorMillis) {
        WriteRequest request = entry.request;
        Sibling sent = entry.write.sent();
        Sibling value = last == null || last.isOver(nowMillis) ? null : Effects.valueOf(last);
        Receipt known = receipts.get(entry.client, entry.birth());
        entry.receipt = null;
        entry.failure = null;
        if (known != null) {
            replay(entry, known);
        } else if (sent != null && last != null && last.dot().equals(sent.dot())) {
            keep(entry, receipts, ReceiptAnswers.applied(request, sent, ballot));
        } else if (isTooOld(entry, receipts, nowMillis)) {
            entry.failure = tooOld(entry, whyTooOld(entry, receipts, nowMillis, floorMillis), nowMillis);
        } else if (entry.mayBeWritten
                && !entry.write.isRepeatable()
                && request.abandonment().isAbandoned()) {
            // A caller without ids may have written the key again since, and a new ballot would put this write after
            // that one.
            entry.failure = new KvorumException(
                    FailureCode.OUTCOME_UNKNOWN, "The write was interrupted, and may or may not have been applied");
        } else if (request.isRateLimit()) {
            RateLimitEffects.Effect effect = limits.apply(request, value, dot, ballot, nowMillis);
            entry.receipt = effect.receipt();
            if (entry.isApplied() || !entry.attempt.first()) {
                keep(entry, receipts, effect.receipt());
            }
            return effect.written() != null ? effect.written() : last;
        } else if (Effects.applies(request, value)) {
            Sibling written = sent != null ? sent : Effects.written(request, value, dot, ballot, nowMillis);
            keep(entry, receipts, ReceiptAnswers.applied(request, request.isTake() ? value : written, ballot));
            return written;
        } else if (entry.attempt.first()) {
            entry.receipt = ReceiptAnswers.refused(request, value, ballot);
        } else {
            keep(entry, receipts, ReceiptAnswers.refused(request, value, ballot));
        }
        return last;
    }

    private static void replay(Entry entry, Receipt known) {
        if (known.checksum() != ReceiptAnswers.checksum(entry.request)) {
            entry.failure = new KvorumException(
                    FailureCode.ID_REUSED,
                    "This write id was already used for a different write to this key, so nothing was written."
                            + " Use a new id for each write");
            return;
        }
        entry.receipt = entry.made.stream()
                .filter(own -> own.timestamp().equals(known.timestamp()) && Objects.equals(own.dot(), known.dot()))
                .findAny()
                .orElse(known);
    }

    private static void keep(Entry entry, Receipts receipts, Receipt receipt) {
        entry.receipt = receipt;
        entry.made.add(receipt);
        // This node itself may repeat an add at the key's home, which then needs the sum.
        boolean mayBeRepeated = entry.write.isRepeatable() || entry.request.forwarded() || entry.request.isArithmetic();
        receipts.put(entry.client, entry.birth(), ReceiptAnswers.stored(receipt, mayBeRepeated));
    }

    /**
     * A plain write since the birth may be an attempt of this write if it has a window, or a later call of its client if it names
     * {@code done}. A bare id has neither, and usually comes from a clock that is too coarse to tell.
     */
    private boolean isTooOld(Entry entry, Receipts receipts, long nowMillis) {
        boolean heedsPlainWrites = entry.attempt.window() != null || entry.attempt.done() != null;
        return receipts.mayHaveForgotten(entry.client, entry.birth())
                || (heedsPlainWrites && receipts.hadPlainWriteSince(entry.birth()))
                || entry.birth().millis() < nowMillis - keepMillis;
    }

    private static String whyTooOld(Entry entry, Receipts receipts, long nowMillis, long floorMillis) {
        if (floorMillis > nowMillis) {
            return "the promise floor lies in the future (see \"kvorum cluster status\")";
        }
        HybridTimestamp newestId = HybridTimestamp.ofMillis(nowMillis + Attempt.MAX_AHEAD_MILLIS);
        return receipts.mayHaveForgotten(entry.client, newestId) || receipts.hadPlainWriteSince(newestId)
                ? "the key's last write lies in the future: a node's clock is or was ahead"
                : "the key was modified concurrently";
    }

    private KvorumException tooOld(Entry entry, String cause, long nowMillis) {
        long ageMillis = nowMillis - entry.birth().millis();
        boolean hasExpired = ageMillis > keepMillis;
        String expired = "The write id has expired (it was generated " + ageMillis + " ms ago, and the limit is "
                + keepMillis + " ms). Check the client's clock. ";
        if (entry.attempt.first() && !entry.isInDoubt) {
            String outcome =
                    hasExpired ? expired + "The write was not applied" : "The write was not applied because " + cause;
            return new KvorumException(FailureCode.ID_TOO_OLD, outcome + "; retry with a new id");
        }
        String doubt = hasExpired
                ? expired + "The write may or may not have been applied"
                : "Cannot tell whether an earlier attempt at this write succeeded, because " + cause;
        return new KvorumException(
                FailureCode.OUTCOME_UNKNOWN,
                doubt + ". Read the key with r=linearizable to find out",
                Map.of(Attempt.REPEATABLE, false));
    }

    @Override
    public void waitFor(Waits.Cause cause) {
        entries.forEach(entry -> entry.request.waits().waitFor(cause));
    }

    @Override
    public boolean hasReceipts() {
        return true;
    }

    @Override
    public boolean isRepeatable() {
        return !anyOpen(entry -> !entry.write.isRepeatable());
    }

    @Override
    public boolean isShared() {
        // A release and its successor have different callers, who do not return together for the next round.
        return entries.size() > 1 && entries.get(0).write.canShareRoundWith(entries.get(1).write);
    }

    @Override
    public long plainUntilMillis(Versioned found) {
        long until = ReservedKeys.plainUntilMillis(found);
        for (Entry entry : entries) {
            Sibling sent = entry.write.sent();
            if (sent != null) {
                until = Math.max(until, Needed.until(sent.expiresMillis(), sent.timestamp()));
            }
            if (entry.attempt.isPlainRetry() && entry.request.kind().hasValue()) {
                // An earlier attempt may have left a plain copy on a replica that this round has not heard.
                Expiry expiry = Objects.requireNonNullElse(entry.request.expiry(), Expiry.NEVER);
                until = Math.max(
                        until,
                        expiry.millis()
                                + (expiry.fromWrite()
                                        ? entry.attempt.notBefore().millis()
                                        : 0));
            }
        }
        return until;
    }

    @Override
    public boolean mayBeWritten() {
        return anyOpen(entry -> entry.mayBeWritten);
    }

    @Override
    public boolean standsIn(Versioned state) {
        return anyOpen(Entry::isApplied);
    }

    /** Answers all writes, once a majority holds what the latest round wrote, or a read has found a state that none of them changes. */
    void answer(ReadAnswer chosen, long nowMillis) {
        for (Entry entry : entries) {
            if (entry.write.isOpen()) {
                entry.write.answer().handle(Coordinator.guarded(() -> answer(entry, chosen, nowMillis)));
            }
        }
    }

    private Future<WriteAnswer> answer(Entry entry, ReadAnswer chosen, long nowMillis) {
        if (entry.request.isRateLimit() && entry.receipt == null && entry.failure == null) {
            entry.receipt = limits.unchanged(entry.request, chosen);
        }
        if (entry.receipt != null) {
            return Future.succeededFuture(ReceiptAnswers.answer(entry.request, entry.receipt, chosen, nowMillis));
        }
        return Future.failedFuture(
                entry.failure != null ? entry.failure : Effects.refusal(entry.request, chosen, nowMillis));
    }

    /** Ends one write at its own deadline, while the others go on. */
    void expire(PendingWrite write) {
        write.answer()
                .tryFail(new KvorumException(
                        mayBeWritten() ? FailureCode.OUTCOME_UNKNOWN : FailureCode.VOTERS_UNAVAILABLE,
                        "The request timed out because too few of the key's replicas answered"));
    }
}
