package io.kvorum.config;

/** Selects the requests to log. */
public enum RequestLog {
    ALL,
    /** Requests that fail with status 500 or above. */
    ERRORS,
    NONE;

    /** Whether a request with this response status is selected. */
    public boolean covers(int status) {
        return this == ALL || (this == ERRORS && status >= 500);
    }
}
