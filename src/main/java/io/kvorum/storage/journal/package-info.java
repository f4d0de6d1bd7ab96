/**
 * The journal behind watches: which watched keys have changed on this node, and in which order. Start at
 * {@code Journal}. Nothing here is written to disk. {@code replication/watch} explains the protocol.
 */
package io.kvorum.storage.journal;
