/**
 * The HTTP protocol between nodes. {@link io.kvorum.protocol.PeerCalls} is the table of all calls. Each format is
 * encoded and decoded by one class, so that a change to it shows both ends:
 *
 * <ul>
 *   <li>{@link io.kvorum.protocol.ReplicateCodec}: {@code /internal/replicate}, records for a replica to store
 *   <li>{@link io.kvorum.protocol.FetchCodec}: {@code /internal/fetch}, a replica's records of some keys
 *   <li>{@link io.kvorum.protocol.DigestsCodec}: {@code /internal/digests}, the digests of the ring's sections, for
 *       anti-entropy
 *   <li>{@code BucketDigestsCodec}: {@code /internal/bucket-digests} and {@code /internal/transfer-digests}, the digests of parts of sections
 *   <li>{@link io.kvorum.protocol.PurgeCodec}: {@code /internal/purge}, old tombstones to remove
 *   <li>{@link io.kvorum.protocol.ForwardCodec}: {@code /internal/coordinate}, a write for a replica to coordinate
 *   <li>{@link io.kvorum.protocol.TransferCodec}: {@code /internal/transfer}, key ranges for a new replica
 *   <li>{@link io.kvorum.protocol.StatusCodec}: {@code /internal/status}, a node's status
 *   <li>{@code PurgeStatusCodec}: {@code /internal/horizon}, how far a node has purged
 *   <li>{@code HintsCodec}: {@code /internal/hints}, the hints that a node keeps for a key
 *   <li>{@link io.kvorum.protocol.InternalHeaders}: the headers of every call
 * </ul>
 *
 * <p>The {@code peer} package sends the requests, and {@code http} serves them. Records and topologies have the same
 * encoding everywhere, which is defined in {@code version} and {@code cluster}.
 *
 * <p>Package rule: turns values into bytes and back; makes no calls. Stateless, so callable from any thread.
 */
package io.kvorum.protocol;
