package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.Expiry;
import io.kvorum.version.ExpiryText;
import io.kvorum.version.Sibling;
import io.kvorum.version.WholeNumber;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The arithmetic of one add, and the reasons for rejecting it.
 *
 * @param min the lowest sum that may be stored
 * @param max the highest sum that may be stored
 */
public record Addition(long amount, long min, long max) {
    /** The field of a rejection that gives the seconds until the key expires. */
    public static final String RETRY_AFTER = "retryAfter";

    /** Room for 19 digits, a sign, leading zeros and whitespace. Longer values are not decoded at all. */
    public static final int LONGEST_NUMBER = 64;

    /** @throws KvorumException INVALID_REQUEST when no sum could lie within the bounds */
    public Addition {
        if (min > max) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "\"min\" must not be greater than \"max\", got min=" + min + " and max=" + max);
        }
    }

    /** Reads the amount and bounds of a request that {@link WriteRequest#isAdd is an add}. */
    public static Addition of(RequestOptions options) {
        Long min = options.get(RequestFields.MIN);
        Long max = options.get(RequestFields.MAX);
        return new Addition(
                options.get(RequestFields.ADD), min == null ? Long.MIN_VALUE : min, max == null ? Long.MAX_VALUE : max);
    }

    /** The result of adding to this value, where null counts as 0. Empty if the add is rejected. */
    public OptionalLong sum(Sibling valueOrNull) {
        OptionalLong number = number(valueOrNull);
        if (number.isEmpty() || overflows(number.getAsLong())) {
            return OptionalLong.empty();
        }
        long sum = number.getAsLong() + amount;
        return min <= sum && sum <= max ? OptionalLong.of(sum) : OptionalLong.empty();
    }

    /**
     * Why there is no {@link #sum} for the key in this state.
     *
     * @param expectsExpiry whether the add would have given a new key an expiry
     */
    public KvorumException refusal(ReadAnswer standing, long nowMillis, boolean expectsExpiry) {
        Sibling value = AnswerJson.onlyValue(standing.versioned());
        OptionalLong found = number(value);
        if (found.isEmpty()) {
            return new KvorumException(
                    FailureCode.NOT_A_NUMBER,
                    "Cannot add to the stored value because it is not a 64-bit integer. Store an integer such as 42"
                            + " or -7, or delete the key to start counting from 0");
        }
        long number = found.getAsLong();
        Map<String, Object> facts =
                new TreeMap<>(AnswerJson.conditionFailed(standing).facts());
        facts.put("value", number);
        if (overflows(number)) {
            return new KvorumException(
                    FailureCode.OVERFLOW,
                    "The sum of " + number + " and " + amount + " does not fit in 64 bits, so nothing was added",
                    facts);
        }
        long sum = number + amount;
        String detail = "The counter is " + number + " and would become " + sum + ", which is "
                + (sum > max ? "above max=" + max : "below min=" + min) + ", so nothing was added";
        if (value != null && value.expiresMillis() != Expiry.NEVER_MILLIS) {
            String expires = ExpiryText.moment(value.expiresMillis());
            facts.put("expires", expires);
            facts.put(RETRY_AFTER, Math.max(1, (value.expiresMillis() - nowMillis + 999) / 1_000));
            detail += ". The counter expires at " + expires;
        } else if (value != null && expectsExpiry) {
            detail += ". The counter has no expiry, because an add sets one only when it creates the key."
                    + " Delete the key, or set its expiry";
        }
        return new KvorumException(FailureCode.PRECONDITION_FAILED, detail, facts);
    }

    private boolean overflows(long number) {
        return amount > 0 ? number > Long.MAX_VALUE - amount : number < Long.MIN_VALUE - amount;
    }

    private static OptionalLong number(Sibling valueOrNull) {
        if (valueOrNull == null) {
            return OptionalLong.of(0);
        }
        byte[] bytes = valueOrNull.value().bytes();
        return bytes.length > LONGEST_NUMBER
                ? OptionalLong.empty()
                : WholeNumber.signed(new String(bytes, StandardCharsets.UTF_8));
    }
}
