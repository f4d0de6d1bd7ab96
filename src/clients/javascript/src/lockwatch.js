import { LockPacing } from './lockpacing.js';
import { Subscription } from './subscription.js';
import { Deferred, now, onAbort, startTimer, wait } from './time.js';

/** A client often waits for the same lock again. But an open watch keeps the process alive. */
const LINGER = 500;
/** A waiter still polls a lock that is shown as held, so that a lost event costs little. */
const POLL_INTERVAL = 250;

/** Tells the first of a client's waiters when to try a lock. It is only a hint. */
export class LockWatch {
  pacing = new LockPacing();
  /** @type {'held' | 'free' | 'unknown'} */
  #state = 'unknown';
  /** Whether no attempt has followed the last release. */
  #isUntried = false;
  #changed = new Deferred();
  #subscription;
  #onClosed;
  #removeCloseListener;
  #cancelClose = () => {};

  /**
   * A call of awaitTurn() must follow, because only that closes the watch.
   * @param {import('./cluster.js').Cluster} cluster
   * @param {string} key
   * @param {() => void} onClosed
   */
  constructor(cluster, key, onClosed) {
    const options = { exact: true, state: true, values: false };
    this.#subscription = new Subscription(cluster, key, options);
    this.#onClosed = onClosed;
    this.#removeCloseListener = onAbort(cluster.signal, () => this.#cancelClose());
    this.#follow().catch(() => this.#show('unknown'));
  }

  /** Begins a wait, and returns how long it should leave the lock to others. */
  begin() {
    return this.pacing.begin(this.#state === 'free');
  }

  /**
   * Waits until the next attempt is due, and returns whether it is the first after a release.
   * @param {number} pause how long to wait if the watch tells nothing
   * @param {{ deadline: number, signal: AbortSignal }} limits
   */
  async awaitTurn(pause, { deadline, signal }) {
    const pollAt = now() + pause;
    this.#cancelClose();
    try {
      while (true) {
        const delay = Math.min(this.#delay(pollAt), deadline - now());
        if (delay <= 0 || !(await wait(this.#changed.promise, delay, { signal }))) break;
      }
      return this.#isUntried;
    } finally {
      this.#isUntried = false;
      this.#cancelClose();
      this.#cancelClose = startTimer(LINGER, () => this.#close(), { ref: false });
    }
  }

  /** @param {number} pollAt */
  #delay(pollAt) {
    if (this.#state === 'held') return POLL_INTERVAL;
    if (this.#state === 'unknown') return pollAt - now();
    return Math.max(this.pacing.delay(), this.#isUntried ? 0 : pollAt - now());
  }

  #close() {
    this.#subscription.stop();
    this.#removeCloseListener();
    this.#onClosed();
  }

  async #follow() {
    let hasValue = false;
    for (let event; (event = await this.#subscription.next());) {
      const { type, key } = event;
      if (key || type === 'resync') hasValue = type === 'put';
      const isCurrent = this.#state !== 'unknown';
      if (type === 'resync' || type === 'stale') this.#show('unknown');
      else if (isCurrent ? key : type === 'synced') this.#show(hasValue ? 'held' : 'free');
    }
  }

  /** @param {'held' | 'free' | 'unknown'} state */
  #show(state) {
    // Free twice in a row means that the watch has skipped a short hold.
    if (this.#state === 'free') this.pacing.acquired();
    if (state === 'free') this.pacing.released();
    this.#state = state;
    this.#isUntried = state === 'free';
    this.#changed.resolve();
    this.#changed = new Deferred();
  }
}
