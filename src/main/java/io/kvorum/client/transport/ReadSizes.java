package io.kvorum.client.transport;

import io.kvorum.client.GetResult;
import io.kvorum.client.SiblingView;
import io.kvorum.request.DetachedForm;

/**
 * A prediction, based on recent reads, of whether the next read will return a large value. Such a read should be sent
 * alone, because it then gets the {@link DetachedForm}, which saves more than a batch does. A few large values among
 * small ones do not change the prediction. Results are recorded on one context, and any thread may read the prediction.
 */
final class ReadSizes {
    /** From about this size on, a value in JSON costs more than a request of its own. */
    static final int LARGE_BYTES = 32 * 1024;

    private static final int HIGHEST_SCORE = 8;

    /** Rises with each large value that was read, and falls with each other read. */
    private volatile int score;

    boolean areLarge() {
        return score >= HIGHEST_SCORE / 2;
    }

    /** Records the result of a call. */
    void saw(Object result) {
        if (result instanceof GetResult read) {
            int before = score;
            int after = isLarge(read) ? Math.min(HIGHEST_SCORE, before + 1) : Math.max(0, before - 1);
            if (after != before) {
                score = after;
            }
        }
    }

    private static boolean isLarge(GetResult read) {
        SiblingView only = read.siblings().size() == 1 ? read.siblings().get(0) : null;
        return only != null && !only.tombstone() && only.value().bytes().length >= LARGE_BYTES;
    }
}
