import { KvorumError } from './errors.js';
import { CHECK_INTERVAL } from './lease.js';
import { now, onAbort, startTimer } from './time.js';

/** An acquired lock, whose lease is renewed until it is closed or lost. */
export class FencedLock {
  #dispatcher;
  #lease;
  #listener;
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
   * @param {{ onReleased(): void, onLost(): void }} listener
   */
  constructor(dispatcher, name, lease, listener) {
    this.name = name;
    this.#dispatcher = dispatcher;
    this.#lease = lease;
    this.#listener = listener;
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

  /** Aborts when the lock is lost, with a KvorumError as its reason. */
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

  /** Releases the lock. A failure is only logged, and the lock then expires. */
  close() {
    this.#checkExpiry();
    this.#stopHolding();
    this.#release ??= this.#dispatcher.track(async () => {
      await this.#lease.release();
      this.#listener.onReleased();
    });
    return this.#release;
  }

  /** Like close(), but ignores atLeast, so that another process can retry a failed job. */
  closeNow() {
    this.#lease.keptUntil = 0;
    return this.close();
  }

  [Symbol.asyncDispose]() {
    return this.close();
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
    this.#listener.onLost();
    this.#loss.abort(new KvorumError(reason, { code: 'lock_lost' }));
  }
}
