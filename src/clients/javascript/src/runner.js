// Runs the function of once() under its lease, and stores the result.
//
// A runner that was paused can finish beside the one that took over. The first to finish replaces
// whichever entry is pending, and nobody replaces a result. So all callers get the same one.

import { checkDuration } from './arguments.js';
import { decodeResult, encodeDone } from './envelope.js';
import { isTransient, ResultNotStoredError, UnavailableError } from './errors.js';
import { Lease } from './lease.js';
import { putEncoded } from './operations.js';
import { backoff, now, sleep, withAnySignal } from './time.js';

const DAY = 86_400_000;
/** A node would refuse a longer one, but only after the function has run. */
const MAX_TTL_DAYS = 36_500;
const STORE_BACKOFF = { initial: 10, max: 500 };
const MIN_STORE_TIMEOUT = 2000;

export class Runner {
  #dispatcher;
  #ttl;
  /** Whether a write of a done entry was attempted. The lease's ETag may then be outdated. */
  #hasAttempted = false;

  /**
   * @param {import('./dispatcher.js').Dispatcher} dispatcher
   * @param {string} key
   * @param {import('./once.js').OnceOptions} options with the fingerprint hashed
   */
  constructor(dispatcher, key, options) {
    this.#dispatcher = dispatcher;
    this.#ttl = checkDuration('ttl', options.ttl ?? DAY);
    if (this.#ttl > MAX_TTL_DAYS * DAY)
      throw new RangeError(`ttl must be at most ${MAX_TTL_DAYS} days, got ${this.#ttl} ms`);
    this.key = key;
    this.fingerprint = options.fingerprint;
    const fields = { once: 'pending', fingerprint: this.fingerprint };
    const label = `idempotency key ${JSON.stringify(key)}`;
    // The function runs on after a lapse, so others should still be kept out if they can be.
    this.lease = new Lease(dispatcher, { key, label, fields, mayLapse: true }, options);
  }

  /**
   * Returns the stored result. The lease must have been acquired.
   * @param {() => unknown} work
   */
  async run(work) {
    const renewals = new AbortController();
    void withAnySignal([renewals.signal, this.#dispatcher.cluster.signal], (signal) =>
      this.lease.keepRenewing(signal),
    );
    let result;
    try {
      result = await work();
    } catch (error) {
      renewals.abort();
      await this.lease.release();
      throw error;
    }
    return this.#finish(result).finally(() => renewals.abort());
  }

  /** @param {unknown} result */
  async #finish(result) {
    const deadline = now() + this.lease.ttl;
    try {
      return await this.#store(result ?? null, deadline);
    } catch (/** @type {any} */ cause) {
      // An entry without a result keeps retries from running the function again. Writing it throws
      // as it will for them, unless a result turns out to be stored after all.
      return this.#store(undefined, deadline).catch(() => {
        const message =
          `The function for ${JSON.stringify(this.key)} has run, but its result could not be ` +
          `stored. Take it from this error's "result". ${cause?.message}`;
        throw Object.assign(new ResultNotStoredError(message, {}, { cause }), { result });
      });
    }
  }

  /**
   * @param {unknown} result
   * @param {number} deadline
   */
  async #store(result, deadline) {
    const json = encodeDone({ id: this.lease.id, fingerprint: this.fingerprint }, result);
    const { signal } = this.#dispatcher.cluster;
    for (let attempt = 0; ; attempt++) {
      // One attempt begins after the deadline, because the process may have been paused until then.
      const isLast = now() >= deadline;
      try {
        return await this.#replacePending(json);
      } catch (error) {
        if (!isTransient(error) || isLast) throw error;
      }
      await sleep(backoff(attempt, STORE_BACKOFF), { signal });
    }
  }

  /** @param {string} json */
  async #replacePending(json) {
    // The client's own timeout may be too short for a large result, or endless.
    const options = { timeout: Math.max(MIN_STORE_TIMEOUT, this.lease.duration / 4) };
    let ifMatch = this.lease.etag;
    if (this.#hasAttempted) {
      const found = await this.lease.read(options);
      const stored = decodeResult(found, this.fingerprint);
      if (stored !== undefined) return stored;
      ifMatch = found?.etag;
    }
    this.#hasAttempted = true;
    const condition = ifMatch ? { ifMatch } : { ifAbsent: true };
    const write = putEncoded(this.key, { json }, { ...condition, ttl: this.#ttl });
    const { entry } = await this.#dispatcher.execute(write, options);
    if (!entry) throw new UnavailableError('The pending entry has just expired');
    return decodeResult(entry, this.fingerprint);
  }
}
