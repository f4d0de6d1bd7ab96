// The order of one client's calls to a key.
//
// 1. A write waits for earlier writes, and for the windows that they have left open. So no repeat
//    undoes a later write.
// 2. Conditional writes, adds and takes cannot undo each other, and run side by side. Those of one
//    explicit batch still keep their order.
// 3. A read waits for earlier writes. Writes wait for a read only if an explicit batch needs that,
//    because a key that is both read and counted would otherwise run one call at a time.

import { ChainedProgress } from './deadline.js';

/** @import { Call } from './call.js' */

/**
 * @typedef {object} Placement
 * @property {import('./outbox.js').Outbox} outbox where the call goes next
 * @property {boolean} isBlocking whether later calls wait for it
 * @property {boolean} isExclusive whether it runs beside no other blocking call
 */

/** Holds calls back until they may be sent. Only keys with a blocking call have a queue. */
export class KeyQueues {
  /** @type {Map<string, KeyQueue>} */
  #queues = new Map();
  #maxRunning;

  /** @param {number} maxRunning how many writes of one key may run at once */
  constructor(maxRunning) {
    this.#maxRunning = maxRunning;
  }

  /**
   * @param {string} key
   * @param {Call} call
   * @param {Placement} placement
   */
  add(key, call, placement) {
    let queue = this.#queues.get(key);
    if (!queue && placement.isBlocking) {
      queue = new KeyQueue(this.#maxRunning, () => this.#queues.delete(key));
      this.#queues.set(key, queue);
    }
    if (queue) queue.add(call, placement);
    else placement.outbox.add(call);
  }
}

/** @typedef {{ outbox: Placement['outbox'], isExclusive: boolean, position: number }} Slot */

class KeyQueue {
  #progress = new ChainedProgress();
  #maxRunning;
  #onEmpty;
  #nextPosition = 0;
  /**
   * The blocking calls that have started. They precede all that wait.
   * @type {Map<Call, Slot>}
   */
  #running = new Map();
  /** @type {Map<Call, Slot>} */
  #waiting = new Map();
  /** @type {Map<Call, Slot>} */
  #waitingReads = new Map();

  /**
   * @param {number} maxRunning
   * @param {() => void} onEmpty
   */
  constructor(maxRunning, onEmpty) {
    this.#maxRunning = maxRunning;
    this.#onEmpty = onEmpty;
  }

  get servedAt() {
    return this.#progress.servedAt;
  }

  /**
   * @param {Call} call
   * @param {Placement} placement
   */
  add(call, { outbox, isBlocking, isExclusive }) {
    const queue = isBlocking ? this.#waiting : this.#waitingReads;
    queue.set(call, { outbox, isExclusive, position: this.#nextPosition++ });
    call.moveTo(this);
    this.#advance();
  }

  /** @param {Call} call */
  remove(call) {
    this.#running.delete(call);
    this.#waiting.delete(call);
    this.#waitingReads.delete(call);
    this.#advance();
    if (this.#running.size === 0) this.#onEmpty();
  }

  #advance() {
    for (const [call, { outbox, position }] of this.#waitingReads) {
      const [oldest] = this.#running.size > 0 ? this.#running.values() : this.#waiting.values();
      if (oldest && oldest.position < position) break;
      this.#waitingReads.delete(call);
      outbox.add(call);
    }
    for (const [call, slot] of this.#waiting) {
      const [running] = this.#running.values();
      const conflicts = running && (running.isExclusive || slot.isExclusive);
      if (conflicts || this.#running.size === this.#maxRunning) break;
      this.#start(call, slot);
    }
  }

  /**
   * @param {Call} call
   * @param {Slot} slot
   */
  #start(call, slot) {
    const { write } = call;
    this.#waiting.delete(call);
    this.#running.set(call, slot);
    if (write) write.concurrentCalls = this.#running;
    call.onDone = () => {
      if (call.wasServed) this.#progress.recordServed();
      if (write) write.afterWindows(() => this.remove(call));
      else this.remove(call);
    };
    slot.outbox.add(call);
    this.#progress.setHead(call.deadline);
  }
}
