/**
 * The {@code Store} interface and its in-memory implementation. Start at {@code MemoryStore}. Nothing here touches
 * files, and everything runs on the store's thread unless documented otherwise.
 *
 * @see <a href="../../../../../../docs/internals/storage.md#records-in-memory">src/docs/internals/storage.md</a>
 */
package io.kvorum.storage.table;
