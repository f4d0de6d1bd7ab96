// Locks, in the format of the Java client and the command line.
//
// Every value that a contender writes has its random id, so a read tells whether a write of unknown outcome was applied. A lease counts
// from when its write was sent, because no node can have begun to count earlier. The key lives longer than the lease by a margin.

import { run, whether } from './call.js';
import {
  checkOptions, ConditionFailedError, KvorumError, LockHeldError, RejectedError, UnavailableError, UnknownOutcomeError,
} from './errors.js';
import { randomHex } from './json.js';
import { Operation } from './operations.js';
import { after, backoff, millis, now, onAbort, wait } from './time.js';
import { packed } from './writes.js';

/** @import { CallOptions } from './call.js' */
/** @import { Transport } from './transport.js' */
/** @typedef {{ maxWait?: number, lease?: number, margin?: number, atLeast?: number, holder?: string, signal?: AbortSignal }} LockOptions */

// A client that has kept a lock busy for a turn pauses, for longer than a waiter of any client takes to poll.
const [LONGEST_TURN, PAUSE] = [3000, 600];

const thisProcess = ({ pid, env } = globalThis.process ?? {}) =>
  (pid ? `process ${pid}${env.HOSTNAME ? ` on ${env.HOSTNAME}` : ''}` : 'a web page');

/** An acquired lock, whose lease is renewed until it is closed or lost. */
export class FencedLock {
  #transport;
  #key;
  #id = randomHex() + randomHex();
  #holder;
  #lease;
  #margin;
  #atLeast;
  #token = 0n;
  /** @type {string | undefined} */
  #etag;
  #endsAt = { monotonic: 0, wall: 0 };
  #keptUntil = 0;
  /**
   * Since when the lock has passed from hand to hand within this client.
   * @type {number | undefined}
   */
  #busySince;
  #turn;
  #mayBeOurs = false;
  #trouble = '';
  /** @type {Promise<void> | undefined} */
  #release;
  #over = new AbortController();
  #lost = new AbortController();

  /** @param {Transport} transport @param {string} name @param {LockOptions} options */
  constructor(transport, name, { lease = 20_000, margin = 10_000, atLeast = 0, holder = thisProcess() }) {
    if (typeof name !== 'string') throw new TypeError(`A lock's name must be a string, got ${typeof name}`);
    this.name = name;
    this.#transport = transport;
    this.#key = `lock:${name}`;
    this.#holder = String(holder);
    this.#lease = millis('lease', lease, 1000);
    this.#margin = millis('margin', margin, 0);
    this.#atLeast = millis('atLeast', atLeast, 0);
    // Only the first of a client's callers holds the lock or asks for it, because many conditional writes of one key defeat each other.
    this.#turn = transport.lockWaiters.join(name);
  }

