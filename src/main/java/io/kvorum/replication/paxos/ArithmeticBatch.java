package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipt;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.List;

/**
 * A batch of {@linkplain WriteRequest#isArithmetic adds and rate limit calls} without ids that share one write. Each is
 * judged against the sum of those before it, and only the last sum is stored. The earlier sums count as written and
 * replaced at once, under ETags that no replica ever holds.
 */
final class ArithmeticBatch {
    private final List<PendingWrite> adds;
    private final RateLimitEffects limits;
    /** What became of each add in the write that was proposed; null before there is one. */
    private List<Verdict> verdicts;

    private List<Dot> dots;

    /**
     * What became of one add.
     *
     * @param found the value that the add met, null for none
     * @param made what it wrote, null for nothing
     * @param receipt the decision of a rate limit, null for an add
     */
    private record Verdict(PendingWrite add, Sibling found, Sibling made, Receipt receipt) {}

    ArithmeticBatch(List<PendingWrite> adds, RateLimitEffects limits) {
        this.adds = adds;
        this.limits = limits;
    }

    /** Begins a proposal, with a fresh dot for each add. No earlier proposal of this batch may still take effect. */
    void begin(List<Dot> fresh) {
        dots = fresh;
        verdicts = null;
        adds.forEach(PendingWrite::refuseIfAbandoned);
    }

    void waitFor(Waits.Cause cause) {
        adds.forEach(add -> add.request().waits().waitFor(cause));
    }

    /** Whether any of the adds changes this value, which is null when the key has none. */
    boolean changes(Sibling valueOrNull, long nowMillis) {
        return adds.stream().anyMatch(add -> add.isOpen() && limits.writes(add.request(), valueOrNull, nowMillis));
    }

    /** The last sum that the adds make of a value which they {@link #changes change}. */
    Sibling propose(Sibling valueOrNull, HybridTimestamp ballot, long nowMillis) {
        verdicts = new ArrayList<>(adds.size());
        Sibling last = valueOrNull;
        for (int i = 0; i < adds.size(); i++) {
            PendingWrite add = adds.get(i);
            if (add.isOpen()) {
                Sibling found = last == null || last.isOver(nowMillis) ? null : last;
                Verdict verdict = judge(add, found, dots.get(i), ballot, nowMillis);
                verdicts.add(verdict);
                last = verdict.made() == null ? last : verdict.made();
            }
        }
        return last;
    }

    private Verdict judge(PendingWrite add, Sibling found, Dot dot, HybridTimestamp ballot, long nowMillis) {
        WriteRequest request = add.request();
        if (request.isRateLimit()) {
            RateLimitEffects.Effect effect = limits.apply(request, found, dot, ballot, nowMillis);
            return new Verdict(add, found, effect.written(), effect.receipt());
        }
        Sibling made = Effects.applies(request, found) ? Effects.written(request, found, dot, ballot, nowMillis) : null;
        return new Verdict(add, found, made, null);
    }

    /** Answers all adds, once a majority holds the proposed sum. */
    void answerAsProposed(ReadAnswer chosen, long nowMillis) {
        for (Verdict verdict : verdicts) {
            if (verdict.receipt() != null) {
                answer(verdict.add(), verdict.receipt(), chosen, nowMillis);
            } else if (verdict.made() == null) {
                refuse(verdict.add(), showing(chosen, verdict.found()), nowMillis);
            } else {
                Versioned state = showing(chosen, verdict.made()).versioned();
                verdict.add()
                        .answer()
                        .tryComplete(new WriteAnswer(chosen.key(), state, state.maxTimestamp(), chosen.quorumResult()));
            }
        }
    }

    private static ReadAnswer showing(ReadAnswer chosen, Sibling valueOrNull) {
        Versioned state = chosen.versioned();
        return new ReadAnswer(
                chosen.key(),
                valueOrNull == null ? Versioned.empty() : state.afterRound(state.maxTimestamp(), valueOrNull),
                chosen.quorumResult());
    }

    /** Answers all adds, once a majority holds a state that none of them changes. */
    void answerUnchanged(ReadAnswer chosen, long nowMillis) {
        adds.stream().filter(PendingWrite::isOpen).forEach(add -> {
            if (add.request().isRateLimit()) {
                answer(add, limits.unchanged(add.request(), chosen), chosen, nowMillis);
            } else {
                refuse(add, chosen, nowMillis);
            }
        });
    }

    private static void answer(PendingWrite call, Receipt receipt, ReadAnswer chosen, long nowMillis) {
        try {
            call.answer().tryComplete(ReceiptAnswers.answer(call.request(), receipt, chosen, nowMillis));
        } catch (KvorumException refusal) {
            call.answer().tryFail(refusal);
        }
    }

    private static void refuse(PendingWrite add, ReadAnswer standing, long nowMillis) {
        add.answer().tryFail(Effects.refusal(add.request(), standing, nowMillis));
    }

    /** Ends one add at its own deadline, while the others go on. If no sum has been proposed yet, none will contain it. */
    void expire(PendingWrite add) {
        add.answer()
                .tryFail(new KvorumException(
                        verdicts == null ? FailureCode.VOTERS_UNAVAILABLE : FailureCode.OUTCOME_UNKNOWN,
                        "The request timed out because too few of the key's replicas answered"));
    }
}
