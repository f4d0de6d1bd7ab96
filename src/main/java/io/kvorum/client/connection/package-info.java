/**
 * How the client reaches an endpoint: its addresses, TLS and the bearer token. Begin at {@code Connector}.
 *
 * <p>Internal: not part of the client's API.
 */
package io.kvorum.client.connection;
