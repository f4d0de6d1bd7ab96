// The order of one client's calls to a key.
//
// 1. A write waits for earlier writes, and for the windows that they have left open. So no repeat
//    undoes a later write.
// 2. Conditional writes, adds and takes cannot undo each other, and run side by side. Those of one
//    explicit batch still keep their order, unless they are adds in one request.
// 3. A read waits for earlier writes, until one of them has failed an attempt. The read may need
//    fewer replicas than they do.
// 4. A write waits for queued reads, until they have ended or failed an attempt.
// 5. Alternating reads and writes would thus take a round trip each. A backlog of them is sent as
//    a pipeline: one request, whose items the node runs in order. Rule 1 still applies, so its
//    writes are all atomic, or there is only one.
// 6. Adds are fast only side by side, where they share a node's rounds. So they overtake the
//    reads that wait for running atomic writes, and join a pipeline only among other writes.

import { ChainedProgress } from './deadline.js';

/** @import { Call } from './call.js' */

const MIN_PIPELINE_BACKLOG = 8;
const MAX_PIPELINE_CALLS = 128;
const MAX_PIPELINE_BYTES = 64 * 1024;
/** More writes in a row are faster side by side, where they share a node's rounds. */
const MAX_CONSECUTIVE_WRITES = 4;
/** How many waiting calls are searched for a write that would keep adds apart. */
const ADD_LOOKAHEAD = 64;

/**
 * @typedef {object} Placement
 * @property {import('./outbox.js').Outbox} [outbox] where the call goes next, unless it is there
 * @property {boolean} [isUrgent] whether it waits for nothing but an exclusive write
 * @property {boolean} [hasPredecessor] whether it may follow a write of its own explicit batch
 * @property {boolean} [hasSuccessor] whether an explicit batch has a later item for the key
 * @property {Call} [earlierAdd] an add in whose request it travels
 */

/** Holds calls back until they may be sent. */
export class KeyQueues {
  /** @type {Map<string, KeyQueue>} */
  #queues = new Map();
  #outbox;
  #maxWrites;

  /**
   * @param {import('./outbox.js').Outbox} outbox that of the application's calls
   * @param {number} maxWrites how many writes of one key may run at once
   */
  constructor(outbox, maxWrites) {
    this.#outbox = outbox;
    this.#maxWrites = maxWrites;
  }

