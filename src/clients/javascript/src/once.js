import { backoffAfter } from './acquisition.js';
import { checkDuration } from './arguments.js';
import { Entry } from './entry.js';
import { decodeResult } from './envelope.js';
import { InProgressError, isDeniedLogin, isTransient, wasShed } from './errors.js';
import { sha256Hex } from './hash.js';
import { parse } from './json.js';
import { Operation } from './operations.js';
import { blindTimeout, mayWriteFirst } from './plan.js';
import { Runner } from './runner.js';
import { backoff, Deferred, now, wait, withAnySignal } from './time.js';
import { UnstoredResults } from './unstored.js';

/**
 * @typedef {object} OnceOptions
 * @property {number} [ttl] how long the result is kept; by default a day
 * @property {number} [lease] how long a runner keeps the key without a renewal; by default 20,000
 * @property {number} [margin] how much longer others must wait after that; by default 10,000
 * @property {number} [maxWait] how long to wait for another runner or an outage; by default 10,000
 *   more than lease and margin
 * @property {string} [fingerprint] describes the request; another one is refused for this key
 * @property {string} [holder] the name that others see
 * @property {AbortSignal} [signal] ends the wait, but has no effect once the function runs
 */

export const ONCE_OPTIONS = [
  'ttl',
  'lease',
  'margin',
  'maxWait',
  'fingerprint',
  'holder',
  'signal',
];

/** By default, a caller waits this much longer than the entry of a dead runner lives. */
const TAKEOVER_TIME = 10_000;
/** Keeps a client that waits for thousands of keys below a thousand polls a second. */
const POLL_DELAY_PER_KEY = 2;

/**
 * @typedef {object} Limits
 * @property {number} deadline
 * @property {AbortSignal} signal
 */

/** How one client's callers of once() wait for a result, or for their turn to run. */
export class Once {
  #dispatcher;
  /**
   * Each key's next read, which its callers share. It leaves the map before it is sent, so that
   * nobody gets a value from before their call.
   * @type {Map<string, { due: Deferred, response: Promise<{ text?: string }> }>}
   */
  #polls = new Map();
  /**
   * Each key's one attempt to acquire its lease. Many conditional writes would defeat each other.
   * @type {Map<string, Promise<boolean>>}
   */
  #acquisitions = new Map();
  /**
   * Each key's latest runner, until it has stopped storing its result.
   * @type {Map<string, Runner>}
   */
  #runners = new Map();
  /**
   * How many callers of each key are waiting.
   * @type {Map<string, number>}
   */
  #waiting = new Map();
  #unstored;

  /** @param {import('./dispatcher.js').Dispatcher} dispatcher */
  constructor(dispatcher) {
    this.#dispatcher = dispatcher;
    this.#unstored = new UnstoredResults(dispatcher.cluster.signal);
  }

