/** The handlers that serve the event bus's storage messages from a storage engine. Start at {@code StorageService}. */
package io.kvorum.node.storage;
