/**
 * Read-modify-write of one key by compare-and-set, with a queue for each key. Begin at {@code Update}.
 *
 * <p>Internal: not part of the client's API.
 */
package io.kvorum.client.update;
