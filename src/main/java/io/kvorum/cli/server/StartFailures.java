package io.kvorum.cli.server;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.DiskFullException;
import io.kvorum.storage.StorageException;
import io.netty.channel.unix.Errors.NativeIoException;
import java.net.BindException;
import java.net.UnknownHostException;
import java.util.Set;

/** Distinguishes transient startup failures from those that need an operator, so that a service manager retries only the former. */
final class StartFailures {
    // Linux's EADDRINUSE and EADDRNOTAVAIL, negated as the native transports report them. See errno(3).
    private static final Set<Integer> ADDRESS_NOT_FREE_YET = Set.of(-98, -99);

    /** The exit status that -XX:+ExitOnOutOfMemoryError produces. */
    private static final int OUT_OF_MEMORY = 3;

    private StartFailures() {}

    /** The exit status of a process whose node did not start, or failed while it ran. */
    static int exitStatus(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return OUT_OF_MEMORY;
            }
            if (mayPass(cause)) {
                return Exit.UNAVAILABLE;
            }
        }
        return Exit.ERROR;
    }

    private static boolean mayPass(Throwable cause) {
        if (cause instanceof KvorumException known) {
            // These failures come from other members, which the next start contacts again.
            return known.code().retryable() || known.code() == FailureCode.OUTCOME_UNKNOWN;
        }
        if (cause instanceof StorageException refusal) {
            return refusal.kind() == StorageException.Kind.LOCKED;
        }
        if (cause instanceof NativeIoException refusal) {
            return ADDRESS_NOT_FREE_YET.contains(refusal.expectedErr());
        }
        return cause instanceof BindException
                || cause instanceof UnknownHostException
                || cause instanceof DiskFullException;
    }
}
