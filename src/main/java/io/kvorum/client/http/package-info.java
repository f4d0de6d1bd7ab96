/**
 * A call in its HTTP form, and whether it may be sent again. Nothing here sends it. Begin at {@code HttpCall} and {@code Payload}.
 *
 * <p>Internal: not part of the client's API.
 */
package io.kvorum.client.http;
