/**
 * The one way in for clients' requests, whether they come over HTTP or, in JSON, over the event bus ({@link
 * io.kvorum.gateway.KvBusRoutes}). A request takes these steps, so that a stranger takes neither a place nor memory:
 *
 * <ol>
 *   <li>{@link io.kvorum.gateway.auth.Authenticator} finds out who the caller is. The event bus is trusted.
 *   <li>{@link io.kvorum.gateway.Admission} counts the request, or refuses it. The event bus has no limit.
 *   <li>The route reads the body.
 *   <li>{@link io.kvorum.gateway.Gateway} checks the caller's rights to the keys, and asks the coordinator.
 * </ol>
 *
 * <p>A watch or a read that waits then gives up its place, and counts against {@link io.kvorum.gateway.FollowerLimit} instead.
 * {@link io.kvorum.gateway.WatchGateway} checks its rights again before each piece.
 *
 * <p>Package rule: knows no HTTP types, and alone checks rights to keys.
 */
package io.kvorum.gateway;