  /** @param {Transport} transport @param {string} name @param {LockOptions} options */
  static async acquire(transport, name, options) {
    checkOptions(options, ['maxWait', 'lease', 'margin', 'atLeast', 'holder', 'signal']);
    // With atLeast, a caller that waited would run the job a second time.
    const deadline = now() + millis('maxWait', options.maxWait ?? (options.atLeast ? 0 : 10_000), 0);
    const lock = new FencedLock(transport, name, options);
    try {
      await wait(lock.#turn.ready, deadline - now(), options.signal);
      await lock.#takeBy(deadline, options.signal);
    } catch (failure) {
      // Otherwise everybody would wait for a lock that nobody uses.
      if (lock.#mayBeOurs) void lock.#free();
      lock.#turn.leave();
      throw failure;
    }
    lock.#busySince ??= now();
    lock.#keptUntil = now() + lock.#atLeast;
    onAbort(lock.#over.signal, onAbort(transport.signal, () => lock.#lose('The lock\'s client was closed')));
    lock.#expireWhenDue();
    void lock.#keep();
    return lock;
  }

  /** The fencing token, which is greater than that of every earlier holder. */
  get token() {
    return this.#token;
  }

  /** Aborts when the lock is lost, with a KvorumError as its reason. */
  get signal() {
    this.isHeld();
    return this.#lost.signal;
  }

  /** Whether the lease is still valid, by the clocks alone. Once false, it stays false. */
  isHeld() {
    // The monotonic clock may stand still while the machine sleeps.
    if (now() >= this.#endsAt.monotonic || Date.now() >= this.#endsAt.wall) this.#lose(`The lease was not renewed in time${this.#trouble}`);
    return !this.#over.signal.aborted;
  }

  /**
   * Resolves with the reason when the lock is lost, and never after close().
   * @returns {Promise<string>}
   */
  lost() {
    return new Promise((resolve) => onAbort(this.signal, () => resolve(this.#lost.signal.reason.message)));
  }

  /** Releases the lock. A failure is only logged, and the lock then expires. */
  close() {
    this.isHeld();
    this.#over.abort();
    return this.#release ??= this.#free().then(() => this.#passOn());
  }

  /** Like close(), but ignores atLeast, so that another process can retry a failed job. */
  closeNow() {
    this.#keptUntil = 0;
    return this.close();
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  /** Other processes would never find the lock free if this client's next caller always got it at once. */
  #passOn() {
    if (now() - (this.#busySince ?? now()) >= LONGEST_TURN) return void after(PAUSE, this.#turn.leave, true);
    const released = this.#transport.releasedLocks.set(this.name, this);
    after(PAUSE, () => released.get(this.name) === this && released.delete(this.name), true);
    this.#turn.leave();
  }

  /** @param {Operation} operation @param {CallOptions} [options] */
  #run(operation, options = {}, urgent = this.#token > 0n) {
    return this.#transport.admit(() => run(this.#transport, operation, options, urgent), urgent);
  }

  /** @param {CallOptions} [options] */
  #read(options) {
    return this.#run(Operation.get(this.#key, { linearizable: true }), options);
  }

  /** @param {boolean} renewed */
  #value(renewed) {
    return { holder: this.#holder, id: this.#id, renewed };
  }

  #leaseEnd() {
    return { monotonic: now() + this.#lease, wall: Date.now() + this.#lease };
  }

  /** @param {number} deadline @param {AbortSignal} [signal] */
  async #takeBy(deadline, signal) {
    const previous = this.#transport.releasedLocks.get(this.name);
    for (let attempt = 0; ; attempt++) {
      this.#busySince = attempt === 0 && previous ? previous.#busySince : undefined;
      try {
        return await this.#take(signal);
      } catch (failure) {
        signal?.throwIfAborted();
        const mayPass = failure instanceof KvorumError && (failure.code === 'level_not_reached' || !(failure instanceof RejectedError));
        if (!mayPass || now() >= deadline) throw failure;
      }
      await wait(null, Math.min(backoff(attempt, 10, 250), deadline - now()), signal);
    }
  }

  /** @param {AbortSignal} [signal] */
  async #take(signal) {
    const found = await this.#read({ signal });
    if (found && found.value?.id !== this.#id) {
      const state = found.value?.holder ? `is held by ${found.value.holder}` : `is blocked by another kind of value in "${this.#key}"`;
      throw new LockHeldError(`The lock "${this.name}" ${state}${found.value?.released ? ', for its minimum hold time' : ''}`);
    }
    // If a write of unknown outcome turns out to stand, it is written again: a lease begins only with an acknowledged write.
    const how = { ttl: Math.max(this.#lease + this.#margin, this.#atLeast), ...found ? { ifMatch: found.etag } : { ifAbsent: true } };
    const endsAt = this.#leaseEnd();
    const written = await this.#run(Operation.put(this.#key, this.#value(false), how), { signal }).catch((failure) => {
      this.#mayBeOurs ||= failure instanceof UnknownOutcomeError;
      if (failure instanceof ConditionFailedError) throw new LockHeldError(`The lock "${this.name}" was just acquired by another client`);
      throw failure;
    });
    this.#mayBeOurs = true;
    if (!written?.etag || !written.timestamp || now() >= endsAt.monotonic) {
      throw new UnavailableError(`Acquiring the lock "${this.name}" took longer than its lease. Increase the lease`);
    }
    [this.#token, this.#etag, this.#endsAt] = [packed(written.timestamp), written.etag, endsAt];
  }

  /** Timers stand still while the machine sleeps, so they must be short. */
  #expireWhenDue() {
    if (this.isHeld()) after(Math.min(1000, this.#endsAt.monotonic - now()), () => this.#expireWhenDue(), true);
  }

  async #keep() {
    for (let pause = 0; this.isHeld();) {
      try {
        await wait(null, Math.max(pause, this.#endsAt.monotonic - now() - this.#lease * 2 / 3), this.#over.signal, true);
        pause = 0;
        if (this.isHeld()) await this.#renew();
      } catch (/** @type {any} */ failure) {
        this.#trouble = `. Last error: ${failure.message}`;
        pause = Math.min(this.#lease / 10, 500);
      }
    }
  }

  async #renew() {
    const endsAt = this.#leaseEnd();
    // Every write covers atLeast, because the holder may die before its release.
    const how = { ifMatch: this.#etag, ttl: Math.max(this.#lease + this.#margin, this.#keptUntil - now()) };
    // A node that hangs must leave time to ask another one.
    const options = { timeout: Math.min(this.#lease / 4, 2000), signal: this.#over.signal };
    try {
      const written = await this.#run(Operation.put(this.#key, this.#value(true), how), options);
      if (!written?.etag) return this.#lose('The lease expired before the node responded');
      this.#etag = written.etag;
      if (this.isHeld()) [this.#endsAt, this.#trouble] = [endsAt, ''];
    } catch (failure) {
      if (!(failure instanceof ConditionFailedError)) throw failure;
      const found = await this.#read(options);
      // Only a renewal proves that the lock was ours without a break: a late attempt to take it may follow somebody else's turn.
      if (found?.value?.id === this.#id && found.value.renewed) this.#etag = found.etag;
      else this.#lose(found ? 'The lock is now held by another owner' : 'The lock\'s key no longer exists');
    }
  }

  /**
   * The key stays, because the holder may need the margin to stop its work.
   * @param {string} reason
   */
  #lose(reason) {
    if (this.#over.signal.aborted) return;
    this.#over.abort();
    this.#turn.leave();
    this.#lost.abort(new KvorumError(reason, { code: 'lock_lost' }));
  }

  async #free() {
    try {
      // A renewal that was under way may have changed the ETag.
      for (let attempt = 0; attempt < 3; attempt++) {
        if (this.#etag && await this.#releaseIfUnchanged(this.#etag)) return;
        const found = await this.#read();
        if (found?.value?.id !== this.#id) return;
        this.#etag = found.etag;
      }
    } catch (/** @type {any} */ { code, message }) {
      if (code !== 'closed') console.warn(`kvorum: the lock "${this.name}" could not be released, and will expire. ${message}`);
    }
  }

  /** @param {string} ifMatch */
  async #releaseIfUnchanged(ifMatch) {
    const [ttl, released] = [this.#keptUntil - now(), { ...this.#value(true), released: true }];
    return whether(this.#run(ttl >= 1 ? Operation.put(this.#key, released, { ifMatch, ttl }) : Operation.delete(this.#key, { ifMatch })));
  }
}
