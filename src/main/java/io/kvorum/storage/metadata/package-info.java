/**
 * The small files beside the log, such as the node's identity and the markers of a clean shutdown or of damage.
 * {@code Durable} replaces a file atomically, so that a crash leaves either the old content or the new.
 */
package io.kvorum.storage.metadata;
