/** Internal: connects to an endpoint, with TLS and the bearer token. Start at {@code Connector}. */
package io.kvorum.client.connection;
