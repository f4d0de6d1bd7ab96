package io.kvorum.cli.command;

import io.kvorum.version.DurationText;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** The value of an option that says how long something may take. */
public final class DurationOption {
    /** As for a ttl. Its nanoseconds fit a long. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private DurationOption() {}

    /**
     * Reads one, which may be zero.
     *
     * @param bare the unit of a number that names none
     * @throws ParameterException when the text is no duration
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
