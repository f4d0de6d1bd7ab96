package io.kvorum.client;

import io.kvorum.client.protocol.Failure;

/** Indicates that the request conflicts with the current state (409 or 412). Nothing was applied. */
public sealed class ConflictException extends KvClientException permits ConditionFailedException {
    private static final long serialVersionUID = 1L;

    ConflictException(Failure failure) {
        super(failure);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
