package io.kvorum.http.batch;

import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.BatchItem;

/** A source of the items of a batch. */
interface BatchSource {
    /** Returns the next item, or null if none is available at the moment. */
    BatchItem next();

    /** Whether there will be no further item. */
    boolean isOver();

    /** The failure that cut the items short; null if the client sent them all. */
    default KvorumException failure() {
        return null;
    }
}
