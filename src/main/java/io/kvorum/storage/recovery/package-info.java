/**
 * Rebuilds a store from its snapshot and log at startup, and salvages a damaged directory. Start at {@code Recovery}.
 *
 * @see <a href="../../../../../../docs/internals/storage.md#recovery">src/docs/internals/storage.md</a>
 */
package io.kvorum.storage.recovery;
