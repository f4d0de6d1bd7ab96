/**
 * The Vert.x client. {@link io.kvorum.client.KvClient} reads and writes keys, over HTTP or over the event bus of the
 * same Vert.x instance. {@link io.kvorum.client.RawClient} calls the other routes. Results are immutable records. The
 * exception type tells whether a request was definitely not applied ({@link io.kvorum.client.UnavailableException},
 * {@link io.kvorum.client.RejectedException}, {@link io.kvorum.client.ConflictException}) or may have been
 * ({@link io.kvorum.client.UnknownOutcomeException}).
 *
 * <p>In the manual, see {@code develop/vertx.md} for usage, {@code reference/event-bus.md} for the messages, and
 * {@code internals/client.md} for the design. The subpackages are internal, and may change in any release.
 *
 * <p>Package rule: uses Vert.x and the types shared with the server, but nothing that runs a node.
 */
package io.kvorum.client;
