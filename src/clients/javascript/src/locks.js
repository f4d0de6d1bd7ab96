import { checkDuration, checkType } from './arguments.js';
import { isTransient, LockHeldError } from './errors.js';
import { Lease } from './lease.js';
import { FencedLock } from './lock.js';
import { KeyedMutex } from './mutex.js';
import { backoff, now, sleep, wait, withAnySignal } from './time.js';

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
export const POLL_BACKOFF = { initial: 10, max: 250 };
const MAX_BUSY_TIME = 3000;
/** Longer than a waiter of any client takes to poll. */
const FAIRNESS_PAUSE = 600;

/** How one client's callers wait for locks. */
export class Locks {
  #dispatcher;
  /** Only the first caller polls, because many conditional writes of one key defeat each other. */
  #waiters = new KeyedMutex();
  /**
   * The locks that were just released, and since when this client has kept each of them busy.
   * @type {Map<string, { busySince: number }>}
   */
  #justReleased = new Map();

  /** @param {import('./dispatcher.js').Dispatcher} dispatcher */
  constructor(dispatcher) {
    this.#dispatcher = dispatcher;
  }

  /**
   * @param {string} name
   * @param {LockOptions} options
   */
  acquire(name, options) {
    const dispatcher = this.#dispatcher;
    // With atLeast, a caller that waited would run the job a second time.
    const maxWait = options.maxWait ?? (options.atLeast ? 0 : DEFAULT_MAX_WAIT);
    const deadline = now() + checkDuration('maxWait', maxWait, { min: 0 });
    checkType("A lock's name", name, 'string');
    const subject = { key: keyOf(name), label: `lock ${JSON.stringify(name)}` };
    const lease = new Lease(dispatcher, subject, options);
    return withAnySignal([options.signal, dispatcher.closing], (signal) =>
      dispatcher.track(() => this.#poll(name, lease, { deadline, signal })),
    );
  }

  /**
   * @param {string} name
   * @param {Lease} lease
   * @param {{ deadline: number, signal: AbortSignal }} limits
   */
  async #poll(name, lease, { deadline, signal }) {
    const turn = this.#waiters.join(name);
    let attempt = Promise.resolve();
    try {
      await wait(turn.ready, deadline - now(), { signal });
      let busySince = this.#justReleased.get(name)?.busySince;
      for (let polls = 0; ; polls++) {
        attempt = this.#dispatcher.admit(() => tryAcquire(name, lease, signal));
        await wait(attempt, Infinity, { signal });
        try {
          await attempt;
          return this.#hold(name, lease, turn, busySince ?? now());
        } catch (error) {
          if (!isTransient(error) || now() >= deadline) throw error;
        }
        busySince = undefined;
        await sleep(Math.min(backoff(polls, POLL_BACKOFF), deadline - now()), { signal });
      }
    } catch (error) {
      // The last attempt may still succeed, and everybody would wait for a lock that nobody uses.
      void this.#dispatcher.track(async () => {
        await Promise.allSettled([attempt]);
        await lease.release();
        turn.leave();
      });
      throw error;
    }
  }

  /**
   * @param {string} name
   * @param {Lease} lease
   * @param {import('./mutex.js').Turn} turn
   * @param {number} busySince
   */
  #hold(name, lease, turn, busySince) {
    return new FencedLock(this.#dispatcher, name, lease, {
      onLost: turn.leave,
      onReleased: () => this.#handOver(name, turn, busySince),
    });
  }

  /**
   * Other processes would never find the lock free if this client's next caller always got it at
   * once.
   * @param {string} name
   * @param {import('./mutex.js').Turn} turn
   * @param {number} busySince
   */
  #handOver(name, turn, busySince) {
    const { cluster } = this.#dispatcher;
    if (now() - busySince >= MAX_BUSY_TIME) {
      cluster.schedule(FAIRNESS_PAUSE, turn.leave);
      return;
    }
    const release = { busySince };
    this.#justReleased.set(name, release);
    cluster.schedule(FAIRNESS_PAUSE, () => {
      if (this.#justReleased.get(name) === release) this.#justReleased.delete(name);
    });
    turn.leave();
  }
}

/** @param {string} name */
const keyOf = (name) => `lock:${name}`;

/**
 * Makes one attempt, and throws LockHeldError if the lock is not free.
 * @param {string} name
 * @param {Lease} lease
 * @param {AbortSignal} signal
 */
async function tryAcquire(name, lease, signal) {
  const found = await lease.read({ signal });
  if (found && !lease.owns(found)) throw heldError(name, found.value);
  signal.throwIfAborted();
  if (!(await lease.acquire(found)))
    throw new LockHeldError(`The lock "${name}" was just acquired by another client`);
}

/**
 * @param {string} name
 * @param {any} value
 */
function heldError(name, value) {
  const state = value?.holder
    ? `is held by ${value.holder}`
    : `is blocked by another kind of value in "${keyOf(name)}"`;
  const suffix = value?.released ? ', for its minimum hold time' : '';
  return new LockHeldError(`The lock "${name}" ${state}${suffix}`);
}
