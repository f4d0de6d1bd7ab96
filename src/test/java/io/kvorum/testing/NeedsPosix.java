package io.kvorum.testing;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Skips a test on Windows, which has no shell, signals or file modes, and where {@link Process#destroy} kills at once. */
@Retention(RetentionPolicy.RUNTIME)
@DisabledOnOs(
        value = OS.WINDOWS,
        disabledReason = "The test needs POSIX: a shell, signals, symbolic links or file modes")
public @interface NeedsPosix {}
