package io.kvorum.testing;

import java.util.function.LongFunction;
import java.util.function.Predicate;

/** Helps to test a real timeout that must not expire before the call has reached a certain point, however slow the machine is. */
public final class Timeouts {
    private static final long FIRST_MILLIS = 200;
    private static final long MAX_MILLIS = 20_000;

    private Timeouts() {}

    /** Retries the call, doubling its timeout in milliseconds, until an attempt had enough time. Returns that attempt's result. */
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
