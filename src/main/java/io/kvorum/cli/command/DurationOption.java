package io.kvorum.cli.command;

import io.kvorum.version.DurationText;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Parses options whose value is a duration. */
public final class DurationOption {
    /** The same limit as for a TTL. In nanoseconds, it still fits in a long. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private DurationOption() {}

    /**
     * Parses a duration, which may be zero.
     *
     * @param bare the unit of a bare number
     * @throws ParameterException if the text is not a valid duration
     */
    public static Duration read(CommandLine command, String option, String text, TimeUnit bare) {
        String got = ", got \"" + text + "\"";
        long millis = DurationText.millis(text, bare)
                .orElseThrow(() -> new ParameterException(
                        command,
                        option + " must be a number of " + bare.name().toLowerCase(Locale.ROOT) + " or "
                                + DurationText.EXAMPLES + got));
        if (millis > LONGEST.toMillis()) {
            throw new ParameterException(command, option + " must be at most " + LONGEST.toDays() + "d" + got);
        }
        return Duration.ofMillis(millis);
    }
}
