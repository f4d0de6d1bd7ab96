/**
 * The {@code Store} interface and its in-memory implementation. {@code MemoryStore} packs records into slabs, finds
 * them through a hash table of slab locations, and keeps a sorted key index for listings. Nothing in this package
 * touches files.
 *
 * <p>Everything runs on the store's thread, unless its documentation says otherwise.
 *
 * <ul>
 *   <li><b>Compaction.</b> Same-size updates overwrite in place, and others leave gaps. Once gaps reach a quarter of
 *       memory, or a sixteenth with off-heap storage, such writes also evacuate records from the most fragmented slab.
 *   <li><b>Off-heap storage.</b> When the heap's share is full, the oldest slabs move to direct buffers
 *       ({@code OffHeapSlabs}). A larger heap would be simpler, but no single percentage suits both 512 MiB and 1 GiB
 *       containers.
 * </ul>
 *
 * <h2>Memory limits</h2>
 *
 * <p>The limit for records allows for fragmentation: a third of the records' size, or a fifteenth with off-heap
 * storage. At least 20 MiB of heap is kept for other uses.
 *
 * <p>Request bodies, large reads and hints share the heap with the records. Their limits shrink once records and
 * pending writes exceed a seventh of the heap. After records have spilled off-heap, those limits stay at their minimum
 * until a restart.
 *
 * <p>The key index stores no record positions, so only inserts and deletes change it.
 */
package io.kvorum.storage.table;
