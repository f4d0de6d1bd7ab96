package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.fast.Checksum;
import io.kvorum.request.Addition;
import io.kvorum.request.Attempt;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Attributes;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipt;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Puts the outcome of a write into a {@link Receipt}, and answers the write from one. Every attempt is answered this way. Pure. */
final class ReceiptAnswers {
    /** A larger value that the key still holds is not stored twice. */
    private static final int LARGEST_COPY = 32 * 1024;

    /** Stands for a value that the response does not show. */
    private static final Value NOT_SHOWN = new Value(new byte[0], null);

    private static final List<RequestField<?>> DECISIVE = List.of(
            RequestFields.IF_MATCH,
            RequestFields.IF_NONE_MATCH,
            RequestFields.TTL,
            RequestFields.EXPIRES,
            RequestFields.ADD,
            RequestFields.MIN,
            RequestFields.MAX);

    private ReceiptAnswers() {}

    /** A checksum that is equal for all attempts of a write, whatever their quorums, deadlines and transports; 0 without an id. */
    static int checksum(WriteRequest request) {
        if (!request.options().contains(RequestFields.ID)) {
            return 0;
        }
        Value value = request.value();
        int checksum = value == null
                ? Boolean.hashCode(showsStoredValue(request))
                : Checksum.of(value.bytes(), 0, value.bytes().length);
        // Nodes of different releases compare checksums, so the list for the other writes cannot grow.
        for (RequestField<?> field : request.isRateLimit() ? RequestFields.OF_RATE_LIMIT : DECISIVE) {
            // Strings and numbers have the same hash in every JVM.
            checksum = 65_599 * checksum + Objects.hashCode(field.encodedValueIn(request));
        }
        return checksum;
    }

    private static boolean showsStoredValue(WriteRequest request) {
        return !request.kind().hasValue() && WriteRequest.returnsValue(request.options());
    }

    /** The receipt of a successful write. It shows what was written, or what a take has taken. */
    static Receipt applied(WriteRequest request, Sibling shown, HybridTimestamp ballot) {
        return new Receipt(
                checksum(request),
                true,
                ballot,
                shown.dot(),
                shown.expiresMillis(),
                showsStoredValue(request) ? shown.value() : null);
    }

    /** The receipt of a write that was refused for the value found, which is null if the key has none. */
    static Receipt refused(WriteRequest request, Sibling found, HybridTimestamp ballot) {
        if (found == null) {
            return new Receipt(checksum(request), false, ballot, null, Expiry.NEVER_MILLIS, null);
        }
        boolean showsNumber = request.isAdd() && found.value().bytes().length <= Addition.LONGEST_NUMBER;
        return new Receipt(
                checksum(request),
                false,
                ballot,
                found.dot(),
                found.expiresMillis(),
                showsNumber ? found.value() : null);
    }

    /** What the key keeps of a receipt. Its value is worth the space only if a repeat can come and ask for it. */
    static Receipt stored(WriteRequest request, Receipt whole, boolean mayBeRepeated) {
        return whole.value() == null
                        || (mayBeRepeated && (request.isTake() || whole.value().bytes().length <= LARGEST_COPY))
                ? whole
                : new Receipt(
                        whole.checksum(), whole.applied(), whole.timestamp(), whole.dot(), whole.expiresMillis(), null);
    }

    /**
     * The response, once a majority holds the receipt.
     *
     * @throws KvorumException when the write was refused
     */
    static WriteAnswer answer(WriteRequest request, Receipt receipt, ReadAnswer chosen, long nowMillis) {
        if (request.isRateLimit() && !receipt.applied()) {
            throw RateLimitEffects.refusal(request, receipt);
        }
        Sibling current = chosen.versioned().last();
        Sibling shown = receipt.dot() == null
                ? new Sibling(current.dot(), receipt.timestamp(), null)
                : new Sibling(
                        receipt.dot(),
                        receipt.timestamp(),
                        value(request, receipt, current),
                        Expiry.at(receipt.expiresMillis()).beside(Attributes.NONE, nowMillis));
        Versioned state = chosen.versioned().afterRound(receipt.timestamp(), shown);
        if (!receipt.applied()) {
            throw Effects.refusal(request, new ReadAnswer(request.key(), state, chosen.quorumResult()), nowMillis);
        }
        return new WriteAnswer(request.key(), state, receipt.timestamp(), chosen.quorumResult());
    }

    private static Value value(WriteRequest request, Receipt receipt, Sibling current) {
        if (receipt.value() != null || !receipt.applied()) {
            return Objects.requireNonNullElse(receipt.value(), NOT_SHOWN);
        }
        if (!showsStoredValue(request)) {
            return request.changesExpiry() ? NOT_SHOWN : request.value();
        }
        if (current.dot().equals(receipt.dot()) && !current.isTombstone()) {
            return current.value();
        }
        throw new KvorumException(
                FailureCode.OUTCOME_UNKNOWN,
                "This write was already applied. Its response cannot be replayed, because responses are not kept for"
                        + " values larger than " + LARGEST_COPY
                        + " bytes. Do not retry; read the key to get its current value",
                Map.of(Attempt.REPEATABLE, false));
    }
}
