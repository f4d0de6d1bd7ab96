import { isDeniedLogin, isOverload, isTransient, LockHeldError, wasShed } from './errors.js';
import { AcquisitionPlan, blindTimeout } from './plan.js';
import { QueueTerms } from './queue.js';
import { backoff, now, sleep, wait } from './time.js';

/** @import { Answer, Circumstances, Step } from './plan.js' */

/**
 * @typedef {object} Waiter
 * @property {string} name the lock's
 * @property {import('./lease.js').Lease} lease
 * @property {number} deadline
 * @property {AbortSignal} signal
 * @property {boolean} readFirst
 * @property {string} [detachedId] that of the only value to replace. The key is then never created
 */

/** Ends an acquisition, because its secret is wrong, used or expired. Applications never see it. */
export class NotDetachedError extends Error {}

/**
 * Returns the limits of the pause after a request that did not get its key.
 * @param {unknown} refusal
 */
export const backoffAfter = (refusal) => ({ initial: 10, max: isOverload(refusal) ? 1000 : 250 });

/** Takes the steps that the plan chooses for one caller, until it has the lock or gives up. */
export class Acquisition {
  /**
   * The latest request, which runs on after an abort.
   * @type {Promise<Answer> | undefined}
   */
  request;
  #dispatcher;
  #waiter;
  #backoffs = 0;
  /**
   * What the caller is told if it gives up.
   * @type {unknown}
   */
  #lastError;
  /**
   * Apart from the lease's ETag, which would let a release delete the detached lock.
   * @type {string | undefined}
   */
  #detachedEtag;

  /**
   * @param {import('./dispatcher.js').Dispatcher} dispatcher
   * @param {Waiter} waiter
   */
  constructor(dispatcher, waiter) {
    this.#dispatcher = dispatcher;
    this.#waiter = waiter;
  }

  /**
   * Resolves once the lease has begun.
   * @param {number} since when the client began to wait for the lock
   * @param {() => Omit<Circumstances, 'left'>} observe
   */
  async run(since, observe) {
    const { lease, deadline, signal, readFirst } = this.#waiter;
    const { mayResend } = this.#dispatcher.cluster;
    const plan = new AcquisitionPlan({ ...lease.terms, readFirst, mayResend });
    while (true) {
      signal.throwIfAborted();
      const left = Math.max(0, Math.ceil(deadline - now()));
      const step = plan.next({ ...observe(), left });
      if (step.do === 'hold') return;
      if (step.do === 'give_up') throw this.#lastError;
      const answer =
        step.do === 'back_off' ? this.#backOff(left) : this.#ask(step, { since, left });
      plan.record(step, await answer);
    }
  }

  /**
   * @param {number} left
   * @returns {Promise<Answer>}
   */
  async #backOff(left) {
    const delay = Math.min(backoff(this.#backoffs++, backoffAfter(this.#lastError)), left);
    await sleep(delay, { signal: this.#waiter.signal });
    return 'rested';
  }

  /**
   * @param {Step} step
   * @param {{ since: number, left: number }} times
   * @returns {Promise<Answer>}
   */
  async #ask(step, times) {
    const isBlind = step.do === 'insert' || step.do === 'reserve';
    const isFirst = !this.request;
    this.request = this.#dispatcher.admit(() => {
      if (step.do === 'read') return this.#read();
      return isBlind ? this.#writeBlind(step, times) : this.#write(step);
    });
    await wait(this.request, Infinity, { signal: this.#waiter.signal });
    try {
      return await this.request;
    } catch (error) {
      // Nothing has begun, and to wait would keep the overload alive.
      if (isFirst && wasShed(error)) throw error;
      // A read follows a blind write, and explains its failure.
      if (isBlind ? isDeniedLogin(error) : !isTransient(error)) throw error;
      this.#lastError = error;
      return 'failed';
    }
  }

  /** @returns {Promise<Answer>} */
  async #read() {
    const { name, lease, signal, detachedId } = this.#waiter;
    const found = await lease.read({ signal });
    if (found && lease.owns(found)) {
      lease.etag = found.etag;
      return 'ours';
    }
    if (detachedId) {
      if (found?.value?.id !== detachedId) throw new NotDetachedError();
      this.#detachedEtag = found?.etag;
      return 'ours';
    }
    if (!found) return 'free';
    this.#lastError = heldError(name, found);
    return 'held';
  }

  /**
   * @param {Step} step an insert or a reservation
   * @param {{ since: number, left: number }} times
   * @returns {Promise<Answer>}
   */
  async #writeBlind(step, { since, left }) {
    const { lease, signal } = this.#waiter;
    const queue = step.wait ? new QueueTerms(since, step.wait, signal) : undefined;
    const write = { ttl: step.ttl, queue, timeout: blindTimeout(left, step.wait) };
    if (await (step.do === 'reserve' ? lease.reserve(write) : lease.acquire(write)))
      return lease.etag ? 'granted' : 'expired';
    return queue?.wasQueued ? 'queued' : 'refused';
  }

  /**
   * @param {Step} step a claim or a confirmation
   * @returns {Promise<Answer>}
   */
  async #write(step) {
    const { name, lease } = this.#waiter;
    const ifMatch = lease.etag ?? this.#detachedEtag;
    // Behind a burst of the application's calls, a reservation could expire.
    const condition = step.if === 'match' && { ifMatch, urgent: true };
    if (await lease.acquire({ ttl: step.ttl, ...condition })) return 'granted';
    this.#lastError = new LockHeldError(`The lock "${name}" was just acquired by another client`);
    return 'refused';
  }
}

/**
 * @param {string} name
 * @param {import('./entry.js').Entry} found
 */
function heldError(name, { key, value }) {
  const state = value?.holder
    ? `is held by ${value.holder}`
    : `is blocked by another kind of value in "${key}"`;
  const suffix = value?.released ? ', for its minimum hold time' : '';
  return new LockHeldError(`The lock "${name}" ${state}${suffix}`);
}
