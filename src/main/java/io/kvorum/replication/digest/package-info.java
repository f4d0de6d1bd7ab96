/**
 * Finds the key ranges in which two replicas differ, by comparing digests. Begin at {@code Differences}.
 *
 * <p>The digests of the ring's sections are kept in memory, and maintained on every write. The first comparison after a
 * start, or after a change of the node's borders, computes them in one pass over the hashes.
 *
 * <p>Two nodes compare only the ranges that both replicate. Below level 7 they compare whole sections instead, so a
 * section that a token divides can differ although the replicas agree. The same can happen while two nodes have
 * different rings.
 *
 * <p>Sections that differ three times in a row are narrowed down ({@code DifferingBuckets}). Both nodes split them into
 * 16 to 256 buckets each and compare those digests, repeating until a bucket holds about one record. {@code Comparison}
 * then fetches the records of the differing buckets, throttled to a third of the time.
 *
 * <p>The search goes depth first, at most 262,144 buckets at a time, and its findings are repaired before it continues
 * ({@code Differences}). The cost therefore follows the number of missed writes, however large. After an interruption,
 * the repaired sections are equal and are skipped.
 *
 * <p>These lower levels of the hash tree, or Merkle tree, are computed on demand ({@code DigestScans}), so they cost
 * nothing per write or key:
 *
 * <ul>
 *   <li>A disk node reads only the hash rows of those ranges. A memory node has no ring order, and passes over all its
 *       keys, but no values, for each 262,144 buckets.
 *   <li>A write between the two nodes' scans can look like a difference, which costs a fetch.
 *   <li>Whole sections are compared with nodes before 0.4.0, and by a node with fewer than about 500 records.
 * </ul>
 */
package io.kvorum.replication.digest;
