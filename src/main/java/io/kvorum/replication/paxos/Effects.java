package io.kvorum.replication.paxos;

import io.kvorum.failure.KvorumException;
import io.kvorum.request.Addition;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Attribute;
import io.kvorum.version.Attributes;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import java.nio.charset.StandardCharsets;

/** Computes what one write makes of the value that a round finds, or why it is refused. That value is null when the key has none. Pure. */
final class Effects {
    private Effects() {}

    static Sibling valueOf(Sibling lastOrNull) {
        return lastOrNull == null || lastOrNull.isTombstone() ? null : lastOrNull;
    }

    static boolean applies(WriteRequest request, Sibling found) {
        return request.isAdd()
                ? request.conditionsHold(found)
                        && Addition.of(request.options()).sum(found).isPresent()
                : request.wouldModify(found);
    }

    /** The sibling that a request writes, if it {@link #applies}. */
    static Sibling written(WriteRequest request, Sibling found, Dot dot, HybridTimestamp ballot, long nowMillis) {
        if (request.isAdd()) {
            long sum = Addition.of(request.options()).sum(found).orElseThrow();
            Value number = new Value(Long.toString(sum).getBytes(StandardCharsets.US_ASCII), null, true);
            Expiry expiry = found == null && request.expiry() != null ? request.expiry() : Expiry.of(found);
            return new Sibling(dot, ballot, number, expiry.beside(Attributes.of(number), nowMillis));
        }
        Value value = request.changesExpiry() ? found.value() : request.value();
        Attributes beside =
                request.changesExpiry() ? found.attributes().without(Attribute.RECEIPTS) : request.attributes();
        Expiry expiry = request.keepsExpiry() ? Expiry.of(found) : request.expiry();
        return new Sibling(dot, ballot, value, expiry == null ? beside : expiry.beside(beside, nowMillis));
    }

    /** Why a request does not apply to a key in this state. */
    static KvorumException refusal(WriteRequest request, ReadAnswer standing, long nowMillis) {
        if (!request.conditionsHold(AnswerJson.onlyValue(standing.versioned()))) {
            return AnswerJson.conditionFailed(standing);
        }
        boolean expectsExpiry =
                request.expiry() != null && !request.expiry().equals(Expiry.NEVER) && !request.keepsExpiry();
        return request.isAdd()
                ? Addition.of(request.options()).refusal(standing, nowMillis, expectsExpiry)
                : AnswerJson.notFound(standing, standing.contextOrNull());
    }
}
