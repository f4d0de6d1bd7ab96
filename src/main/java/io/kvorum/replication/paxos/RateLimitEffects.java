package io.kvorum.replication.paxos;

import io.kvorum.failure.KvorumException;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.RateLimitCall;
import io.kvorum.request.RateLimitCall.Decision;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Attributes;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipt;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The {@link Effects} of the rate limit calls in one batch. Unlike other writes, such a call can succeed without
 * writing, or write although it is refused. Its outcome also depends on the time, so it cannot be worked out again
 * from the chosen state. Every call is therefore answered from a {@link Receipt}, which holds the decision in place of
 * the key's value: the remaining tokens, and after a refusal also the wait.
 */
final class RateLimitEffects {
    private static final String SEPARATOR = " ";

    private final long maxSkewMillis;

    /** The time for which {@link #writes} was last asked. A moment later, a refused call might be admitted, and have to write. */
    private long askedMillis;

    /** @param written null if the key stays as it is */
    record Effect(Receipt receipt, Sibling written) {}

    RateLimitEffects(long maxSkewMillis) {
        this.maxSkewMillis = maxSkewMillis;
    }

    /** Whether a write of any kind changes the value found, which is null if the key has none. */
    boolean writes(WriteRequest request, Sibling found, long nowMillis) {
        if (!request.isRateLimit()) {
            return Effects.applies(request, found);
        }
        askedMillis = nowMillis;
        return decide(request, found, nowMillis).map(Decision::next).isPresent();
    }

    /** The receipt of a call for which {@link #writes} has just denied that it changes the chosen state. */
    Receipt unchanged(WriteRequest request, ReadAnswer chosen) {
        Sibling found = AnswerJson.onlyValue(chosen.versioned());
        return apply(request, found, Dot.NONE, HybridTimestamp.ofMillis(askedMillis), askedMillis)
                .receipt();
    }

    Effect apply(WriteRequest request, Sibling found, Dot dot, HybridTimestamp ballot, long nowMillis) {
        Decision decision = decide(request, found, nowMillis).orElse(null);
        if (decision == null) {
            return new Effect(ReceiptAnswers.refused(request, found, ballot), null);
        }
        Value next = decision.next();
        Sibling written = next == null
                ? null
                : new Sibling(
                        dot, ballot, next, Expiry.at(decision.expiresMillis()).beside(Attributes.of(next), nowMillis));
        Sibling standing = written != null ? written : found;
        String text = decision.remaining() + (decision.isAdmitted() ? "" : SEPARATOR + decision.waitMillis());
        Receipt receipt = new Receipt(
                ReceiptAnswers.checksum(request),
                decision.isAdmitted(),
                ballot,
                standing == null ? Dot.NONE : standing.dot(),
                Expiry.of(standing).millis(),
                new Value(text.getBytes(StandardCharsets.US_ASCII), null));
        return new Effect(receipt, written);
    }

    private Optional<Decision> decide(WriteRequest request, Sibling found, long nowMillis) {
        return RateLimitCall.of(request.options())
                .decide(found == null ? null : found.value(), nowMillis, maxSkewMillis);
    }

    /** The failure of a call whose receipt says that it was refused. */
    static KvorumException refusal(WriteRequest request, Receipt receipt) {
        if (receipt.value() == null) {
            return RateLimitCall.notARateLimit();
        }
        String[] numbers = receipt.value().asText().split(SEPARATOR, -1);
        return RateLimitCall.of(request.options()).refusal(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
    }
}
