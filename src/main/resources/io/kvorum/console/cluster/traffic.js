// Rates and latencies of the whole cluster, from the differences between two of its statuses.

/** @typedef {import('../node/types.js').Member} Member */
/** @typedef {import('../node/types.js').RequestCounts} RequestCounts */
/** @typedef {{at: number, nodes: Pick<Member, 'id' | 'requests'>[]}} Sample */

/**
 * The requests of these kinds that the members served between two samples. A member that restarted or was silent in between is left out,
 * because its counters cannot be compared.
 * @param {Sample} before
 * @param {Sample} after
 * @param {string[]} kinds
 * @returns {RequestCounts}
 */
function served(before, after, kinds) {
  const sum = { count: 0, failed: 0 };
  /** @type {Map<number, number>} */
  const buckets = new Map();
  const counters = after.nodes.flatMap((node) => {
    const earlier = before.nodes.find(({ id }) => id === node.id);
    return kinds.map((kind) => ({ now: node.requests?.[kind], then: earlier?.requests?.[kind] }));
  });
  for (const { now, then } of counters) {
    if (!now || !then || now.count < then.count) continue;
    sum.count += now.count - then.count;
    sum.failed += Math.max(0, now.failed - then.failed);
    for (const { le, count } of now.buckets) {
      buckets.set(le, (buckets.get(le) ?? 0) + count - (then.buckets.find((bucket) => bucket.le === le)?.count ?? 0));
    }
  }
  return { ...sum, buckets: [...buckets].map(([le, count]) => ({ le, count })) };
}

/**
 * Estimates a quantile in milliseconds, by interpolating in its bucket. It is null without requests, and at most the highest bound.
 * @param {RequestCounts} requests
 * @param {number} quantile
 */
function latency({ count, buckets }, quantile) {
  if (count === 0) return null;
  const rank = count * quantile;
  let below = { le: 0, count: 0 };
  for (const bucket of buckets) {
    if (bucket.count >= rank) return 1000 * (below.le + (bucket.le - below.le) * (rank - below.count) / (bucket.count - below.count));
    below = bucket;
  }
  return 1000 * below.le;
}

/**
 * @param {Sample} before
 * @param {Sample} after
 */
export function traffic(before, after) {
  const read = served(before, after, ['read', 'batchRead']);
  const write = served(before, after, ['write', 'batchWrite']);
  const batch = served(before, after, ['batch']);
  const seconds = (after.at - before.at) / 1000;
  return {
    time: after.at / 1000,
    reads: read.count / seconds,
    writes: write.count / seconds,
    batches: batch.count / seconds,
    failed: (read.failed + write.failed + batch.failed) / seconds,
    readMedian: latency(read, 0.5),
    readP99: latency(read, 0.99),
    writeMedian: latency(write, 0.5),
    writeP99: latency(write, 0.99),
  };
}

/** @typedef {ReturnType<typeof traffic>} Traffic */
