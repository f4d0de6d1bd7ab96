/**
 * Connection handling: limits, timeouts and request bodies. Start at {@code Connections}. Nothing here knows about
 * routes.
 */
package io.kvorum.http.server;
