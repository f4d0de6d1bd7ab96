// An explicit batch, which is sent as one part after another. Deletes of different keys have no
// order to keep, and no values that would compete for the link. So their parts overlap.

import { RejectedError, UnavailableError } from './errors.js';
import { Outcome } from './operations.js';

/** @import { Call } from './call.js' */
/** @import { Dispatcher, DispatchOptions } from './dispatcher.js' */
/** @import { Operation } from './operations.js' */

/** A node runs this many items at once. */
const MAX_PART_ITEMS = 256;
/** This size passes nginx's default limit. */
const MAX_PART_BYTES = 512 * 1024;
/** With this many parts in flight, the client, the node and its disk all have work. */
const MAX_OVERLAPPING_PARTS = 4;
const FAILED_LOGIN_STATUSES = [401, 429];

/** An operation of an explicit batch. It becomes a call when it starts. */
export class Item {
  /**
   * Is set from its start until its part has ended.
   * @type {Call | undefined}
   */
  call;
  /** @type {Outcome | undefined} */
  outcome;
  /** Whether its batch has an earlier write of its key, and that may not have ended. */
  hasPredecessor = false;
  /**
   * The add to its key that precedes it in its part.
   * @type {Item | undefined}
   */
  earlierAdd;
  /**
   * The items with which it shares a request, unless it was started early.
   * @type {Item[] | undefined}
   */
  part;
  /**
   * Its neighbours among the pending items of its key.
   * @type {Item | undefined}
   */
  previous;
  /** @type {Item | undefined} */
  next;
  #dispatcher;
  #options;

  /**
   * @param {Dispatcher} dispatcher
   * @param {Operation} operation
   * @param {DispatchOptions} options
   */
  constructor(dispatcher, operation, options) {
    this.operation = operation;
    this.#dispatcher = dispatcher;
    this.#options = options;
  }

  /** @param {Item[]} [part] the items to share a request with */
  start(part) {
    if (this.call) return this.call;
    startUpTo(this.previous);
    this.#dispatcher.pendingItems.delete(this);
    this.part = part;
    // A part starts only when the earlier ones have ended.
    if (part) this.hasPredecessor = false;
    else this.earlierAdd = undefined;
    this.call = this.#dispatcher.start(this.operation, this.#options, this);
    return this.call;
  }

  /** @param {import('./call.js').Result} result */
  end(result) {
    this.outcome = new Outcome(this.operation, result);
    // A large batch would otherwise keep all its calls in memory.
    if (this.call) this.#options.ticket?.detach(this.call);
    this.call = undefined;
  }
}

/**
 * Starts a pending item and the earlier ones of its key, in their order.
 * @param {Item | undefined} last
 */
function startUpTo(last) {
  if (!last) return;
  let first = last;
  while (first.previous) first = first.previous;
  while (!last.call) {
    const { next } = first;
    first.start();
    first = next ?? last;
  }
}

/**
 * The items of explicit batches that have not started. A later call to one of their keys starts
 * them early, so that it neither overtakes them nor waits for a whole bulk load.
 */
export class PendingItems {
  /** @type {Map<string, Item>} */
  #lastOfKey = new Map();

  /** @param {string} key */
  has(key) {
    return this.#lastOfKey.has(key);
  }

  /** @param {Item} item */
  add(item) {
    const { key } = item.operation;
    item.previous = this.#lastOfKey.get(key);
    if (item.previous) item.previous.next = item;
    this.#lastOfKey.set(key, item);
  }

  /** @param {Item} item one that is pending */
  delete(item) {
    const { previous, next, operation } = item;
    if (previous) previous.next = next;
    if (next) next.previous = previous;
    else if (previous) this.#lastOfKey.set(operation.key, previous);
    else this.#lastOfKey.delete(operation.key);
    item.previous = item.next = undefined;
  }

