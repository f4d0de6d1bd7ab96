package io.kvorum.failure;

import java.util.regex.Pattern;

/** Describes socket errors in the same words on every transport. */
public final class SocketErrors {
    /** What Netty's native transports put before the system's own description. */
    private static final Pattern SYSTEM_CALL =
            Pattern.compile("^[\\w :]{1,40}\\(\\.\\.\\) failed(?: with error\\(-?[0-9]+\\))?: ");

    private SocketErrors() {}

    /** Returns a description such as "Connection refused", without the system call and error number. */
    public static String describe(Throwable failure) {
        String message = failure.getMessage();
        return message == null
                ? failure.getClass().getSimpleName()
                : SYSTEM_CALL.matcher(message).replaceFirst("");
    }
}
