package io.kvorum.client;

/** The outcome of one request in a batch. Instances are immutable. */
public final class BatchOutcome {
    private final String key;
    private final Object result;
    private final KvClientException failure;

    private BatchOutcome(String key, Object result, KvClientException failure) {
        this.key = key;
        this.result = result;
        this.failure = failure;
    }

    static BatchOutcome of(String key, Object result) {
        return new BatchOutcome(key, result, null);
    }

    static BatchOutcome failed(String key, KvClientException failure) {
        return new BatchOutcome(key, null, failure);
    }

    public String key() {
        return key;
    }

    /** Returns whether the request succeeded. Reading a missing key counts as a success, and so does a rate limit's refusal. */
    public boolean succeeded() {
        return failure == null;
    }

    /** Returns the exception that the request would have failed with if sent alone, or null if it succeeded. */
    public KvClientException failure() {
        return failure;
    }

    /**
     * Returns the result of a {@link BatchRequest#get(String) get} or a {@link BatchRequest#take take}.
     *
     * @throws KvClientException if the request failed
     * @throws ClassCastException if the request was of a different kind
     */
    public GetResult got() {
        return result(GetResult.class);
    }

    /**
     * Returns the result of a {@link BatchRequest#put(String, String) put}.
     *
     * @throws KvClientException if the request failed
     * @throws ClassCastException if the request was of a different kind
     */
    public PutResult put() {
        return result(PutResult.class);
    }

    /**
     * Returns the result of a {@link BatchRequest#delete(String) delete}.
     *
     * @throws KvClientException if the request failed
     * @throws ClassCastException if the request was of a different kind
     */
    public DeleteResult deleted() {
        return result(DeleteResult.class);
    }

    /**
     * Returns the result of an {@link BatchRequest#add add}.
     *
     * @throws KvClientException if the request failed
     * @throws ClassCastException if the request was of a different kind
     */
    public AddResult added() {
        return result(AddResult.class);
    }

    /**
     * Returns the result of a {@link BatchRequest#rateLimit rate limit}.
     *
     * @throws KvClientException if the request failed
     * @throws ClassCastException if the request was of a different kind
     */
    public RateLimitResult decision() {
        return result(RateLimitResult.class);
    }

    <T> T result(Class<T> type) {
        if (failure != null) {
            throw failure;
        }
        return type.cast(result);
    }

    @Override
    public String toString() {
        return key + ": " + (failure == null ? result : failure);
    }
}
