import { Admission } from './admission.js';
import { Batch } from './batch.js';
import { Call } from './call.js';
import { Deadline } from './deadline.js';
import { closedError, UnavailableError } from './errors.js';
import { KeyQueues } from './ordering.js';
import { Outbox } from './outbox.js';
import { PendingItems } from './parts.js';
import { DEFAULT_CONNECTIONS } from './settings.js';
import { Deferred, wait } from './time.js';

/** @import { Ticket } from './admission.js' */
/** @import { CallOptions, Result } from './call.js' */
/** @import { Operation } from './operations.js' */

/**
 * @typedef {object} QueueOptions
 * @property {boolean} [ref] false lets the process exit during the call
 * @property {boolean} [urgent] whether the call bypasses the application's calls
 * @property {import('./queue.js').QueueTerms} [queue] lets an insert wait at a node
 * @property {Ticket} [ticket] the place of the work that the call belongs to
 * @property {import('./deadline.js').ChainedProgress} [waiters] a queue that waits for the call
 */

/** @typedef {CallOptions & QueueOptions} DispatchOptions */
/** @typedef {{ keys: import('./errors.js').Json[], next?: string, isPartial: boolean }} Page */

/** Admits a client's work, starts its calls, and waits for them when the client closes. */
export class Dispatcher {
  #keyQueues;
  #outbox;
  /** Renewals, releases and results of once() use this outbox, so that no burst holds them up. */
  #urgentOutbox;
  #admission;
  #running = 0;
  /**
   * The running work for which close() waits beyond its timeout, and by how much.
   * @type {Map<Promise<unknown>, number>}
   */
  #gracePeriods = new Map();
  #drained = new Deferred();
  #intake = new AbortController();
  /** Aborts when the client begins to close. */
  closing = this.#intake.signal;
  pendingItems = new PendingItems();

  /** @param {import('./cluster.js').Cluster} cluster */
  constructor(cluster) {
    this.cluster = cluster;
    const { connections, waitQueue } = cluster.settings;
    this.#admission = new Admission(connections + waitQueue);
    this.#outbox = new Outbox(cluster, connections);
    // A busy counter leaves a connection to the other keys.
    this.#keyQueues = new KeyQueues(this.#outbox, Math.max(DEFAULT_CONNECTIONS, connections) - 1);
    this.#urgentOutbox = new Outbox(cluster, DEFAULT_CONNECTIONS);
  }

  /**
   * Runs the application's work, unless the client is closing or has too much of it.
   * @template T
   * @param {(ticket: Ticket) => Promise<T>} work
   * @param {string[]} [keys] the distinct keys for which it may have to wait
   */
  async admit(work, keys = []) {
    if (this.closing.aborted) throw closedError();
    const ticket = this.#admission.enter(keys);
    this.#running++;
    try {
      return await work(ticket);
    } finally {
      this.#admission.leave(ticket);
      this.#recordEnd();
    }
  }

  /**
   * Runs work that close() waits for.
   * @template T
   * @param {() => Promise<T>} work
   */
  async track(work) {
    this.#running++;
    try {
      return await work();
    } finally {
      this.#recordEnd();
    }
  }

  /**
   * Has close() wait longer for work that would be costly to cut off.
   * @template T
   * @param {Promise<T>} work
   * @param {number} gracePeriod
   */
  withGracePeriod(work, gracePeriod) {
    this.#gracePeriods.set(work, gracePeriod);
    return work.finally(() => this.#gracePeriods.delete(work));
  }

  #recordEnd() {
    this.#running--;
    if (this.#running === 0 && this.closing.aborted) this.#drained.resolve();
  }

  /**
   * @param {Operation} operation
   * @param {DispatchOptions} options
   * @param {import('./parts.js').Item} [item] the operation's place in an explicit batch
   */
  start(operation, options, item) {
    const call = new Call(this.cluster, { operation, part: item?.part, ref: options.ref }, options);
    const hasPredecessor = item?.hasPredecessor;
    const earlierAdd = item?.earlierAdd?.call;
    // A node may run a key's adds one after another, and then each has the whole timeout.
    if (earlierAdd) call.deadline.isStrict = false;
    options.waiters?.setHead(call.deadline);
    options.ticket?.attach(call);
    const isUrgent = options.urgent;
    const outbox = isUrgent ? this.#urgentOutbox : this.#outbox;
    // A batch's later items for this key may start early, and must not overtake this one.
    const hasSuccessor = this.pendingItems.has(operation.key);
    const placement = { outbox, isUrgent, hasPredecessor, hasSuccessor, earlierAdd };
    if (!call.isDone) this.#keyQueues.add(operation.key, call, placement);
    return call;
  }

  /**
   * Runs an operation in the order of its key, and throws if it fails.
   * @param {Operation} operation
   * @param {DispatchOptions} options
   */
  async execute(operation, options) {
    this.pendingItems.startAll(operation.key);
    const result = await (options.queue
      ? this.#runQueued(operation, options.queue, options)
      : this.start(operation, options).result);
    const decision = operation.toDecision(result);
    if (decision) return { decision };
    throwIfFailed(result, options);
    return { entry: operation.toEntry(result), text: result.text };
  }

  /**
   * An insert that may wait bypasses the order of its key and the outbox, so that it holds up no
   * other call.
   * @param {Operation} operation
   * @param {import('./queue.js').QueueTerms} queue
   * @param {CallOptions} options
   */
  async #runQueued(operation, queue, options) {
    const call = new Call(this.cluster, { operation, queue }, options);
    if (call.write) call.write.concurrentCalls = this.#keyQueues.runningCalls(operation.key);
    this.cluster.queuedCalls.add(call);
    if (!call.isDone)
      void new Batch(this.cluster, [call], { onServed() {}, releaseConnection() {} }).run();
    const result = await call.result;
    this.cluster.queuedCalls.delete(call);
    queue.record(result);
    return result;
  }

  /**
   * @param {string} path
   * @param {CallOptions} options
   */
  async getPage(path, options) {
    const call = new Call(this.cluster, { path }, options);
    if (!call.isDone) this.#outbox.add(call);
    const result = await call.result;
    throwIfFailed(result, options);
    return /** @type {Page} */ (result.document);
  }

  async close() {
    this.#intake.abort(closedError());
    const { timeout } = this.cluster.settings;
    const deadline = new Deadline(timeout, this.cluster.transport);
    deadline.setQueue(this.#outbox);
    if (this.#running > 0) await deadline.wait(this.#drained.promise);
    if (this.#gracePeriods.size > 0)
      await Promise.all(Array.from(this.#gracePeriods, ([work, period]) => wait(work, period)));
    await this.cluster.close();
  }
}

/**
 * An abort throws the signal's reason, unless a write may have been applied.
 * @param {Result} result
 * @param {CallOptions} options
 */
function throwIfFailed({ error }, { signal }) {
  if (error instanceof UnavailableError && error.code === 'aborted') signal?.throwIfAborted();
  if (error) throw error;
}
