package io.kvorum.storage.engine;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.FatalCause;
import java.util.function.Consumer;

/**
 * Whether the engine still accepts changes. It stops doing so when it is closed or has failed. Used on the store's
 * thread.
 */
final class EngineState {
    private boolean stopping;
    private Throwable fatal;

    boolean isOpen() {
        return !stopping && fatal == null;
    }

    void requireOpen() {
        if (!isOpen()) {
            throw notOpen();
        }
    }

    /** Runs the action if the engine is open, and otherwise passes NOT_READY to {@code rejected}. */
    void ifOpen(Runnable action, Consumer<Throwable> rejected) {
        if (isOpen()) {
            action.run();
        } else {
            rejected.accept(notOpen());
        }
    }

    void stop() {
        stopping = true;
    }

    void fail(Throwable cause) {
        fatal = cause;
    }

    /** The failure after which the disk cannot be trusted, or null if there was none. */
    Throwable fatal() {
        return fatal;
    }

    private KvorumException notOpen() {
        return new KvorumException(
                FailureCode.NOT_READY,
                fatal != null ? FatalCause.describe(fatal) + ", and the node is stopping" : "The node is stopping");
    }
}
