/**
 * The {@code Store} interface and its in-memory implementation. {@code MemoryStore} packs records into slabs, finds
 * them through a hash table of slab locations, and keeps a sorted key index for listings. Nothing in this package
 * touches files.
 *
 * <p>Everything runs on the store's thread, unless its documentation says otherwise.
 */
package io.kvorum.storage.table;
