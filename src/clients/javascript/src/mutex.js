import { ChainedProgress } from './deadline.js';
import { Deferred } from './time.js';

/**
 * A place in a key's queue. Its owner must leave, whether or not its turn has come.
 * @typedef {object} Turn
 * @property {Promise<void>} ready resolves when all earlier turns have left
 * @property {() => void} leave
 * @property {() => boolean} hasLeft
 * @property {ChainedProgress} progress that of the whole queue
 */

/** A fair mutex for each key, within one client. */
export class KeyedMutex {
  /** @type {Map<string, { waiters: Set<Deferred>, progress: ChainedProgress }>} */
  #queues = new Map();

  /**
   * @param {string} key
   * @returns {Turn}
   */
  join(key) {
    const queue = this.#queues.get(key) ?? { waiters: new Set(), progress: new ChainedProgress() };
    this.#queues.set(key, queue);
    const waiter = new Deferred();
    queue.waiters.add(waiter);
    if (queue.waiters.size === 1) waiter.resolve();
    return {
      progress: queue.progress,
      ready: waiter.promise,
      hasLeft: () => !queue.waiters.has(waiter),
      leave: () => {
        if (!queue.waiters.delete(waiter)) return;
        const [next] = queue.waiters;
        if (next) next.resolve();
        else this.#queues.delete(key);
      },
    };
  }
}