  /**
   * @param {string} key
   * @param {() => unknown} work
   * @param {OnceOptions} options
   */
  async call(key, work, options) {
    const dispatcher = this.#dispatcher;
    const fingerprint =
      options.fingerprint == null
        ? undefined
        : await sha256Hex('A fingerprint', options.fingerprint);
    const runner = new Runner(dispatcher, key, { ...options, fingerprint });
    const maxWait = options.maxWait ?? runner.lease.ttl + TAKEOVER_TIME;
    const deadline = now() + checkDuration('maxWait', maxWait, { min: 0 });
    return dispatcher.track(async () => {
      const stored = await withAnySignal([options.signal, dispatcher.closing], (signal) =>
        this.#awaitResultOrLease(runner, { deadline, signal }),
      );
      if (stored !== undefined) return stored;
      try {
        return await dispatcher.withGracePeriod(this.#run(runner, work), runner.lease.ttl);
      } finally {
        this.#polls.get(key)?.due.resolve();
      }
    });
  }

  /**
   * @param {Runner} runner
   * @param {() => unknown} work
   */
  #run(runner, work) {
    const { key } = runner;
    this.#runners.set(key, runner);
    void runner.ended.then(() => this.#runners.get(key) === runner && this.#runners.delete(key));
    return runner.run(work, this.#unstored);
  }

  /**
   * Returns the stored result, or undefined once the runner has the lease.
   * @param {Runner} runner
   * @param {Limits} limits
   */
  async #awaitResultOrLease(runner, limits) {
    const { key, lease } = runner;
    // Of a burst only the first writes, because conditional writes of one key defeat each other.
    const isAlone = !this.#waiting.has(key) && !this.#runners.has(key);
    this.#waiting.set(key, (this.#waiting.get(key) ?? 0) + 1);
    try {
      if (isAlone && mayWriteFirst(lease.terms, limits.deadline - now())) {
        if (await this.#writeFirst(runner, limits)) return undefined;
      }
      return await this.#poll(runner, limits);
    } catch (error) {
      void this.#dispatcher.track(() => this.#withdraw(runner, error));
      throw error;
    } finally {
      const others = Number(this.#waiting.get(key)) - 1;
      if (others > 0) this.#waiting.set(key, others);
      else this.#waiting.delete(key);
    }
  }

  /**
   * Returns whether the runner got the lease. Otherwise a read tells why not.
   * @param {Runner} runner
   * @param {Limits} limits
   */
  async #writeFirst({ key, lease }, { deadline, signal }) {
    signal.throwIfAborted();
    const write = () =>
      lease.acquire({ timeout: blindTimeout(deadline - now()) }).catch((error) => {
        if (isDeniedLogin(error) || wasShed(error)) throw error;
        return false;
      });
    try {
      return await this.#acquire(key, write, signal);
    } catch (error) {
      // If the write was shed, nothing has begun, and to wait would keep the overload alive.
      if (signal.aborted || !isTransient(error) || wasShed(error)) throw error;
      return false;
    }
  }

  /**
   * @param {Runner} runner
   * @param {Limits} limits
   */
  async #poll(runner, { deadline, signal }) {
    for (let polls = 0, delay = 0; ; polls++) {
      try {
        return await this.#attempt(runner, { delay, signal });
      } catch (error) {
        if (signal.aborted || !isTransient(error) || now() >= deadline) throw error;
        const limits = backoffAfter(error);
        const max = Math.max(limits.max, POLL_DELAY_PER_KEY * this.#polls.size);
        delay = Math.min(backoff(polls, { ...limits, max }), deadline - now());
      }
    }
  }

  /**
   * @param {Runner} runner
   * @param {{ delay: number, signal: AbortSignal }} limits
   */
  async #attempt(runner, { delay, signal }) {
    const { key, lease, fingerprint } = runner;
    let found = await this.#read(key, { delay, signal });
    // If the key has expired in an outage, this client's runner is about to write it again.
    if (found ? lease.owns(found) : !this.#runners.get(key)?.isLapsed()) {
      const ifMatch = found?.etag;
      if (await this.#acquire(key, () => lease.acquire({ ifMatch }), signal)) return undefined;
      found = await this.#read(key, { delay: 0, signal });
    }
    const stored = decodeResult(found, fingerprint);
    if (stored !== undefined) return stored;
    throw new InProgressError(
      `The function for ${JSON.stringify(key)} is being run by ` +
        `${found?.value.holder ?? 'another caller'}. Try again later, or increase maxWait`,
    );
  }

  /**
   * Returns whether the write was made, and got the lease.
   * @param {string} key
   * @param {() => Promise<boolean>} write
   * @param {AbortSignal} signal
   */
  async #acquire(key, write, signal) {
    const rival = this.#acquisitions.get(key);
    const acquisition =
      rival ?? this.#dispatcher.admit(write).finally(() => this.#acquisitions.delete(key));
    this.#acquisitions.set(key, acquisition);
    await wait(acquisition, Infinity, { signal });
    return (await acquisition) && !rival;
  }

  /**
   * The last attempt may still succeed, and everybody would wait for a function that nobody runs.
   * @param {Runner} runner
   * @param {unknown} error
   */
  async #withdraw({ key, lease }, error) {
    await Promise.allSettled([this.#acquisitions.get(key)]);
    await lease.abandon(error);
  }

  /**
   * Reads the key after the delay, or sooner if another caller does.
   * @param {string} key
   * @param {{ delay: number, signal: AbortSignal }} limits
   */
  async #read(key, { delay, signal }) {
    signal.throwIfAborted();
    const { due, response } = this.#polls.get(key) ?? this.#planPoll(key);
    try {
      if (delay > 0) await wait(due.promise, delay, { signal });
    } finally {
      due.resolve();
    }
    await wait(response, Infinity, { signal });
    const { text } = await response;
    // Callers must not share a mutable result.
    return text ? new Entry(parse(text)) : undefined;
  }

  /** @param {string} key */
  #planPoll(key) {
    const dispatcher = this.#dispatcher;
    const due = new Deferred();
    const response = due.promise.then(() => {
      this.#polls.delete(key);
      return dispatcher.admit(() =>
        dispatcher.execute(Operation.get(key, { linearizable: true }), {}),
      );
    });
    // All its callers may have been aborted.
    response.catch(() => {});
    const poll = { due, response };
    this.#polls.set(key, poll);
    return poll;
  }
}
