import { Acquisition, NotDetachedError } from './acquisition.js';
import { checkDuration, checkType } from './arguments.js';
import { LockHeldError } from './errors.js';
import { hashSecret, Lease } from './lease.js';
import { FencedLock } from './lock.js';
import { KeyedMutex } from './mutex.js';
import { now, wait, withAnySignal } from './time.js';

/**
 * @typedef {object} LockOptions
 * @property {number} [maxWait] how long to wait for the lock; by default 10,000, or 0 with atLeast
 * @property {number} [lease] how long the lock is held without a renewal; by default 20,000
 * @property {number} [margin] how much longer others must wait after that; by default 10,000
 * @property {number} [atLeast] how long others are kept out, even after a release
 * @property {string} [holder] the name that others see
 * @property {AbortSignal} [signal] ends the wait
 */

export const LOCK_OPTIONS = ['maxWait', 'lease', 'margin', 'atLeast', 'holder', 'signal'];

const DEFAULT_MAX_WAIT = 10_000;
/** Each needs a connection. A browser has six for all its tabs, and other hosts may limit fetch. */
const MAX_WAITING_INSERTS = { direct: 64, fetch: 2 };
const MAX_PLACES = 1024;
/** A caller that begins within this time after another has given up inherits its place. */
const PLACE_LIFETIME = 1000;

/** How one client's callers share their waits for locks. */
export class Locks {
  #dispatcher;
  /** Only the first caller asks, so a backlog takes one place in the queue. */
  #callers = new KeyedMutex();
  /**
   * The places that callers have left, oldest first. One who waits in short steps does not start over.
   * @type {Map<string, { since: number, leftAt: number }>}
   */
  #places = new Map();
  /** How many acquisitions are under way. */
  #waiting = 0;

  /** @param {import('./dispatcher.js').Dispatcher} dispatcher */
  constructor(dispatcher) {
    this.#dispatcher = dispatcher;
  }

  /**
   * @param {string} name
   * @param {string} secret
   * @param {LockOptions} options
   */
  async attach(name, secret, options) {
    try {
      const detachedId = await hashSecret(secret);
      const maxWait = options.maxWait ?? DEFAULT_MAX_WAIT;
      return await this.acquire(name, { ...options, maxWait }, { readFirst: true, detachedId });
    } catch (error) {
      if (error instanceof NotDetachedError || error instanceof LockHeldError) return undefined;
      throw error;
    }
  }

  /**
   * @param {string} name
   * @param {LockOptions} options
   * @param {{ readFirst?: boolean, detachedId?: string }} [approach]
   */
  acquire(name, options, { readFirst = false, detachedId } = {}) {
    const dispatcher = this.#dispatcher;
    // With atLeast, a caller that waited would run the job a second time.
    const maxWait = options.maxWait ?? (options.atLeast ? 0 : DEFAULT_MAX_WAIT);
    const deadline = now() + checkDuration('maxWait', maxWait, { min: 0 });
    checkType("A lock's name", name, 'string');
    const subject = { key: `lock:${name}`, label: `lock ${JSON.stringify(name)}` };
    const lease = new Lease(dispatcher, subject, options);
    return withAnySignal([options.signal, dispatcher.closing], (signal) =>
      dispatcher.track(() =>
        this.#acquireInTurn({ name, lease, deadline, signal, readFirst, detachedId }),
      ),
    );
  }

  /** @param {import('./acquisition.js').Waiter} waiter */
  async #acquireInTurn(waiter) {
    const { name, lease, deadline, signal } = waiter;
    const turn = this.#callers.join(name);
    const acquisition = new Acquisition(this.#dispatcher, waiter);
    try {
      if (waiter.detachedId) {
        // The other waiters wait for this very caller, so it passes them, here and at the node.
        await acquisition.run(now(), () => ({ connections: 'none', heldHere: false }));
      } else {
        // A caller whose time is up asks out of turn, because the lock may be free.
        const heldHere = !(await wait(turn.ready, deadline - now(), { signal }));
        await this.#run(acquisition, { name, heldHere });
      }
      signal.throwIfAborted();
      return new FencedLock(this.#dispatcher, name, lease, turn.leave);
    } catch (error) {
      // The last request may still succeed, and everybody would wait for a lock that nobody uses.
      void this.#dispatcher.track(async () => {
        await Promise.allSettled([acquisition.request]);
        await lease.abandon(error);
        turn.leave();
      });
      throw error;
    }
  }

  /**
   * @param {Acquisition} acquisition
   * @param {{ name: string, heldHere: boolean }} lock
   */
  async #run(acquisition, { name, heldHere }) {
    const place = this.#places.get(name);
    const since = place && now() < place.leftAt + PLACE_LIFETIME ? place.since : now();
    this.#waiting++;
    try {
      await acquisition.run(since, () => ({ connections: this.#connections(), heldHere }));
      this.#places.delete(name);
    } catch (error) {
      this.#keepPlace(name, since);
      throw error;
    } finally {
      this.#waiting--;
    }
  }

  /**
   * @param {string} name
   * @param {number} since
   */
  #keepPlace(name, since) {
    this.#places.delete(name);
    this.#places.set(name, { since, leftAt: now() });
    const [oldest] = this.#places.keys();
    if (this.#places.size > MAX_PLACES) this.#places.delete(oldest);
  }

  #connections() {
    const { usesFetch, queuedCalls } = this.#dispatcher.cluster;
    const max = usesFetch ? MAX_WAITING_INSERTS.fetch : MAX_WAITING_INSERTS.direct;
    if (queuedCalls.size >= max) return 'none';
    return usesFetch || this.#waiting > max ? 'scarce' : 'free';
  }
}
