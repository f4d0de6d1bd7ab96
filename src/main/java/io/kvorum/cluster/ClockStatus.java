package io.kvorum.cluster;

import java.math.BigDecimal;
import java.util.Locale;

/**
 * A node's report of how its clock compares with those of the other members.
 *
 * @param state a {@link ClockState} in lower case; later versions may add others
 * @param offsetMillis how far the clock is ahead, or negative if it is behind; see {@link ClockComparison.Result}
 * @param detail what is wrong and what to do about it; null if nothing is wrong
 */
public record ClockStatus(String state, Long offsetMillis, String detail) {
    /** Puts the outcome of a comparison into words. */
    static ClockStatus of(ClockComparison.Result now, long maxSkewMillis) {
        return new ClockStatus(
                now.state().name().toLowerCase(Locale.ROOT), now.offsetMillis(), describe(now, maxSkewMillis));
    }

    private static String describe(ClockComparison.Result now, long maxSkewMillis) {
        String by = seconds(Math.abs(now.offsetMillis()));
        String differs = "The node's clock is " + by + (now.offsetMillis() > 0 ? " ahead of " : " behind ");
        String limit = ", but clock.maxSkewMs allows only " + seconds(maxSkewMillis) + ". ";
        String refuses = "Meanwhile, the node rejects TTL writes and other time-dependent requests.";
        return switch (now.state()) {
            case OK, UNCONFIRMED -> null;
            case WRONG ->
                differs + "most members' clocks" + limit
                        + "Synchronize the clock (check NTP). Until then, the node uses the other members' time"
                        + " instead of its own and does not purge deleted or expired keys.";
            case DISPUTED ->
                differs + "other members' clocks" + limit + "Synchronize the clocks (check NTP). " + refuses;
            case JUMPED ->
                "The clock jumped " + by + (now.offsetMillis() > 0 ? " forward" : " backward")
                        + ", and too few members have confirmed the new time. "
                        + "Correct the clock (check NTP), or restart the node if the new time is right. " + refuses;
        };
    }

    private static String seconds(long millis) {
        long rounded = millis < 60_000 ? millis : Math.round(millis / 1e3) * 1_000;
        return BigDecimal.valueOf(rounded, 3).stripTrailingZeros().toPlainString() + " s";
    }
}
