package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.DurationText;
import io.kvorum.version.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The decision of one call of a rate limit, by the generic cell rate algorithm (ITU-T I.371). Pure.
 *
 * <p>A bucket holds {@code burst} tokens, and gains {@code rate} of them in each period. Counting tokens would need a
 * timer, so the key stores when the bucket will be full again. A call moves that time forward by its cost, unless this
 * would put it more than one whole refill ahead. A missing key is a full bucket.
 *
 * <p>A token rarely takes a whole number of milliseconds, and rounding errors would add up. So time is counted in
 * <em>ticks</em> of 1/{@code rate} milliseconds, of which a token takes exactly {@code perMillis}. The stored value
 * says when it was written, and how long the bucket needed from then:
 *
 * <pre>{"rateLimit":{"atMs":1763846033123,"fullInMs":"60000/100"}}</pre>
 *
 * @param cost the tokens that the call takes; 0 only looks
 */
public record RateLimitCall(long rate, long perMillis, long burst, long cost) {
    /** The field of a response that gives the whole tokens left. */
    public static final String REMAINING = "remaining";

    /** The field of a refusal that gives the milliseconds until the same call would be admitted. */
    public static final String RETRY_AFTER_MS = "retryAfterMs";

    /** JavaScript's numbers are exact up to here. */
    private static final long MAX_TOKENS = 1_000_000_000_000_000L;

    private static final long LONGEST_DAYS = 36_500;
    private static final long LONGEST_MILLIS = TimeUnit.DAYS.toMillis(LONGEST_DAYS);

    /** A key that expires during a round makes its replicas disagree, which costs a second round. A busy key must outlast many. */
    private static final long MIN_TTL_MILLIS = 1_000;

    private static final int MAX_STORED_BYTES = 128;
    private static final Pattern STORED = Pattern.compile(
            "\\{\"rateLimit\":\\{\"atMs\":([0-9]{1,15}),\"fullInMs\":\"([0-9]{1,30})/([1-9][0-9]{0,15})\"}}");

    /**
     * What one call comes to.
     *
     * @param remaining the whole tokens left after the call
     * @param waitMillis how long until the same call would be admitted; 0 if it is
     * @param next the value to store, or null if the key stays as it is
     * @param expiresMillis when that value expires
     */
    public record Decision(long remaining, long waitMillis, Value next, long expiresMillis) {
        public boolean isAdmitted() {
            return waitMillis == 0;
        }
    }

    /** @throws KvorumException INVALID_REQUEST if a number is out of range */
    public RateLimitCall {
        requireTokens("rate", rate);
        requireTokens("burst", burst);
        if (cost < 0) {
            throw invalid("\"cost\" must not be negative, got " + cost + ". To reset the limit, delete its key");
        }
        if (cost > burst) {
            throw invalid("\"cost\" must be at most the burst of " + burst + ", got " + cost
                    + ". Such a call could never be admitted; raise \"burst\", or lower the cost");
        }
        if ((double) burst * perMillis / rate > LONGEST_MILLIS) {
            throw invalid("A burst of " + burst + " would take more than " + LONGEST_DAYS
                    + " days to refill; lower \"burst\", or raise \"rate\"");
        }
    }

    private static void requireTokens(String name, long tokens) {
        if (tokens < 1 || tokens > MAX_TOKENS) {
            throw invalid("\"" + name + "\" must be between 1 and " + MAX_TOKENS + ", got " + tokens);
        }
    }

    /** Reads the fields of a request that {@link WriteRequest#isRateLimit is a rate limit}. */
    public static RateLimitCall of(RequestOptions options) {
        long rate = options.get(RequestFields.RATE);
        Long perMillis = options.get(RequestFields.PER);
        if (perMillis == null) {
            throw invalid("\"rate\" requires \"per\", for example rate=100&per=1m");
        }
        return new RateLimitCall(
                rate,
                perMillis,
                Objects.requireNonNullElse(options.get(RequestFields.BURST), rate),
                Objects.requireNonNullElse(options.get(RequestFields.COST), 1L));
    }

    /**
     * Parses a period into milliseconds. Unlike a TTL it is not rounded, which would change the rate.
     *
     * @throws KvorumException INVALID_REQUEST if the text is not such a duration
     */
    public static long periodMillis(String name, String text) {
        return DurationText.nanos(text, TimeUnit.SECONDS)
                .map(nanos -> nanos.movePointLeft(6).stripTrailingZeros())
                .filter(millis -> millis.signum() > 0
                        && millis.scale() <= 0
                        && millis.compareTo(BigDecimal.valueOf(LONGEST_MILLIS)) <= 0)
                .orElseThrow(() -> invalid("\"" + name + "\" must be " + DurationText.EXAMPLES
                        + ", or a number of seconds: whole milliseconds from 1ms to " + LONGEST_DAYS + "d, got \""
                        + text + "\""))
                .longValue();
    }

