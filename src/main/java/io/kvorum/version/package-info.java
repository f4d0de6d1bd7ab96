/**
 * Data versioning: how the versions of a key are identified, ordered and reconciled.
 *
 * <ul>
 *   <li>An <em>actor</em> is the name under which a node numbers its writes. An actor and a number form a
 *       {@link io.kvorum.version.Dot}, which identifies one write.
 *   <li>A <em>context</em> is a {@link io.kvorum.version.VectorClock} of the writes that a replica or a client has
 *       seen.
 *   <li>A {@link io.kvorum.version.Sibling} is a write that no other known write has replaced.
 *   <li>{@link io.kvorum.version.Versioned} holds the siblings and the context of one key. Start reading there:
 *       replication, repair and log replay all rely on its merge.
 *   <li>A {@link io.kvorum.version.Record} is a key with that state. {@link io.kvorum.version.RecordCodec} encodes a
 *       record as one line of JSON, which is the same in the log, on the wire and in snapshots.
 * </ul>
 *
 * <p>A <em>round</em> is one run of Paxos for a key, and its ballot is a {@link io.kvorum.version.HybridTimestamp}. A
 * <em>plain</em> write has no condition, and needs no round unless its key is reserved by a Paxos promise.
 *
 * <p>Sources: Preguiça et al., "Dotted Version Vectors" (2012); Kulkarni et al., "Logical Physical Clocks" (2014).
 *
 * <p>Package rule: pure; imports {@code failure} and {@code json} only, and Jackson's streaming API for the codec.
 */
package io.kvorum.version;
