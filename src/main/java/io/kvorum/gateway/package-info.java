/**
 * The single entry point for client requests, whether they arrive over HTTP or as JSON over the event bus
 * ({@link io.kvorum.gateway.KvBusRoutes}). A request takes these steps in order, so that an unauthenticated caller uses
 * neither an admission slot nor memory:
 *
 * <ol>
 *   <li>{@link io.kvorum.gateway.auth.Authenticator} identifies the caller. The event bus is trusted.
 *   <li>{@link io.kvorum.gateway.Admission} counts the request, or refuses it. The event bus has no limit.
 *   <li>The route reads the body.
 *   <li>{@link io.kvorum.gateway.Gateway} checks the caller's rights to the keys, and calls the coordinator.
 * </ol>
 *
 * <p>A watch or long poll then gives up its admission slot, and counts against {@link io.kvorum.gateway.FollowerLimit}
 * instead. {@link io.kvorum.gateway.WatchGateway} checks the caller's rights again before each delivery of events.
 *
 * <p>Package rule: knows no HTTP types, and is the only package that checks rights to keys.
 */
package io.kvorum.gateway;
