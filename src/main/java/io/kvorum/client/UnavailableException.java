package io.kvorum.client;

import io.kvorum.client.protocol.Failure;

/**
 * Indicates that the cluster cannot serve the request at the moment. Nothing was applied, so it is safe to retry later.
 * Any valid read that fails does so with this exception.
 */
public final class UnavailableException extends KvClientException {
    private static final long serialVersionUID = 1L;

    UnavailableException(Failure failure) {
        super(failure);
    }

    @Override
    public boolean retryable() {
        return true;
    }
}
