package io.kvorum.client;

/** The request contradicts what is there (409, 412) and nothing was applied. */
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
