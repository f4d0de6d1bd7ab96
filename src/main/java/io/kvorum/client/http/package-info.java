/**
 * The HTTP form of a call, and the rules for whether it may be sent again. Nothing in this package sends it. Begin at
 * {@code HttpCall} and {@code Payload}.
 *
 * <p>Internal: not part of the client's API.
 */
package io.kvorum.client.http;
