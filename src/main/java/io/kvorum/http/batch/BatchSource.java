package io.kvorum.http.batch;

import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.BatchItem;

/** Where the items of a batch come from. */
interface BatchSource {
    /** The next item; null when there is none at present. */
    BatchItem next();

    /** Whether there will be no further item. */
    boolean isOver();

    /** Why there are no more although the client meant to send some; null when it has sent all. */
    default KvorumException failure() {
        return null;
    }
}
