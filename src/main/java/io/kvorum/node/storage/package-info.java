/** Answers the storage messages of the event bus from a storage engine. */
package io.kvorum.node.storage;
