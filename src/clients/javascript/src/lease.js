// A lock's key, in the format of the Java client and the command line.
//
// Every value that a contender writes has its random id, so a read tells whether a write of unknown
// outcome was applied. A lease counts from when its write was sent, because no node can have begun
// to count earlier. The key outlives the lease by a margin.

import { checkDuration, checkType } from './arguments.js';
import { randomHex } from './bytes.js';
import {
  ConditionFailedError,
  LockHeldError,
  UnavailableError,
  UnknownOutcomeError,
  wasApplied,
} from './errors.js';
import { Operation } from './operations.js';
import { LeapDetector, now } from './time.js';
import { packed } from './writes.js';

/** @import { Dispatcher, DispatchOptions } from './dispatcher.js' */

const MIN_LEASE = 1000;
const MAX_RENEWAL_TIMEOUT = 2000;
const MAX_RELEASE_ATTEMPTS = 3;

/** One contender's requests to acquire, renew and release a lock. */
export class Lease {
  fencingToken = 0n;
  /** Until when the key stays, even after a release. */
  keptUntil = 0;
  #dispatcher;
  #key;
  #id = randomHex() + randomHex();
  #holder;
  #ttl;
  /** @type {string | undefined} */
  #etag;
  #mayBeWritten = false;
  #expiry = 0;
  #leaps = new LeapDetector();
  /** Where now() stops in sleep, only a renewal can tell whether the key has expired meanwhile. */
  #mayHaveSlept = false;

  /**
   * @param {Dispatcher} dispatcher
   * @param {string} name
   * @param {import('./locks.js').LockOptions} options
   */
  constructor(dispatcher, name, options) {
    const { lease = 20_000, margin = 10_000, atLeast = 0, holder = describeProcess() } = options;
    checkType("A lock's name", name, 'string');
    this.name = name;
    this.duration = checkDuration('lease', lease, { min: MIN_LEASE });
    this.atLeast = checkDuration('atLeast', atLeast, { min: 0 });
    this.#ttl = lease + checkDuration('margin', margin, { min: 0 });
    this.#dispatcher = dispatcher;
    this.#key = `lock:${name}`;
    this.#holder = String(holder);
  }

  remaining() {
    return this.#expiry - now();
  }

  timeToRenewal() {
    if (this.#leaps.poll()) this.#mayHaveSlept = true;
    return this.#mayHaveSlept ? 0 : this.remaining() - (this.duration * 2) / 3;
  }

  /**
   * Makes one attempt. The signal does not abort the write, because a release needs its result.
   * @param {AbortSignal} signal
   */
  async acquire(signal) {
    const found = await this.#read({ signal });
    if (found && found.value?.id !== this.#id) throw this.#heldError(found.value);
    signal.throwIfAborted();
    // A write of unknown outcome that turns out to stand is made again, because a lease begins only
    // with an acknowledged write.
    const condition = found ? { ifMatch: found.etag } : { ifAbsent: true };
    const ttl = Math.max(this.#ttl, this.atLeast);
    this.#expiry = now() + this.duration;
    let written;
    try {
      written = await this.#execute(this.#put({ renewed: false }, { ...condition, ttl }), {});
    } catch (error) {
      if (error instanceof UnknownOutcomeError) this.#mayBeWritten = true;
      if (!(error instanceof ConditionFailedError)) throw error;
      throw new LockHeldError(`The lock "${this.name}" was just acquired by another client`);
    }
    this.#mayBeWritten = true;
    this.#etag = written?.etag;
    if (!written?.etag || !written.timestamp || this.remaining() <= 0) {
      throw new UnavailableError(
        `Acquiring the lock "${this.name}" took longer than its lease. Increase the lease`,
      );
    }
    this.fencingToken = packed(written.timestamp);
  }

  /**
   * Makes one attempt.
   * @param {AbortSignal} signal
   * @returns {Promise<string | undefined>} why the lock is lost, if it is
   */
  async renew(signal) {
    const expiry = now() + this.duration;
    // Every write covers atLeast, because the holder may die before its release.
    const ttl = Math.max(this.#ttl, this.keptUntil - now());
    // A node that hangs must leave time to ask another one.
    const timeout = Math.min(this.duration / 4, MAX_RENEWAL_TIMEOUT);
    const options = { timeout, signal, urgent: true };
    try {
      const renewal = this.#put({ renewed: true }, { ifMatch: this.#etag, ttl });
      const written = await this.#execute(renewal, options);
      if (!written?.etag) return 'The lease expired before the node responded';
      this.#etag = written.etag;
      if (this.remaining() > 0) this.#expiry = expiry;
      this.#mayHaveSlept = false;
      return undefined;
    } catch (error) {
      if (!(error instanceof ConditionFailedError)) throw error;
    }
    const found = await this.#read(options);
    if (!found) return "The lock's key no longer exists";
    // Only a renewal proves that the lock was held without a break. A late attempt to acquire it
    // may follow somebody else's turn.
    if (found.value?.id !== this.#id || !found.value.renewed)
      return 'The lock is now held by another owner';
    this.#etag = found.etag;
    return undefined;
  }

  /** A failure is only logged, because the key then expires. */
  async release() {
    if (!this.#mayBeWritten) return;
    try {
      // A renewal that was under way may have changed the ETag.
      for (let attempt = 0; attempt < MAX_RELEASE_ATTEMPTS; attempt++) {
        if (this.#etag && (await this.#releaseIfMatch(this.#etag))) return;
        const found = await this.#read({ urgent: true });
        if (found?.value?.id !== this.#id) return;
        this.#etag = found.etag;
      }
    } catch (/** @type {any} */ error) {
      if (error.code === 'closed') return;
      console.warn(
        `kvorum: the lock ${JSON.stringify(this.name)} could not be released, and will expire. ` +
          error.message,
      );
    }
  }

  /** @param {string} ifMatch */
  #releaseIfMatch(ifMatch) {
    const ttl = this.keptUntil - now();
    const release =
      ttl >= 1
        ? this.#put({ renewed: true, released: true }, { ifMatch, ttl })
        : Operation.delete(this.#key, { ifMatch });
    return wasApplied(this.#execute(release, { urgent: true }));
  }

  /**
   * @param {{ renewed: boolean, released?: boolean }} state
   * @param {import('./operations.js').WriteOptions} options
   */
  #put(state, options) {
    return Operation.put(this.#key, { holder: this.#holder, id: this.#id, ...state }, options);
  }

  /** @param {DispatchOptions} options */
  #read(options) {
    return this.#execute(Operation.get(this.#key, { linearizable: true }), options);
  }

  /**
   * @param {Operation} operation
   * @param {DispatchOptions} options
   */
  async #execute(operation, options) {
    const { entry } = await this.#dispatcher.execute(operation, options);
    return entry;
  }

  /** @param {any} value */
  #heldError(value) {
    const state = value?.holder
      ? `is held by ${value.holder}`
      : `is blocked by another kind of value in "${this.#key}"`;
    const suffix = value?.released ? ', for its minimum hold time' : '';
    return new LockHeldError(`The lock "${this.name}" ${state}${suffix}`);
  }
}

function describeProcess() {
  const { pid, env } = globalThis.process ?? {};
  if (!pid) return 'a web page';
  return env.HOSTNAME ? `process ${pid} on ${env.HOSTNAME}` : `process ${pid}`;
}
