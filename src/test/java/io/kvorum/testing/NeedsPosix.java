package io.kvorum.testing;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Skips a test on Windows, which has no shell, signals or file modes, forbids many characters in file names, and where
 * {@link Process#destroy} kills at once.
 */
@Retention(RetentionPolicy.RUNTIME)
@DisabledOnOs(
        value = OS.WINDOWS,
        disabledReason = "The test needs POSIX: a shell, signals, symbolic links, file modes or its file names")
public @interface NeedsPosix {}
