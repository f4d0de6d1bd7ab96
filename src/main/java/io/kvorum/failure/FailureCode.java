package io.kvorum.failure;

import java.util.Locale;
import java.util.Optional;

/**
 * The ways in which a request can fail. Each has a stable {@code code} in problem+json responses, an HTTP status, a
 * command-line exit status, and an outcome, and states whether a retry can help.
 *
 * <p>Codes are part of the API: new ones may be added, but none is ever renamed.
 */
public enum FailureCode {
    INVALID_REQUEST(400, Exit.ERROR, Outcome.NOT_APPLIED, "The request is malformed"),
    INVALID_KEY(400, Exit.ERROR, Outcome.NOT_APPLIED, "The key is not valid"),
    INVALID_CONTEXT(400, Exit.ERROR, Outcome.NOT_APPLIED, "The context token is not valid"),
    INVALID_QUORUM(400, Exit.ERROR, Outcome.NOT_APPLIED, "The requested quorum is invalid"),
    BAD_CHECKSUM(400, Exit.ERROR, Outcome.NOT_APPLIED, "The record's checksum does not match its content"),
    CLOCK_SKEW(400, Exit.ERROR, Outcome.NOT_APPLIED, "The timestamp is too far in the future"),
    TLS_REQUIRED(400, Exit.ERROR, Outcome.NOT_APPLIED, "The request requires TLS"),
    UNAUTHENTICATED(401, Exit.ERROR, Outcome.NOT_APPLIED, "Authentication is required"),
    FORBIDDEN(403, Exit.ERROR, Outcome.NOT_APPLIED, "Permission denied"),
    FOREIGN_HOST(403, Exit.ERROR, Outcome.NOT_APPLIED, "The node does not serve this host name"),
    FOREIGN_CLUSTER(403, Exit.ERROR, Outcome.NOT_APPLIED, "The request is for another cluster"),
    FOREIGN_ORIGIN(403, Exit.ERROR, Outcome.NOT_APPLIED, "The request's origin is not allowed"),
    NOT_FOUND(404, Exit.NOT_FOUND, Outcome.NOT_APPLIED, "The key was not found"),
    NO_SUCH_ROUTE(404, Exit.ERROR, Outcome.NOT_APPLIED, "No such API endpoint"),
    UNKNOWN_MEMBER(404, Exit.NOT_FOUND, Outcome.NOT_APPLIED, "No member has this id"),
    METHOD_NOT_ALLOWED(405, Exit.ERROR, Outcome.NOT_APPLIED, "The path does not support this method"),
    NOT_ACCEPTABLE(406, Exit.ERROR, Outcome.NOT_APPLIED, "No available format matches the Accept header"),
    REQUEST_TIMEOUT(408, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "The request body arrived too slowly"),
    MEMBER_CONFLICT(409, Exit.CONFLICT, Outcome.NOT_APPLIED, "The change conflicts with the current membership"),
    TOO_MANY_SIBLINGS(409, Exit.CONFLICT, Outcome.NOT_APPLIED, "The key has too many conflicting versions"),
    LEVEL_NOT_REACHED(409, Exit.CONFLICT, Outcome.NOT_APPLIED, "Not all members support this feature"),
    NEEDS_LWW(409, Exit.CONFLICT, Outcome.NOT_APPLIED, "The request requires last-write-wins conflict resolution"),
    KEY_RESERVED(409, Exit.CONFLICT, Outcome.NOT_APPLIED, "The key is reserved for conditional writes"),
    NOT_A_NUMBER(409, Exit.CONFLICT, Outcome.NOT_APPLIED, "The key's value is not an integer"),
    OVERFLOW(409, Exit.CONFLICT, Outcome.NOT_APPLIED, "The result would overflow a 64-bit integer"),
    NOT_A_RATE_LIMIT(409, Exit.CONFLICT, Outcome.NOT_APPLIED, "The key's value is not a rate limit"),
    LENGTH_REQUIRED(411, Exit.ERROR, Outcome.NOT_APPLIED, "The request body must have a known length"),
    PRECONDITION_FAILED(412, Exit.CONFLICT, Outcome.NOT_APPLIED, "The request's precondition was not met"),
    TOO_LARGE(413, Exit.ERROR, Outcome.NOT_APPLIED, "The request body is too large"),
    PREFIX_TOO_LARGE(413, Exit.ERROR, Outcome.NOT_APPLIED, "Too many keys match the watched prefix"),
    URI_TOO_LONG(414, Exit.ERROR, Outcome.NOT_APPLIED, "The request line is too long"),
    UNSUPPORTED_MEDIA_TYPE(415, Exit.ERROR, Outcome.NOT_APPLIED, "The content type is not supported"),
    ID_REUSED(422, Exit.ERROR, Outcome.NOT_APPLIED, "The write id was already used for a different write"),
    TOO_MANY_FAILED_LOGINS(429, Exit.ERROR, Outcome.NOT_APPLIED, "Too many failed logins from this address"),
    HEADERS_TOO_LARGE(431, Exit.ERROR, Outcome.NOT_APPLIED, "The request headers are too large"),
    INTERNAL(500, Exit.ERROR, Outcome.UNKNOWN, "The server failed to handle the request"),
    NOT_IMPLEMENTED(501, Exit.ERROR, Outcome.NOT_APPLIED, "The request uses an unsupported feature"),
    WRITE_QUORUM_UNAVAILABLE(
            503, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "Too few replicas are available for the write"),
    READ_QUORUM_UNAVAILABLE(503, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "Too few replicas responded to the read"),
    VOTERS_UNAVAILABLE(503, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "Too few Paxos voters are available"),
    OVERLOADED(503, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "The node is overloaded"),
    TOO_MANY_FOLLOWERS(503, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "The node has too many watches and long polls"),
    NOT_READY(503, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "The node is starting or stopping"),
    WRONG_NODE(503, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "The request reached the wrong node"),
    DEADLINE_EXPIRED(503, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "The request timed out before processing began"),
    ID_TOO_OLD(503, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "The write is too old to apply safely"),
    UNAVAILABLE(503, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "No node could be reached"),
    OUTCOME_UNKNOWN(504, Exit.UNAVAILABLE, Outcome.UNKNOWN, "The write may or may not have been applied"),
    DISK_FULL(507, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "Not enough disk space for the write"),
    MEMORY_FULL(507, Exit.UNAVAILABLE, Outcome.NOT_APPLIED, "Not enough memory for the write"),
    QUOTA_EXCEEDED(507, Exit.ERROR, Outcome.NOT_APPLIED, "The write would exceed a quota");

