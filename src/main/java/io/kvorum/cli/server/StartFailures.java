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

/**
 * Tells a start that may succeed later, as it is, from one that needs somebody: a service manager tries the first again and
 * leaves the second alone.
 */
final class StartFailures {
    // errno(3) of Linux, as the native transports hand it on: EADDRINUSE, EADDRNOTAVAIL.
    private static final Set<Integer> ADDRESS_NOT_FREE_YET = Set.of(-98, -99);

    /** The status of a JVM that ends by -XX:+ExitOnOutOfMemoryError. */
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
            // Of other members: who starts again asks them again.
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
