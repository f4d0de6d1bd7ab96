package io.kvorum.replication;

import io.kvorum.version.Record;

/** Receives each replica's response to a read, including responses that arrive after the read has completed. */
public interface ReplicaObserver {
    /** The observer of a monotonic read whose individual responses are not needed. */
    ReplicaObserver NONE = new ReplicaObserver() {
        @Override
        public void responded(String node, Record recordOrNull) {}

        @Override
        public void failed(String node) {}
    };

    /** Reports the replica's record, which is null if the replica does not know the key. */
    void responded(String node, Record recordOrNull);

    /** Reports that the replica will not respond to this read. */
    void failed(String node);
}