    private final int status;
    private final int exitStatus;
    private final Outcome outcome;
    private final String title;

    FailureCode(int status, int exitStatus, Outcome outcome, String title) {
        this.status = status;
        this.exitStatus = exitStatus;
        this.outcome = outcome;
        this.title = title;
    }

    /** Returns the stable code, for example {@code outcome_unknown}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the HTTP status, from 400 to 599. */
    public int status() {
        return status;
    }

    /** Returns the exit status of the command line, one of {@link Exit}. */
    public int exitStatus() {
        return exitStatus;
    }

    /** Returns a short summary that is the same for every occurrence of this failure (the RFC 9457 {@code title}). */
    public String title() {
        return title;
    }

    /** Returns whether a write that failed this way may have been applied. */
    public Outcome outcome() {
        return outcome;
    }

    /** Returns whether the same request may succeed later. An exceeded quota is policy, so it is not retryable. */
    public boolean retryable() {
        return status == 503 || (status == 507 && this != QUOTA_EXCEEDED) || this == REQUEST_TIMEOUT;
    }

    /** Returns the failure with the given code, or empty if it is unknown, as a code from a newer server may be. */
    public static Optional<FailureCode> fromCode(String code) {
        for (FailureCode candidate : values()) {
            if (candidate.code().equals(code)) {
                return Optional.of(candidate);
            }
        }
        return Optional.empty();
    }

    /** Exit statuses of the command line. */
    public static final class Exit {
        public static final int OK = 0;
        public static final int ERROR = 1;
        public static final int USAGE = 2;
        public static final int NOT_FOUND = 3;
        public static final int CONFLICT = 4;
        public static final int UNAVAILABLE = 5;

        private Exit() {}
    }
}
