// The events of a watch, from the text of the stream to the application's iterator.

import { Entry } from './entry.js';
import { isProblem, nodeError, RejectedError, tooLargeError } from './errors.js';
import { parse } from './json.js';

/** @import { KvorumError } from './errors.js' */
/** @import { Subscription } from './subscription.js' */

/**
 * @typedef {object} WatchOptions
 * @property {boolean} [state] begin with the existing keys
 * @property {boolean} [values] whether puts have their values; true by default
 * @property {boolean} [exact] watch one key instead of a prefix
 * @property {boolean} [allEvents] also yield each synced and stale event
 * @property {string} [since] resume after the event with this id
 * @property {number} [timeout] how long the watch may stall before it has begun
 * @property {AbortSignal} [signal] ends the watch with its reason
 */

/** @typedef {{ entry?: undefined, value?: undefined }} NoValue */

/**
 * A change, or news about the watch itself. A watch can resume from any id.
 * @template [T=any]
 * @typedef {{ id?: string } & (
 *   | { type: 'put', key: string, entry: Entry<T>, value: T, problem?: undefined }
 *   | { type: 'delete' | 'expire', key: string, problem?: undefined } & NoValue
 *   | { type: 'resync' | 'synced', key?: undefined, problem?: undefined } & NoValue
 *   | { type: 'stale', key?: undefined, problem: KvorumError } & NoValue
 * )} WatchEvent
 */

/**
 * A watch that is beginning. Await it, or iterate over it at once.
 * @template [T=any]
 * @typedef {Promise<Watch<T>> & AsyncIterable<WatchEvent<T>> & AsyncDisposable & { close(): void }}
 *   PendingWatch
 */

/** @typedef {{ name: string, data: string, id: string | undefined }} ServerSentEvent */

export const WATCH_OPTIONS = [
  'state',
  'values',
  'exact',
  'allEvents',
  'since',
  'timeout',
  'signal',
];

/** Parses server-sent events. Their lines end only at CR and LF, not at U+2028 in a value. */
export class EventParser {
  #limit;
  #partialLine = '';
  #endedWithReturn = false;
  /** @type {ServerSentEvent} */
  #event = { name: '', data: '', id: undefined };

  /** @param {number} limit */
  constructor(limit) {
    this.#limit = limit;
  }

  /**
   * Yields each event that the chunk completes.
   * @param {string} chunk
   */
  *add(chunk) {
    const text = this.#endedWithReturn ? chunk.replace(/^\n/, '') : chunk;
    this.#endedWithReturn = chunk.endsWith('\r');
    const lines = text.split(/\r\n|\n|\r/);
    lines[0] = this.#partialLine + lines[0];
    this.#partialLine = lines.pop() ?? '';
    for (const line of lines) {
      if (line) {
        this.#addField(line);
        continue;
      }
      const event = this.#event;
      this.#event = { name: '', data: '', id: undefined };
      if (event.data) yield event;
    }
    if (this.#partialLine.length + this.#event.data.length > this.#limit)
      throw tooLargeError('An event', this.#limit);
  }

  /** @param {string} line */
  #addField(line) {
    const [, field, content] = /^([^:]*):? ?(.*)$/s.exec(line) ?? [];
    if (field === 'data') this.#event.data += `${content}\n`;
    if (field === 'event') this.#event.name = content;
    if (field === 'id') this.#event.id = content;
  }
}

/**
 * Returns undefined for a type that applications do not see, or that this client does not know.
 * @param {ServerSentEvent} event
 * @returns {WatchEvent | undefined}
 */
export function toWatchEvent({ name: type, data, id }) {
  const document = parse(data);
  if (type === 'error' && isProblem(document)) throw new RejectedError(document.detail, document);
  switch (type) {
    case 'put':
      return toPutEvent(new Entry(document));
    case 'delete':
    case 'expire':
      return { type, key: document.key, id };
    case 'resync':
    case 'synced':
      return { type, id };
    case 'stale':
      return { type, problem: nodeError(document) };
    default:
      return undefined;
  }
}

/**
 * @param {Entry} entry
 * @returns {WatchEvent}
 */
function toPutEvent(entry) {
  const { key, siblings } = entry;
  if (siblings.length <= 1) return { type: 'put', key, entry, value: entry.value };
  // The value of a key with siblings throws, but only when the application reads it.
  return {
    type: 'put',
    key,
    entry,
    get value() {
      return entry.value;
    },
  };
}

/**
 * The events of a watch that has begun. Leaving a `for await` closes the watch.
 * @template [T=any]
 */
export class Watch {
  #subscription;
  #events;

  /**
   * @param {Subscription} subscription
   * @param {WatchEvent | undefined} first
   * @param {WatchOptions} options
   */
  constructor(subscription, first, options) {
    this.#subscription = subscription;
    this.#events = this.#select(first, options);
  }

  /** @returns {Promise<IteratorResult<WatchEvent<T>, undefined>>} */
  next() {
    return this.#events.next();
  }

  /**
   * Closes the watch at once. A generator would first wait for its next event.
   * @returns {Promise<IteratorResult<WatchEvent<T>, undefined>>}
   */
  return() {
    this.close();
    return this.#events.return(undefined);
  }

  close() {
    this.#subscription.stop();
  }

  /** @returns {AsyncIterableIterator<WatchEvent<T>>} */
  [Symbol.asyncIterator]() {
    return this;
  }

  async [Symbol.asyncDispose]() {
    this.close();
  }

  /**
   * @param {WatchEvent | undefined} first
   * @param {WatchOptions} options
   * @returns {AsyncGenerator<WatchEvent, undefined>}
   */
  async *#select(first, { allEvents, since }) {
    let isResyncing = false;
    for (let event = first; event; event = await this.#subscription.next()) {
      // A later resync stands for missed deletes, so it is shown, with the synced that ends it.
      if (event.type === 'resync' && (event !== first || since !== undefined)) isResyncing = true;
      const isChange = event.key !== undefined;
      if (allEvents || isChange || (isResyncing && event.type !== 'stale')) yield event;
      if (event.type === 'synced') isResyncing = false;
    }
  }
}

/**
 * @param {() => Subscription} subscribe its errors reject the result
 * @returns {PendingWatch}
 */
export function openWatch(subscribe) {
  /** @type {Subscription | undefined} */
  let subscription;
  let isClosed = false;

  async function open() {
    subscription = subscribe();
    let first;
    try {
      first = await subscription.nextWithinTimeout();
    } catch (error) {
      // A watch that is closed before it has begun ends as quietly as any other.
      if (!isClosed) throw error;
    }
    return new Watch(subscription, first, subscription.options);
  }

  function close() {
    isClosed = true;
    subscription?.stop();
  }

  const opening = open();
  // A caller that iterates only later gets the error then.
  opening.catch(() => {});
  /** @type {AsyncIterableIterator<WatchEvent>} */
  const iterator = {
    next: () => opening.then((watch) => watch.next()),
    async return() {
      close();
      return { done: true, value: undefined };
    },
    [Symbol.asyncIterator]: () => iterator,
  };
  return Object.assign(opening, {
    close,
    [Symbol.asyncIterator]: () => iterator,
    [Symbol.asyncDispose]: async () => close(),
  });
}
