/**
 * Data versioning: how the versions of a key are identified, ordered and reconciled. Start at {@code Versioned}, which
 * holds one key's siblings and context. Replication, repair and log replay all rely on its merge.
 *
 * <p>A {@code Record} is a key with that state. {@code RecordCodec} encodes it as one line of JSON, which is the same
 * in the log, on the wire and in snapshots.
 *
 * <p>Sources: Preguiça et al., "Dotted Version Vectors" (2012); Kulkarni et al., "Logical Physical Clocks" (2014).
 *
 * <p>Package rule: pure; imports {@code failure} and {@code json} only, and Jackson's streaming API for the codec.
 *
 * @see <a href="../../../../../docs/internals/replication.md#versions">Versions</a>
 */
package io.kvorum.version;
