// Which request a lock's acquisition makes next. All clients run the cases in lock-cases.json.
//
// 1. A free lock takes one write. Only a few brief waits ask for the whole lease.
// 2. A longer wait asks for a reservation: the same value with a short TTL. That is all that a waiter
//    costs if it has vanished. No work runs under it, so losing it only costs time.
// 3. A second write confirms the reservation. The lease and the fencing token come from that write.
// 4. After a failure each reservation follows a read, which finds a write that has arrived late.

/**
 * What the last answer has shown.
 * - START: nothing has been asked yet.
 * - FREE: a read has found no value.
 * - OURS: the key has this acquisition's value, but no lease has begun.
 * - HELD: a read has found another value, or a claim or confirmation was refused.
 * - QUEUED: an insert or reservation was refused after it had waited in a node's queue.
 * - REFUSED: an insert or reservation has ended without the key in any other way.
 * - FAILED: a read, claim or confirmation has failed.
 * - RESTED: a back-off has ended.
 * - ACQUIRED: the lease has begun.
 * @typedef {'START' | 'FREE' | 'OURS' | 'HELD' | 'QUEUED' | 'REFUSED' | 'FAILED' | 'RESTED'
 *   | 'ACQUIRED'} State
 */

/**
 * @typedef {object} Step
 * @property {keyof typeof TRANSITIONS | 'give_up' | 'hold'} do
 * @property {number} [wait] how long its write may wait in a node's queue
 * @property {number} [ttl] that of its write
 * @property {'absent' | 'match'} [if] the condition of its write
 */

/**
 * @typedef {'granted' | 'expired' | 'queued' | 'refused' | 'free' | 'ours' | 'held' | 'failed'
 *   | 'rested'} Answer
 */

/**
 * @typedef {object} Terms
 * @property {number} ttl the lease with its margin
 * @property {number} atLeast
 * @property {boolean} retryWrites
 * @property {boolean} [readFirst] whether the lock is expected to be held
 * @property {boolean} [mayResend] whether the transport may send a request twice
 */

/**
 * @typedef {object} Circumstances
 * @property {number} left what remains of maxWait
 * @property {'free' | 'scarce' | 'none'} connections those on which an insert can wait
 * @property {boolean} heldHere whether another caller of this client holds the lock
 */

/** The longest TTL for which an unowned lock is risked, and how long its removal is retried. */
export const MAX_BLIND_TTL = 60_000;
/** A write without a read may hang in an outage. These limits make it fit into the wait. */
const BLIND_TIMEOUT = { min: 1000, afterWait: 500, max: 2000 };
/** A brief wait is a small part of the shortest lease. A node allows none beyond the long one. */
const WAIT = { brief: 250, long: 2000 };
/**
 * Each saves a confirmation if it gets the lock. One long wait would keep a waiter that has
 * vanished in the queue for longer.
 */
const MAX_INSERTS = 4;
/** It outlasts a request's wait, so waiters that vanish together cost one reservation. */
const FIRST_RESERVATION = 3000;

/** The state that each answer to each step leads to. */
const TRANSITIONS = {
  insert: { granted: 'ACQUIRED', queued: 'QUEUED', refused: 'REFUSED', failed: 'REFUSED' },
  read: { free: 'FREE', ours: 'OURS', held: 'HELD', failed: 'FAILED' },
  claim: { granted: 'ACQUIRED', refused: 'HELD', failed: 'FAILED' },
  reserve: {
    granted: 'OURS',
    expired: 'REFUSED',
    queued: 'QUEUED',
    refused: 'REFUSED',
    failed: 'REFUSED',
  },
  confirm: { granted: 'ACQUIRED', refused: 'HELD', failed: 'FAILED' },
  back_off: { rested: 'RESTED' },
};

export class AcquisitionPlan {
  /** @type {State} */
  state = 'START';
  #terms;
  /** Whether any request has failed, so that a write may still arrive. */
  #hasFailed = false;
  /** How many more inserts may ask for the whole lease. Any other step ends their series. */
  #insertsLeft = MAX_INSERTS;
  /** The TTL of the next reservation. */
  #reservation = FIRST_RESERVATION;

  /** @param {Terms} terms */
  constructor(terms) {
    this.#terms = terms;
  }

  /**
   * @param {Circumstances} circumstances
   * @returns {Step}
   */
  next({ left, connections, heldHere }) {
    const ttl = Math.max(this.#terms.ttl, this.#terms.atLeast);
    const mayQueue = left > 0 && connections !== 'none';
    const wait = Math.min(left, connections === 'free' ? WAIT.long : WAIT.brief);
    /** @type {Step} */
    const reserve = { do: 'reserve', wait, ttl: this.#reservation, if: 'absent' };
    /** @type {Step} */
    const askAgain = mayQueue && !this.#hasFailed ? reserve : { do: 'read' };
    /** @type {Step} */
    const insert = { do: 'insert', ttl, if: 'absent' };
    const mayInsert = this.#insertsLeft > 0 && !heldHere && mayWriteFirst(this.#terms, left);
    switch (this.state) {
      case 'START':
        if (!mayInsert) return { do: 'read' };
        // Where a request may be resent, an insert waits only without an id. A lease needs one.
        return mayQueue && !this.#terms.mayResend ? { ...insert, wait: WAIT.brief } : insert;
      case 'FREE':
        return { do: 'claim', ttl, if: 'absent' };
      case 'OURS':
        return { do: 'confirm', ttl, if: 'match' };
      case 'HELD':
        return mayQueue ? reserve : { do: left > 0 ? 'back_off' : 'give_up' };
      case 'QUEUED':
        // The back-off leaves a scarce connection to the waiters for other locks.
        if (left > 0 && connections !== 'free') return { do: 'back_off' };
        return mayInsert ? { ...insert, wait: WAIT.brief } : askAgain;
      case 'REFUSED':
        return { do: left > 0 ? 'back_off' : 'read' };
      case 'FAILED':
        return { do: left > 0 ? 'back_off' : 'give_up' };
      case 'RESTED':
        return askAgain;
      case 'ACQUIRED':
        return { do: 'hold' };
    }
  }

  /**
   * @param {Step} step
   * @param {Answer} answer
   */
  record(step, answer) {
    this.state = Reflect.get(TRANSITIONS, step.do)[answer];
    if (answer === 'failed') this.#hasFailed = true;
    this.#insertsLeft = step.do === 'insert' ? this.#insertsLeft - 1 : 0;
    // Another reservation is needed only if this one was too short, for the link or the clocks' skew.
    if (step.do === 'reserve' && (answer === 'granted' || answer === 'expired'))
      this.#reservation = Math.min(2 * this.#reservation, MAX_BLIND_TTL);
  }
}

/**
 * In an outage a read fails harmlessly, whereas a write may take a key that nobody uses. A read
 * also gets past a node that hangs, which a write does only if it may be retried.
 * @param {Terms} terms
 * @param {number} left
 */
export function mayWriteFirst({ ttl, atLeast, retryWrites, readFirst }, left) {
  return retryWrites && !readFirst && left >= BLIND_TIMEOUT.min && !atLeast && ttl <= MAX_BLIND_TTL;
}

/**
 * Returns the timeout of a write without a read.
 * @param {number} left
 * @param {number} [wait] how long the write may wait in a node's queue
 */
export function blindTimeout(left, wait = 0) {
  const min = wait ? BLIND_TIMEOUT.afterWait : BLIND_TIMEOUT.min;
  return wait + Math.max(min, Math.min(left - wait, BLIND_TIMEOUT.max));
}
