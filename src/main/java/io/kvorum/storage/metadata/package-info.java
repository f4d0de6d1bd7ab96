/**
 * The small files beside the log, such as the node's identity and the marks of a clean shutdown or of damage. {@code Durable} replaces
 * a file so that a crash leaves the old content or the new.
 */
package io.kvorum.storage.metadata;
