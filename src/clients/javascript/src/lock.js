import { checkDuration } from './arguments.js';
import { LockLostError } from './errors.js';
import { CHECK_INTERVAL } from './lease.js';
import { now, onAbort, startTimer } from './time.js';

const MAX_DETACHED_DAYS = 365;

/** An acquired lock, whose lease is renewed until it is closed or lost. */
export class FencedLock {
  #dispatcher;
  #lease;
  #onEnded;
  /** Aborts when the lock is closed or lost. */
  #holding = new AbortController();
  #loss = new AbortController();
  /** @type {Promise<void> | undefined} */
  #release;
  #cancelExpiryCheck = () => {};
  #removeCloseListener;

  /**
   * @param {import('./dispatcher.js').Dispatcher} dispatcher
   * @param {string} name
   * @param {import('./lease.js').Lease} lease
   * @param {() => void} onEnded is called when the lock is lost, and after its release
   */
  constructor(dispatcher, name, lease, onEnded) {
    this.name = name;
    this.#dispatcher = dispatcher;
    this.#lease = lease;
    this.#onEnded = onEnded;
    lease.keptUntil = now() + lease.atLeast;
    this.#removeCloseListener = onAbort(dispatcher.cluster.signal, () =>
      this.#lose("The lock's client was closed"),
    );
    this.#watchExpiry();
    void this.#keepRenewing();
  }

  /** The fencing token, which is greater than that of every earlier holder. */
  get token() {
    return this.#lease.fencingToken;
  }

  /** Aborts when the lock is lost, with a LockLostError as its reason. */
  get signal() {
    this.#checkExpiry();
    return this.#loss.signal;
  }

  /** Returns whether the lease is still valid, by the clock alone. Once false, it stays false. */
  isHeld() {
    this.#checkExpiry();
    return !this.#holding.signal.aborted;
  }

  /**
   * Resolves with the reason when the lock is lost, and never after close().
   * @returns {Promise<string>}
   */
  lost() {
    const { signal } = this;
    return new Promise((resolve) => onAbort(signal, () => resolve(signal.reason.message)));
  }

  /**
   * Releases the lock. The first call throws LockLostError if the lock was lost. A release that
   * fails is logged, and retried in the background.
   */
  async close() {
    if (this.#release) return this.#release;
    await this.#releaseOnce();
    if (this.#loss.signal.aborted || this.#lease.wasTaken) throw this.#lossError();
  }

  #lossError() {
    const { aborted, reason } = this.#loss.signal;
    return new LockLostError(
      `The lock "${this.name}" was lost before its release, so another holder may have run meanwhile. ` +
        (aborted ? reason.message : 'Its key was deleted or replaced'),
    );
  }

  /**
   * Releases the lock after a failed job. It ignores atLeast, so that another process can retry, and
   * throws no LockLostError, which would hide the job's error.
   */
  closeNow() {
    this.#lease.keptUntil = 0;
    return this.#releaseOnce();
  }

  /**
   * Stops holding the lock, but keeps others out. Returns a secret with which any process can call
   * attachLock() once. After a KvorumError, such as LockLostError, the lock is released instead.
   * Either way, close() then does nothing.
   * @param {number} ttl how long the lock waits to be attached; at least the rest of atLeast
   */
  async detach(ttl) {
    if (checkDuration('ttl', ttl) > MAX_DETACHED_DAYS * 86_400_000)
      throw new RangeError(`ttl must be at most ${MAX_DETACHED_DAYS} days, got ${ttl} ms`);
    if (this.#release) throw new Error(`The lock "${this.name}" was already closed or detached`);
    const secret = this.#detachLease(ttl);
    this.#release = this.#dispatcher
      .track(() => secret.catch(() => this.#lease.release()))
      .then(this.#onEnded);
    return secret;
  }

  /** @param {number} ttl */
  async #detachLease(ttl) {
    const wasHeld = this.isHeld();
    // The lease ends first, because the write may shorten the key's life without an answer.
    this.#stopHolding();
    const secret = wasHeld && (await this.#lease.detach(ttl));
    if (!secret) throw this.#lossError();
    return secret;
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  #releaseOnce() {
    this.#checkExpiry();
    this.#stopHolding();
    this.#release ??= this.#dispatcher.track(() => this.#lease.release()).then(this.#onEnded);
    return this.#release;
  }

  #checkExpiry() {
    if (this.#lease.remaining() > 0) return;
    const { renewalError } = this.#lease;
    const detail = renewalError ? `. Last error: ${renewalError.message}` : '';
    this.#lose(`The lease was not renewed in time${detail}`);
  }

  #watchExpiry() {
    if (!this.isHeld()) return;
    const delay = Math.min(CHECK_INTERVAL, this.#lease.remaining());
    this.#cancelExpiryCheck = startTimer(delay, () => this.#watchExpiry(), { ref: false });
  }

  async #keepRenewing() {
    const lossReason = await this.#lease.keepRenewing(this.#holding.signal);
    if (lossReason) this.#lose(lossReason);
    else this.#checkExpiry();
  }

  #stopHolding() {
    this.#holding.abort();
    this.#cancelExpiryCheck();
    this.#removeCloseListener();
  }

  /**
   * The key stays, because the holder may need the margin to stop its work.
   * @param {string} reason
   */
  #lose(reason) {
    if (this.#holding.signal.aborted) return;
    this.#stopHolding();
    this.#onEnded();
    this.#loss.abort(new LockLostError(reason));
  }
}