  /** @param {string} key */
  startAll(key) {
    startUpTo(this.#lastOfKey.get(key));
  }
}

/**
 * @param {Dispatcher} dispatcher
 * @param {Operation[]} operations
 * @param {DispatchOptions} options
 */
export async function runBatch(dispatcher, operations, options) {
  const { pendingItems } = dispatcher;
  const items = operations.map((operation) => new Item(dispatcher, operation, options));
  const writtenKeys = new Set();
  for (const item of items) {
    const { op, key } = item.operation;
    item.hasPredecessor = writtenKeys.has(key);
    if (op !== 'get') writtenKeys.add(key);
    pendingItems.add(item);
  }
  const mayOverlap = items.every((item) => !item.operation.hasEntry && !item.hasPredecessor);
  // The application's other calls keep a connection.
  const connections = Math.max(1, dispatcher.cluster.settings.connections - 1);
  const overlap = mayOverlap ? Math.min(MAX_OVERLAPPING_PARTS, connections) : 1;
  const error = await sendParts(items, overlap);
  const rest = items.filter((item) => !item.outcome);
  for (const item of rest) if (!item.call) pendingItems.delete(item);
  for (const item of rest) item.end(item.call ? await item.call.result : { error });
  return items.map((item) => /** @type {Outcome} */ (item.outcome));
}

/**
 * Returns the error for the remaining items, if it stops early.
 * @param {Item[]} items
 * @param {number} overlap how many parts may be in flight, once the first has been answered
 */
async function sendParts(items, overlap) {
  const [first, ...rest] = splitBySize(items).flatMap(splitByKey);
  const unsent = rest.values();
  let error = first && (await sendPart(first));
  async function sendRest() {
    for (const part of unsent) {
      if (error) return;
      const partError = await sendPart(part);
      error ??= partError;
    }
  }
  await Promise.all(Array.from({ length: overlap }, sendRest));
  return error;
}

/**
 * Returns an error if further parts are not worth sending.
 * @param {Item[]} part
 */
async function sendPart(part) {
  const calls = part.map((item) => item.start(part));
  for (let index = 0; index < part.length; index++) {
    part[index].end(calls[index].finalResult ?? (await calls[index].result));
  }
  const error = part[0].outcome?.failure;
  const isInvalid = error instanceof RejectedError && !FAILED_LOGIN_STATUSES.includes(error.status);
  if (!error || isInvalid || calls.some((call) => call.wasAnswered)) return undefined;
  // Each further part would wait for its timeout, or count as another failed login.
  return new UnavailableError(
    `The operation was not sent, because earlier ones in its batch failed: ${error.message}`,
  );
}

/** @param {Item[]} items */
function splitBySize(items) {
  /** @type {Item[][]} */
  const groups = [];
  let bytes = 0;
  for (const item of items) {
    const group = groups.at(-1);
    bytes += item.operation.bytes;
    if (group && group.length < MAX_PART_ITEMS && bytes <= MAX_PART_BYTES) {
      group.push(item);
    } else {
      groups.push([item]);
      bytes = item.operation.bytes;
    }
  }
  return groups;
}

/**
 * Returns parts that have only reads or only writes. They name a key twice only in adds that
 * commute, so that no repeat can undo a later operation.
 * @param {Item[]} items
 */
function splitByKey(items) {
  /** @type {{ writes: Item[], reads: Item[] }[]} */
  const rounds = [];
  /** @type {Map<string, { item: Item, round: number }>} */
  const latest = new Map();
  for (const item of items) {
    const { op, key } = item.operation;
    const earlier = latest.get(key);
    if (earlier?.item.operation.commutesWith(item.operation)) item.earlierAdd = earlier.item;
    const round = earlier ? earlier.round + (item.earlierAdd ? 0 : 1) : 0;
    latest.set(key, { item, round });
    rounds[round] ??= { writes: [], reads: [] };
    rounds[round][op === 'get' ? 'reads' : 'writes'].push(item);
  }
  return rounds.flatMap(({ writes, reads }) => [writes, reads]).filter((part) => part.length > 0);
}
