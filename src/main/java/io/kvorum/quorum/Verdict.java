package io.kvorum.quorum;

/** Whether a request has reached its quorum. */
public enum Verdict {
    /** Too few replicas have responded so far, but enough still can. */
    PENDING,
    /** Enough replicas have responded. This verdict is final. */
    REACHED,
    /** So many replicas have failed that the rest cannot form a quorum. */
    IMPOSSIBLE
}
