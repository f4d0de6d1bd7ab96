/** The handlers that serve the event bus's storage messages from a storage engine. */
package io.kvorum.node.storage;
