package io.kvorum.gateway.auth;

import io.kvorum.access.Strikes;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.netty.util.NetUtil;
import java.util.HexFormat;

/**
 * A throttle that delays the responses to failed logins from one source address. Valid requests are never delayed, even
 * from the same address, which may be a proxy for many clients. Callable from any thread.
 */
public final class FailedLogins {
    /** The number of failures without a delay, so that a person who mistypes notices nothing. */
    private static final int FREE = 10;

    private static final int MAX = 30;
    private static final long FORGIVEN_MILLIS = 5_000;
    private static final long STEP_MILLIS = 50;
    private static final int IPV6_NETWORK_BYTES = 8;

    private final Strikes strikes;

    FailedLogins(Clock clock) {
        strikes = new Strikes(clock, MAX, FORGIVEN_MILLIS);
    }

    /** The refusal to send for a failed login, and how long to delay it. */
    public record Penalty(KvorumException refusal, long delayMillis) {}

    /** Counts a failed login from this IP address. */
    public Penalty add(String address, KvorumException refusal) {
        int count = strikes.add(source(address));
        return new Penalty(
                count < MAX ? refusal : tooMany(". Latest failure: " + refusal.getMessage()),
                Math.max(0, count - FREE) * STEP_MILLIS);
    }

    /** {@code rest} continues the first sentence, and begins with its punctuation. */
    static KvorumException tooMany(String rest) {
        return new KvorumException(
                FailureCode.TOO_MANY_FAILED_LOGINS, "Too many failed logins from this address" + rest);
    }

    /**
     * The source under which an address is counted. IPv6 addresses count by network, because one machine can choose
     * from a whole network.
     */
    static String source(String address) {
        byte[] bytes = address.indexOf(':') < 0 ? null : NetUtil.createByteArrayFromIpAddressString(address);
        return bytes == null ? address : HexFormat.of().formatHex(bytes, 0, IPV6_NETWORK_BYTES);
    }
}
