import { now, wait } from './time.js';

export const DEFAULT_TIMEOUT = 5000;

/**
 * When a node last served a call of some queue.
 * @typedef {{ readonly servedAt: number }} Progress
 */

/** @type {{ endedAt: number } | undefined} */
let runningTick;

/** Nothing is sent until the application yields, and it can take a second to make a burst. */
function currentTick() {
  if (runningTick) return runningTick;
  const tick = { endedAt: -Infinity };
  runningTick = tick;
  void Promise.resolve().then(() => {
    tick.endedAt = now();
    runningTick = undefined;
  });
  return tick;
}

/** The progress of a queue whose head may itself wait in another queue. */
export class ChainedProgress {
  #servedAt = -Infinity;
  /** @type {Progress | undefined} */
  #head;

  /** @returns {number} */
  get servedAt() {
    return Math.max(this.#servedAt, this.#head?.servedAt ?? -Infinity);
  }

  recordServed() {
    this.#servedAt = now();
  }

  /** @param {Progress} head */
  setHead(head) {
    this.#servedAt = this.servedAt;
    this.#head = head;
  }
}

/**
 * When a call times out. A timeout that the application has set is strict. The default one restarts
 * whenever a call ahead in the queue is served, so that a burst cannot fail at a healthy node.
 * It also restarts after a host's first lookup.
 */
export class Deadline {
  #createdAt = now();
  #tick = currentTick();
  #transport;
  #servedAt = -Infinity;
  #queuedAt = 0;
  /** @type {Progress | undefined} */
  #queue;

  /**
   * @param {number | undefined} timeout
   * @param {import('./transport.js').Transport} [transport]
   */
  constructor(timeout, transport) {
    this.#transport = transport;
    this.timeout = timeout ?? DEFAULT_TIMEOUT;
    this.isStrict = timeout !== undefined;
  }

  /**
   * When a call was last served while this one waited behind it.
   * @returns {number}
   */
  get servedAt() {
    const servedAt = this.#queue?.servedAt ?? -Infinity;
    return servedAt > this.#queuedAt ? servedAt : this.#servedAt;
  }

  get startedAt() {
    if (this.isStrict) return this.#createdAt;
    const resolvedAt = this.#transport?.resolvedAt?.() ?? -Infinity;
    return Math.max(this.#createdAt, this.#tick.endedAt, this.servedAt, resolvedAt);
  }

  remaining() {
    return this.startedAt + this.timeout - now();
  }

  /** @param {Progress | undefined} queue the queue in which the call waits from now on */
  setQueue(queue) {
    this.#servedAt = this.servedAt;
    this.#queue = queue;
    this.#queuedAt = now();
  }

  /**
   * Returns whether the promise settled before the deadline.
   * @param {Promise<unknown>} promise
   * @param {{ signal?: AbortSignal }} [options]
   */
  async wait(promise, options) {
    while (true) {
      const { startedAt } = this;
      if (await wait(promise, this.remaining(), options)) return true;
      if (this.startedAt === startedAt) return false;
    }
  }
}
