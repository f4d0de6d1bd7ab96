/**
 * Rebuilds a store from its snapshot and log at startup, and salvages a damaged directory. Start at {@code Recovery}.
 */
package io.kvorum.storage.recovery;
