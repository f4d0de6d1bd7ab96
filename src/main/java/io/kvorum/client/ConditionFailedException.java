package io.kvorum.client;

/** The key was not as the condition of a write asked (412), and nothing was applied. */
public final class ConditionFailedException extends ConflictException {
    private static final long serialVersionUID = 1L;

    private final String etag;
    private final String context;

    ConditionFailedException(Failure failure, String etag, String context) {
        super(failure);
        this.etag = etag;
        this.context = context;
    }

    /** The ETag of the value that stands, without quotes; null when the key has no value. */
    public String etag() {
        return etag;
    }

    /** The context that stands; null when nothing is remembered of the key. */
    public String context() {
        return context;
    }
}
