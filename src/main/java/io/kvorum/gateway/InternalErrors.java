package io.kvorum.gateway;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handling of unexpected exceptions: clients get a generic internal error, and the details go to the node's log.
 */
final class InternalErrors {
    private static final Logger LOG = LoggerFactory.getLogger(InternalErrors.class);

    private InternalErrors() {}

    /**
     * Returns the failure in a form that clients may see, and logs it if it was unexpected.
     *
     * @param what the operation that failed, as the subject of the log message
     */
    static KvorumException known(String what, Throwable failure) {
        if (failure instanceof KvorumException already) {
            return already;
        }
        LOG.error("{} failed unexpectedly", what, failure);
        return new KvorumException(FailureCode.INTERNAL, "Internal error; see the node's log");
    }
}
