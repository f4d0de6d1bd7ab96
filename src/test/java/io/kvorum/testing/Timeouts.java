package io.kvorum.testing;

import java.util.function.LongFunction;
import java.util.function.Predicate;

/** For tests of a real timeout that must not expire before the call has reached a certain point. */
public final class Timeouts {
    private static final long FIRST_MILLIS = 200;
    private static final long MAX_MILLIS = 20_000;

    private Timeouts() {}

    /** Repeats the call with a doubled timeout, in milliseconds, until it has had enough time. Returns that attempt's result. */
    public static <T> T doubleUntil(LongFunction<T> call, Predicate<T> hadEnoughTime) {
        T result = null;
        for (long millis = FIRST_MILLIS; millis <= MAX_MILLIS; millis *= 2) {
            result = call.apply(millis);
            if (hadEnoughTime.test(result)) {
                return result;
            }
        }
        throw new AssertionError("No timeout was long enough. The last attempt ended with " + result);
    }
}