  /**
   * @param {string} key
   * @param {Call} call
   * @param {Placement} placement
   */
  add(key, call, placement) {
    let queue = this.#queues.get(key);
    // Most reads meet no write, and so are spared the cost of a queue.
    if (!queue && (call.write || placement.hasSuccessor)) {
      queue = new KeyQueue(this.#maxWrites, () => this.#queues.delete(key));
      this.#queues.set(key, queue);
      for (const read of this.#outbox.readsOf(key)) queue.add(read, {});
    }
    if (queue) queue.add(call, placement);
    else placement.outbox?.add(call);
  }

  /** @param {string} key */
  runningCalls(key) {
    return this.#queues.get(key)?.running;
  }
}

/**
 * @typedef {object} Slot
 * @property {Placement} placement
 * @property {'read' | 'atomic' | 'exclusive' | 'mixed'} kind in a pipeline, that of the whole
 * @property {number} position grows in the order in which the calls were made
 * @property {boolean} [isPipelined]
 * @property {boolean} hasPassed whether it is a read that was sent while writes were running
 * @property {boolean} isFailing whether it is a write that has failed an attempt
 */

class KeyQueue {
  #progress = new ChainedProgress();
  #maxWrites;
  #onEmpty;
  #nextPosition = 0;
  /**
   * The calls at the head. They precede all that wait.
   * @type {Map<Call, Slot>}
   */
  #running = new Map();
  /**
   * A read that passes running writes keeps its place here, ahead of later writes.
   * @type {Map<Call, Slot>}
   */
  #waiting = new Map();

  /**
   * @param {number} maxWrites
   * @param {() => void} onEmpty
   */
  constructor(maxWrites, onEmpty) {
    this.#maxWrites = maxWrites;
    this.#onEmpty = onEmpty;
  }

  /** @returns {ReadonlyMap<Call, unknown>} */
  get running() {
    return this.#running;
  }

  get servedAt() {
    return this.#progress.servedAt;
  }

  /**
   * @param {Call} call
   * @param {Placement} placement
   */
  add(call, placement) {
    const slot = {
      placement,
      position: this.#nextPosition++,
      kind: kindOf(call, placement),
      hasPassed: false,
      isFailing: false,
    };
    call.onFailedAttempt = () => this.#recordFailedAttempt(call, slot);
    call.onDone = () => {
      // Reads that pass must not keep restarting the timeouts of writes that cannot succeed.
      if (call.wasServed && !slot.hasPassed) this.#progress.recordServed();
      if (call.write) call.write.afterWindows(() => this.remove(call));
      else this.remove(call);
    };
    if ((this.#waiting.size === 0 || placement.isUrgent) && this.#hasRoomFor(slot)) {
      this.#start(call, slot);
      return;
    }
    this.#waiting.set(call, slot);
    call.moveTo(this);
    if (!call.write && this.#isFailing()) letPass(call, slot);
    if (mayOvertake(call, slot) && this.#hasRoomFor(slot)) this.#overtakeReads();
  }

  /** @param {Call} call */
  remove(call) {
    if (!this.#running.delete(call) && !this.#waiting.delete(call)) return;
    if (this.#waiting.size >= MIN_PIPELINE_BACKLOG && this.#running.size === 0) {
      this.#startPipeline();
    }
    for (const [next, slot] of this.#waiting) {
      if (!this.#hasRoomFor(slot)) break;
      this.#waiting.delete(next);
      this.#start(next, slot);
    }
    if (this.#running.size === 0) this.#onEmpty();
    else this.#overtakeReads();
  }

  /** Starts the adds behind waiting reads, and sends the reads whose earlier writes have ended. */
  #overtakeReads() {
    const [head] = this.#running.values();
    if (head?.kind !== 'atomic' || this.#waiting.size === 0) return;
    const oldest = Math.min(...Array.from(this.#running.values(), ({ position }) => position));
    for (const [call, slot] of this.#waiting) {
      if (slot.placement.hasPredecessor || slot.placement.hasSuccessor) return;
      if (call.write) {
        if (!mayOvertake(call, slot) || !this.#hasRoomFor(slot)) return;
        this.#waiting.delete(call);
        this.#start(call, slot);
      } else if (slot.position < oldest) {
        letPass(call, slot);
      }
    }
  }

  #startPipeline() {
    const pipeline = selectPipeline(this.#waiting, this.#maxWrites);
    const isExclusive = pipeline.some(([, { kind }]) => kind === 'exclusive');
    for (const [call, slot] of pipeline) {
      call.part = pipeline;
      slot.kind = isExclusive ? 'exclusive' : 'mixed';
      slot.isPipelined = true;
      this.#waiting.delete(call);
      this.#start(call, slot);
    }
  }

  /** @param {Slot} slot */
  #hasRoomFor({ kind, placement }) {
    const [head] = this.#running.values();
    if (!head || (placement.earlierAdd && this.#running.has(placement.earlierAdd))) return true;
    if (head.kind === 'exclusive') return false;
    if (placement.isUrgent) return true;
    return kind === head.kind && (kind === 'read' || this.#running.size < this.#maxWrites);
  }

  /**
   * @param {Call} call
   * @param {Slot} slot
   */
  #start(call, slot) {
    this.#running.set(call, slot);
    if (call.write) call.write.concurrentCalls = this.#running;
    if (slot.hasPassed) return;
    slot.placement.outbox?.add(call);
    this.#progress.setHead(call.deadline);
  }

  /** A write that has ended, and only waits for its window, says nothing about those behind it. */
  #isFailing() {
    for (const [call, { kind, isFailing }] of this.#running) {
      if (kind === 'read') return false;
      if (isFailing) return !call.isDone || !this.#hasWaitingWrite();
    }
    return false;
  }

  #hasWaitingWrite() {
    for (const { write } of this.#waiting.keys()) {
      if (write) return true;
    }
    return false;
  }

  /**
   * @param {Call} call
   * @param {Slot} slot
   */
  #recordFailedAttempt(call, slot) {
    if (!call.write) {
      releaseFromPipeline(call, slot);
      if (!slot.placement.hasSuccessor) this.remove(call);
    } else if (!slot.isFailing) {
      slot.isFailing = true;
      if (slot.isPipelined) {
        for (const [other, itsSlot] of this.#running) releaseFromPipeline(other, itsSlot);
      }
      for (const [waiter, itsSlot] of this.#waiting) letPass(waiter, itsSlot);
    }
  }
}

/**
 * Sends a read apart, so that it and the writes do not hold each other up in the next attempt.
 * @param {Call} call
 * @param {Slot} slot
 */
function releaseFromPipeline(call, slot) {
  if (call.write || !slot.isPipelined || slot.hasPassed) return;
  call.leavePipeline();
  letPass(call, slot);
}

/**
 * Returns the first calls up to a read that follows a write, as many as may share a request.
 * @param {Map<Call, Slot>} waiting
 * @param {number} maxWrites
 */
function selectPipeline(waiting, maxWrites) {
  const candidates = [];
  let length = 0;
  let bytes = 0;
  let writes = 0;
  let consecutiveWrites = 0;
  let writeLimit = maxWrites;
  const takesAdds = hasOtherWrites(waiting);
  for (const entry of waiting) {
    const [call, slot] = entry;
    bytes += call.bytes;
    if (call.write) writes++;
    consecutiveWrites = call.write ? consecutiveWrites + 1 : 0;
    if (slot.kind === 'exclusive') writeLimit = 1;
    if (writes > writeLimit || consecutiveWrites > MAX_CONSECUTIVE_WRITES) break;
    if (bytes > MAX_PIPELINE_BYTES || candidates.length === MAX_PIPELINE_CALLS) break;
    if (!mayPipeline(call, slot) || (call.operation?.isAdd && !takesAdds)) break;
    candidates.push(entry);
    if (!call.write && writes > 0) length = candidates.length;
  }
  return candidates.slice(0, length);
}

/**
 * Returns whether a write that is no add soon follows the first call.
 * @param {Map<Call, Slot>} waiting
 */
function hasOtherWrites(waiting) {
  let index = 0;
  for (const { write, operation } of waiting.keys()) {
    if (index > 0 && write && !operation?.isAdd) return true;
    if (++index === ADD_LOOKAHEAD) break;
  }
  return false;
}

/**
 * @param {Call} call
 * @param {Slot} slot
 */
function mayOvertake({ operation }, { placement }) {
  return Boolean(operation?.isAdd && placement.outbox?.sharesRequests);
}

/**
 * @param {Call} call
 * @param {Slot} slot
 */
function mayPipeline({ part }, { hasPassed, placement }) {
  const { outbox, isUrgent, hasPredecessor, hasSuccessor } = placement;
  if (part || hasPredecessor || hasSuccessor || hasPassed || isUrgent) return false;
  return Boolean(outbox?.sharesRequests);
}

/**
 * @param {Call} call
 * @param {Placement} placement
 * @returns {Slot['kind']}
 */
function kindOf({ write, operation }, { hasSuccessor }) {
  if (!write) return 'read';
  return operation?.plain || hasSuccessor ? 'exclusive' : 'atomic';
}

/**
 * @param {Call} call
 * @param {Slot} slot
 */
function letPass(call, slot) {
  if (call.write || slot.hasPassed || slot.placement.hasPredecessor) return;
  slot.hasPassed = true;
  slot.placement.outbox?.add(call);
}
