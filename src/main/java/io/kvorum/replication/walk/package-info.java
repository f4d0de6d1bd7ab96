/**
 * A scan over this node's records in the background, shared by anti-entropy, the purges and the check of old files. {@code RecordWalk}
 * yields the pages, and {@code PacedWalk} hands their records to a visitor at a pace that leaves most of the time to clients.
 */
package io.kvorum.replication.walk;
