/**
 * What nodes say to each other over HTTP. {@link io.kvorum.protocol.PeerCalls} is the table of all questions. Each format is
 * written and read by one class, so that one who changes it sees both ends:
 *
 * <ul>
 *   <li>{@link io.kvorum.protocol.ReplicateCodec}: {@code /internal/replicate}, records to keep
 *   <li>{@link io.kvorum.protocol.FetchCodec}: {@code /internal/fetch}, what the other has of some keys
 *   <li>{@link io.kvorum.protocol.DigestsCodec}: {@code /internal/digests}, what tells its records from those of another
 *   <li>{@code BucketDigestsCodec}: {@code /internal/bucket-digests}, the same for parts of sections
 *   <li>{@link io.kvorum.protocol.PurgeCodec}: {@code /internal/purge}, old tombstones to remove
 *   <li>{@link io.kvorum.protocol.ForwardCodec}: {@code /internal/coordinate}, a write for a replica to coordinate
 *   <li>{@link io.kvorum.protocol.TransferCodec}: {@code /internal/transfer}, key ranges that change hands
 *   <li>{@link io.kvorum.protocol.StatusCodec}: {@code /internal/status}, how the other is
 *   <li>{@code PurgeStatusCodec}: {@code /internal/horizon}, how far a node has purged
 *   <li>{@code HintsCodec}: {@code /internal/hints}, which hints it keeps of a key
 *   <li>{@link io.kvorum.protocol.InternalHeaders}: what goes with every call
 * </ul>
 *
 * <p>{@code peer} sends the requests and {@code http} answers them. Records and topologies have one encoding everywhere, in
 * {@code version} and {@code cluster}.
 *
 * <p>Package rule: turns values into bytes and back; calls nobody. Stateless, so callable from any thread.
 */
package io.kvorum.protocol;
