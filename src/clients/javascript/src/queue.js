import { now } from './time.js';

/** Lets one insert wait at its key's home until the key is free, longest waiter first. */
export class QueueTerms {
  wasQueued = false;
  #since;
  #until;

  /**
   * @param {number} since when the client began to wait for the key
   * @param {number} wait
   * @param {AbortSignal} signal ends the wait, but not the call, which must learn its outcome
   */
  constructor(since, wait, signal) {
    this.#since = since;
    this.#until = now() + wait;
    this.signal = signal;
  }

  /** Returns how long a node may hold an attempt that begins now. */
  holdTime() {
    return this.signal.aborted ? 0 : Math.max(0, Math.ceil(this.#until - now()));
  }

  headers() {
    return {
      'X-Kvorum-Queue-Ms': String(this.holdTime()),
      'X-Kvorum-Waited-Ms': String(Math.floor(now() - this.#since)),
    };
  }

  /** @param {import('./call.js').Result} result */
  record({ document, error }) {
    this.wasQueued = (document ?? error?.problem)?.queued === true;
  }
}
