package io.kvorum.replication;

import io.kvorum.version.Record;

/**
 * The port to hinted handoff, which keeps the records that a replica missed, as far as its capacity allows. Used on the
 * coordinator's event loop.
 */
public interface Hints {
    /** Adds a hint that the node lacks the record. */
    void add(String node, Record record);
}