    /**
     * Decides the call. Empty if the key holds something other than a rate limit.
     *
     * @param storedOrNull the key's value
     * @param maxSkewMillis how far apart the clocks of two healthy nodes may be
     */
    public Optional<Decision> decide(Value storedOrNull, long nowMillis, long maxSkewMillis) {
        if (storedOrNull == null) {
            return Optional.of(decide(BigInteger.ZERO, nowMillis, nowMillis));
        }
        byte[] bytes = storedOrNull.bytes();
        Matcher stored =
                STORED.matcher(bytes.length > MAX_STORED_BYTES ? "" : new String(bytes, StandardCharsets.US_ASCII));
        if (!stored.matches()) {
            return Optional.empty();
        }
        long writtenMillis = Long.parseLong(stored.group(1));
        // If a slower clock cut the time back, a faster one would refill the difference, and so on with every round.
        // So time stands still for a clock that is merely behind.
        long atMillis = writtenMillis - nowMillis <= maxSkewMillis ? Math.max(nowMillis, writtenMillis) : nowMillis;
        BigInteger owed = inOwnTicks(new BigInteger(stored.group(2)), Long.parseLong(stored.group(3)))
                .subtract(times(atMillis - writtenMillis, rate));
        return Optional.of(decide(owed.max(BigInteger.ZERO), atMillis, nowMillis));
    }

    /** Converts the ticks of a call with another rate. The bucket keeps its time until it is full. */
    private BigInteger inOwnTicks(BigInteger ticks, long theirRate) {
        return theirRate == rate ? ticks : divideRoundingUp(ticks.multiply(BigInteger.valueOf(rate)), theirRate);
    }

    /** Decides for a bucket that will be full {@code owed} ticks after {@code atMillis}. */
    private Decision decide(BigInteger owed, long atMillis, long nowMillis) {
        BigInteger refill = times(burst, perMillis);
        // A fast clock or a slower limit has left more than an empty bucket. That is cut back even by a refused call,
        // because its caller would otherwise wait in vain. A peek waits for nothing, and may name another limit.
        BigInteger before = owed.min(refill);
        BigInteger wanted = before.add(times(cost, perMillis));
        BigInteger lacking = wanted.subtract(refill);
        boolean isAdmitted = lacking.signum() <= 0;
        BigInteger after = isAdmitted ? wanted : before;
        return new Decision(
                refill.subtract(after).divide(BigInteger.valueOf(perMillis)).longValueExact(),
                isAdmitted ? 0 : atMillis - nowMillis + millis(lacking),
                cost == 0 || after.equals(owed) ? null : stored(atMillis, after),
                atMillis + Math.max(MIN_TTL_MILLIS, millis(after)));
    }

    /**
     * How long until the bucket is full, as far as a response shows. After a refusal's wait it holds exactly the cost. Otherwise it may
     * hold part of a token beyond those that remain, and is then full that much earlier.
     */
    public long resetAfterMillis(long remaining, long waitMillis) {
        return waitMillis + millis(times(burst - (waitMillis == 0 ? remaining : cost), perMillis));
    }

    private Value stored(long atMillis, BigInteger owed) {
        String json = "{\"rateLimit\":{\"atMs\":" + atMillis + ",\"fullInMs\":\"" + owed + "/" + rate + "\"}}";
        return new Value(json.getBytes(StandardCharsets.US_ASCII), null, true);
    }

    private long millis(BigInteger ticks) {
        return divideRoundingUp(ticks, rate).longValueExact();
    }

    private static BigInteger divideRoundingUp(BigInteger dividend, long divisor) {
        return dividend.add(BigInteger.valueOf(divisor - 1)).divide(BigInteger.valueOf(divisor));
    }

    private static BigInteger times(long one, long other) {
        return BigInteger.valueOf(one).multiply(BigInteger.valueOf(other));
    }

    /** The failure of a call that was not admitted. */
    public KvorumException refusal(long remaining, long waitMillis) {
        return new KvorumException(
                FailureCode.PRECONDITION_FAILED,
                "The rate limit is exceeded: the call costs " + cost + ", with " + remaining
                        + " remaining. Nothing was consumed; try again in " + waitMillis + " ms",
                new TreeMap<>(Map.of(
                        REMAINING,
                        remaining,
                        RETRY_AFTER_MS,
                        waitMillis,
                        Addition.RETRY_AFTER,
                        (waitMillis + 999) / 1_000)));
    }

    /** The failure of a call whose key holds something else. */
    public static KvorumException notARateLimit() {
        return new KvorumException(
                FailureCode.NOT_A_RATE_LIMIT,
                "The key holds a value that is not a rate limit, so nothing was changed. Use another key, or delete"
                        + " this one to start with a full bucket");
    }

    private static KvorumException invalid(String detail) {
        return new KvorumException(FailureCode.INVALID_REQUEST, detail);
    }
}
