// Runs the function of once() under its lease, and stores the result.
//
// A runner that was paused can finish beside the one that took over. The first to finish replaces
// whichever entry is pending, and nobody replaces a result. So all callers get the same one.

import { checkDuration } from './arguments.js';
import { decodeResult, encodeDone } from './envelope.js';
import {
  isTransient,
  RejectedError,
  reportsLostLock,
  ResultNotStoredError,
  UnavailableError,
} from './errors.js';
import { Lease } from './lease.js';
import { putEncoded } from './operations.js';
import { backoff, Deferred, now, sleep, withAnySignal } from './time.js';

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
  /** The JSON of the done entry. After a refusal, it has no result. */
  #done = '';
  /**
   * Why the result can never be stored.
   * @type {{ cause: unknown } | undefined}
   */
  #refusal;
  /** False once the key is lost, or the runner has ended. */
  #isRenewing = false;
  #renewals = new AbortController();
  #ended = new Deferred();
  /** Resolves when the runner sends no further write. */
  ended = this.#ended.promise;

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

  /** Whether the lease has run out, and the renewals still try to keep the key or get it back. */
  isLapsed() {
    return this.#isRenewing && this.lease.remaining() <= 0;
  }

  /**
   * Returns the stored result. The lease must have been acquired.
   * @param {() => unknown} work
   * @param {import('./unstored.js').UnstoredResults} unstored
   */
  async run(work, unstored) {
    void this.#keepRenewing();
    let result;
    try {
      result = await work();
    } catch (error) {
      if (reportsLostLock(error)) {
        // A lock reports its loss after the work under it has run, so that must not run again.
        this.#dropResult(error);
        await Promise.allSettled([this.#finish(undefined, unstored)]);
      } else {
        this.#end();
        await this.lease.release();
      }
      throw error;
    }
    this.#encode(result ?? null);
    return this.#finish(result, unstored);
  }

  /**
   * Writes the done entry, and returns the stored result.
   * @param {unknown} result
   * @param {import('./unstored.js').UnstoredResults} unstored
   */
  async #finish(result, unstored) {
    const returnedAt = now();
    let goesOn = false;
    try {
      return await this.#store(returnedAt + this.lease.ttl);
    } catch (error) {
      const deadline = returnedAt + this.#ttl;
      goesOn = isTransient(error) && now() < deadline && unstored.hasRoom;
      if (goesOn) unstored.add(() => this.#storeInBackground(deadline));
      throw this.#notStored(result, goesOn, error);
    } finally {
      if (goesOn) this.#renewals.abort();
      else this.#end();
    }
  }

  async #keepRenewing() {
    this.#isRenewing = true;
    const signals = [this.#renewals.signal, this.#dispatcher.cluster.signal];
    const lossReason = await withAnySignal(signals, (signal) => this.lease.keepRenewing(signal));
    if (lossReason) this.#isRenewing = false;
  }

  #end() {
    this.#isRenewing = false;
    this.#renewals.abort();
    this.#ended.resolve();
  }

  /** @param {unknown} result */
  #encode(result) {
    try {
      this.#done = encodeDone({ id: this.lease.id, fingerprint: this.fingerprint }, result);
    } catch (error) {
      this.#dropResult(error);
    }
  }

  /**
   * An entry without a result keeps retries from running the function again.
   * @param {unknown} cause
   */
  #dropResult(cause) {
    this.#refusal = { cause };
    this.#done = encodeDone({ id: this.lease.id, fingerprint: this.fingerprint });
  }

  /**
   * @param {unknown} result
   * @param {boolean} goesOn
   * @param {unknown} lastError
   */
  #notStored(result, goesOn, lastError) {
    const { cause } = this.#refusal ?? { cause: lastError };
    const state = goesOn && !this.#refusal ? 'has not been stored yet' : 'could not be stored';
    const message =
      `The function for ${JSON.stringify(this.key)} has run, but its result ${state}. ` +
      `Take it from this error's "result". ${Object(cause).message}`;
    return Object.assign(new ResultNotStoredError(message, {}, { cause }), { result });
  }

  /**
   * Makes one attempt, and returns whether it was the last. If not, it also renews the lease.
   * @param {number} deadline
   */
  async #storeInBackground(deadline) {
    const isLast = now() >= deadline;
    try {
      await this.#tryToStore({ isLast, ref: false });
    } catch (/** @type {any} */ error) {
      if (isTransient(error) && !isLast) {
        if (this.#isRenewing && (await this.lease.renewIfDue())) this.#isRenewing = false;
        return false;
      }
      const key = JSON.stringify(this.key);
      console.warn(`kvorum: the result for ${key} was not stored. ${error.message}`);
    }
    this.#end();
    return true;
  }

  /** @param {number} deadline */
  async #store(deadline) {
    const { signal } = this.#dispatcher.cluster;
    for (let attempt = 0; ; attempt++) {
      // One attempt begins after the deadline, because the process may have been paused until then.
      const isLast = now() >= deadline;
      try {
        return await this.#tryToStore({ isLast, ref: true });
      } catch (error) {
        if (!isTransient(error) || isLast) throw error;
      }
      await sleep(backoff(attempt, STORE_BACKOFF), { signal });
    }
  }

  /**
   * An entry without a result throws as it will for retries, unless a result is stored after all.
   * @param {{ isLast: boolean, ref: boolean }} attempt
   */
  async #tryToStore({ isLast, ref }) {
    try {
      return await this.#replacePending(this.#done, { ref });
    } catch (/** @type {any} */ error) {
      // A node whose memory has stayed full still takes an entry that is no larger.
      const lacksRoom = isLast && error?.code === 'memory_full';
      const isRefused = lacksRoom || error instanceof RejectedError;
      if (!isRefused || this.#refusal) throw error;
      this.#dropResult(error);
      return this.#replacePending(this.#done, { ref });
    }
  }

  /**
   * @param {string} json
   * @param {{ ref: boolean }} attempt
   */
  async #replacePending(json, { ref }) {
    // The client's own timeout may be too short for a large result, or endless.
    const timeout = Math.max(MIN_STORE_TIMEOUT, this.lease.duration / 4);
    const options = { timeout, ref, urgent: true };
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
