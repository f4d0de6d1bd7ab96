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
 *
 * <h2>Internal routes</h2>
 *
 * <ul>
 *   <li>{@code POST /internal/replicate}, about several keys. Stores JSON or NDJSON records, with one result per line
 *       after the fsync.
 *   <li>{@code POST /internal/fetch}, about several keys. Each line is a JSON string or {@code {"key":…,"digest":…}},
 *       in that field order, with 32 hex digits. Returns the record, {@code null}, {@code {"same":true}}, or
 *       {@code {"ok":false,…}} to retry.
 *   <li>{@code GET /internal/fetch/:key}, about one key. The local record, for operators.
 *   <li>{@code GET /internal/digests}, about the node. A 64-bit digest per section; 204 while computing.
 *   <li>{@code POST /internal/digests}, about the node. The same for the parts of the sections in {@code {"keys"}};
 *       from level 7.
 *   <li>{@code POST /internal/bucket-digests}, about the node. Begins or continues a scan for the digests of parts of
 *       sections; 404 if unsupported.
 *   <li>{@code POST /internal/transfer-digests}, about the node. The same for a transfer, also while the node is
 *       receiving those ranges; from level 7.
 *   <li>{@code POST /internal/purgeable}, about several keys. A boolean per {@code {"key":…,"digest":…,"millis":…}}
 *       tombstone; 204 if unknown.
 *   <li>{@code POST /internal/purge}, about several keys. The same, removing them.
 *   <li>{@code POST /internal/purge-reserved}, about several keys. {@code {"floor":…,"remove":…}}, then
 *       {@code {"key":…}} lines. Raises the floor and returns booleans; 204 if unable.
 *   <li>{@code GET /internal/horizon}, about the node. How far it has purged, whether it has lost data, which sources
 *       it awaits, and the members' cleanup reports; 204 while unconfirmed, 404 if unsupported.
 *   <li>{@code POST /internal/received}, about the node. What a receiving node has of {@code {"key"}} so far, or 204;
 *       for a node on old files.
 *   <li>{@code POST /internal/keys}, about several keys. Lists by {@code {"prefix","after","maxKeys","maxBytes"}},
 *       optionally {@code directory} and {@code delimiter}. Returns keys with {@code dots}, progress in {@code upTo},
 *       and {@code ranges} and {@code among} while receiving.
 *   <li>{@code POST /internal/packed-keys}, about several keys. The same with a binary response, for backups. Level 7.
 *   <li>{@code POST /internal/coordinate}, about one key. A forwarded write.
 *   <li>{@code POST /internal/read}, about one key. A linearizable read of {@code {"key"}}.
 *   <li>{@code POST /internal/repair}, about one key. Blocking repair of {@code {"key"}} for a departed sender; 204, or
 *       404 if unsupported.
 *   <li>{@code POST /internal/borrow-turn}, about the node. From 0.4.0 and 0.5.0 only: holds back the rounds of
 *       {@code {"key"}}; 204 when it does.
 *   <li>{@code POST /internal/uses-turn}, about the node. From 0.4.0 and 0.5.0 only: always {@code false}.
 *   <li>{@code POST /internal/vote}, about several keys. Paxos read, prepare and accept messages.
 *   <li>{@code POST /internal/transfer}, about the node. A page of key ranges, named in {@code keys} once a layout is
 *       elected; or an offer.
 *   <li>{@code GET /internal/topology}, about the node. The member list.
 *   <li>{@code POST /internal/topology}, about the node. Merges and returns the member list.
 *   <li>{@code GET /internal/ping}, about the node. {@code {"clockMillis":…}}, or 204 for older callers.
 *   <li>{@code GET /internal/status}, about the node. Its entry in {@code /cluster/status}.
 *   <li>{@code POST /internal/hints}, about the node. Hint timestamps for {@code {"key"}}; 404 if unsupported.
 *   <li>{@code POST /internal/voters}, about the node. Exchanges voter lists, missing keys and move readiness. This and
 *       the next two return 204 if unable.
 *   <li>{@code POST /internal/elect}, about the node. An election's prepare or accept message, answered after the
 *       fsync.
 *   <li>{@code POST /internal/reserved}, about the node. A page of reserved keys.
 *   <li>{@code POST /internal/subscribe}, about several keys. Starts or renews watches; returns the journal's name and
 *       position.
 *   <li>{@code POST /internal/poll}, about several keys. Waits for changes after a position.
 *   <li>{@code POST /internal/sweep}, about several keys. A page of live keys and fingerprints.
 *   <li>{@code POST /internal/replay}, about several keys. Keys changed or expired since a follower's id.
 * </ul>
 *
 * <p>{@code protocol/InternalHeaders} documents the headers of each call. A node refuses a sender with a different
 * {@code cluster.vnodes} or, until a move sets it, N, and one whose level could not read the response. A new node that
 * meets founders with a shorter peer list waits, and then joins.
 */
package io.kvorum.protocol;
