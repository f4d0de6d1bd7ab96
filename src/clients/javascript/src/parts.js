// An explicit batch, which is sent as one part after another.

import { RejectedError, UnavailableError } from './errors.js';
import { Outcome } from './operations.js';

/** @import { Call } from './call.js' */
/** @import { Dispatcher, DispatchOptions } from './dispatcher.js' */
/** @import { Operation } from './operations.js' */

/** A node runs this many items at once. */
const MAX_PART_ITEMS = 256;
/** This size passes nginx's default limit. */
const MAX_PART_BYTES = 512 * 1024;
const FAILED_LOGIN_STATUSES = [401, 429];

/** An operation of an explicit batch. It becomes a call when it starts. */
class Item {
  /** @type {Call | undefined} */
  call;
  /** Whether its batch has an earlier write of its key. */
  followsWrite = false;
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
    const { pendingItems } = this.#dispatcher;
    pendingItems.startEarlier(this.operation.key, this);
    pendingItems.delete(this);
    // A part starts only when the earlier ones have ended.
    const hasPredecessor = this.followsWrite && !part;
    this.call = this.#dispatcher.start(this.operation, { ...this.#options, part, hasPredecessor });
    return this.call;
  }
}

/**
 * The items of explicit batches that have not started. A later call to one of their keys starts
 * them early, so that it neither overtakes them nor waits for a whole bulk load.
 */
export class PendingItems {
  /** @type {Map<string, Set<Item>>} */
  #byKey = new Map();

  /** @param {string} key */
  has(key) {
    return this.#byKey.has(key);
  }

  /** @param {Item} item */
  add(item) {
    const { key } = item.operation;
    const items = this.#byKey.get(key) ?? new Set();
    items.add(item);
    this.#byKey.set(key, items);
  }

  /** @param {Item} item */
  delete(item) {
    const { key } = item.operation;
    const items = this.#byKey.get(key);
    items?.delete(item);
    if (items?.size === 0) this.#byKey.delete(key);
  }

  /**
   * @param {string} key
   * @param {Item} [before] the first item to leave waiting
   */
  startEarlier(key, before) {
    for (const item of this.#byKey.get(key) ?? []) {
      if (item === before) return;
      item.start();
    }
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
    item.followsWrite = writtenKeys.has(key);
    if (op !== 'get') writtenKeys.add(key);
    pendingItems.add(item);
  }
  const unsentError = await sendParts(items);
  for (const item of items) pendingItems.delete(item);

  const outcomes = [];
  for (const { operation, call } of items) {
    outcomes.push(new Outcome(operation, call ? await call.result : { error: unsentError }));
  }
  return outcomes;
}

/**
 * Returns the error for the remaining items, if it stops early.
 * @param {Item[]} items
 */
async function sendParts(items) {
  for (const part of splitBySize(items).flatMap(splitByKey)) {
    const calls = part.map((item) => item.start(part));
    const [{ error }] = await Promise.all(calls.map((call) => call.result));
    const isInvalid =
      error instanceof RejectedError && !FAILED_LOGIN_STATUSES.includes(error.status);
    if (!error || isInvalid || calls.some((call) => call.wasAnswered)) continue;
    // Each further part would wait for its timeout, or count as another failed login.
    return new UnavailableError(
      `The operation was not sent, because earlier ones in its batch failed: ${error.message}`,
    );
  }
  return undefined;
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
 * Returns parts that name no key twice, and have only reads or only writes.
 * @param {Item[]} items
 */
function splitByKey(items) {
  /** @type {{ writes: Item[], reads: Item[] }[]} */
  const rounds = [];
  const occurrences = new Map();
  for (const item of items) {
    const { op, key } = item.operation;
    const round = occurrences.get(key) ?? 0;
    occurrences.set(key, round + 1);
    rounds[round] ??= { writes: [], reads: [] };
    rounds[round][op === 'get' ? 'reads' : 'writes'].push(item);
  }
  return rounds.flatMap(({ writes, reads }) => [writes, reads]).filter((part) => part.length > 0);
}
