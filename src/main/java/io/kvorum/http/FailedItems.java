package io.kvorum.http;

import io.kvorum.failure.KvorumException;

/** The items of one batch that failed with a 5xx status, for the batch's line in the log. Used on one event loop. */
final class FailedItems {
    private long count;
    private KvorumException example;

    void note(int status, KvorumException problemOrNull) {
        if (status < AccessLog.SERVER_ERROR) {
            return;
        }
        count++;
        // A routine refusal, as by a quota, must not hide a failure that needs attention.
        if (example == null || AccessLog.isExpected(example)) {
            example = problemOrNull;
        }
    }

    long count() {
        return count;
    }

    /** The failure to show in the log; null if no item failed. */
    KvorumException example() {
        return example;
    }
}
