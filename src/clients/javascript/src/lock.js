import { KvorumError } from './errors.js';
import { now, onAbort, sleep, startTimer } from './time.js';

/** Timers stand still while the machine sleeps, so the clocks are read at least this often. */
const CHECK_INTERVAL = 500;
const MAX_RETRY_DELAY = 500;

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
  /** @type {Error | undefined} */
  #renewalError;
  #cancelExpiryCheck = () => {};
  #removeCloseListener;

  /**
   * @param {import('./dispatcher.js').Dispatcher} dispatcher
   * @param {import('./lease.js').Lease} lease
   * @param {{ onReleased(): void, onLost(): void }} listener
   */
  constructor(dispatcher, lease, listener) {
    this.name = lease.name;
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
    const detail = this.#renewalError ? `. Last error: ${this.#renewalError.message}` : '';
    this.#lose(`The lease was not renewed in time${detail}`);
  }

  #watchExpiry() {
    if (!this.isHeld()) return;
    const delay = Math.min(CHECK_INTERVAL, this.#lease.remaining());
    this.#cancelExpiryCheck = startTimer(delay, () => this.#watchExpiry(), { ref: false });
  }

  async #keepRenewing() {
    const lease = this.#lease;
    const { signal } = this.#holding;
    while (this.isHeld()) {
      const dueIn = lease.timeToRenewal();
      const retryDelay = this.#renewalError ? Math.min(lease.duration / 10, MAX_RETRY_DELAY) : 0;
      try {
        await sleep(Math.max(Math.min(dueIn, CHECK_INTERVAL), retryDelay), { signal, ref: false });
        if (dueIn > CHECK_INTERVAL || !this.isHeld()) continue;
        const lossReason = await lease.renew(signal);
        if (lossReason) this.#lose(lossReason);
        this.#renewalError = undefined;
      } catch (/** @type {any} */ error) {
        this.#renewalError = error;
      }
    }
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
