import { checkLimit, checkType } from './arguments.js';
import { toBase64 } from './bytes.js';
import { Entry } from './entry.js';
import { RejectedError } from './errors.js';
import { stringify } from './json.js';
import { HEARTBEAT_TIMEOUT } from './subscription.js';
import { now } from './time.js';

/** @import { Subscription } from './subscription.js' */

/**
 * A mirror that is not current has a reason, and catches up by itself unless it has ended.
 * @typedef {{ isCurrent: boolean, hasEnded: boolean, reason: string }} MirrorStatus
 */

/**
 * @template [T=any]
 * @typedef {object} MirrorOptions
 * @property {(key: string, entry: Entry<T> | undefined) => unknown} [onChange]
 * @property {(status: MirrorStatus) => unknown} [onStatus]
 * @property {number} [maxBytes] the size at which the mirror ends; by default 256 MiB
 * @property {boolean} [optional] in an outage, begin empty and fill later instead of failing
 * @property {number} [timeout] how long the loading may stall
 * @property {AbortSignal} [signal] ends the mirror
 */

export const MIRROR_OPTIONS = ['onChange', 'onStatus', 'maxBytes', 'optional', 'timeout', 'signal'];

const DEFAULT_MAX_BYTES = 256 * 1024 * 1024;
const ENTRY_OVERHEAD_BYTES = 600;
const BYTES_PER_JSON_CHARACTER = 8;
/** The usual time between a node's synced events. */
const SYNCED_INTERVAL = 3500;
/** A mirror that has waited this long for an event has no backlog. */
const IDLE_TIME = 1000;
/** @type {Map<string, { entry: Entry, bytes: number }>} */
const NO_ENTRIES = new Map();
const LOADING = 'The keys are being loaded';
const LAGGING = `The mirror is over ${HEARTBEAT_TIMEOUT / 1000} seconds behind. Check for a slow listener`;

/**
 * A read-only map of the keys with a prefix, which a watch keeps current. It hands out copies.
 * Reads throw while the mirror is denied access, and after it has failed. In an outage, and after
 * close(), they give the last known values.
 * @template [T=any]
 */
export class Mirror {
  #subscription;
  #options;
  #maxBytes;
  /** @type {Map<string, { entry: Entry, bytes: number }>} */
  #entries = new Map();
  #bytes = 0;
  /**
   * During a resync, the keys that the node has not sent again.
   * @type {Set<string>}
   */
  #unconfirmed = new Set();
  #status = stale(LOADING);
  /** When the node sent the last synced event, which may then have waited behind slow listeners. */
  #syncedAt = 0;
  /** When that event was applied, plus the time spent in listeners since. */
  #idleSince = -Infinity;
  /** Whether the first load is complete. Until then its keys are hidden. */
  #isLoaded = false;
  /** Whether the application has the mirror, so that its listeners are due. */
  #isOpen = false;
  /**
   * What has ended the mirror, unless it was closed or aborted.
   * @type {unknown}
   */
  #failure;

  /**
   * @param {Subscription} subscription
   * @param {MirrorOptions} options
   */
  constructor(subscription, options) {
    if (options.onChange) checkType('onChange', options.onChange, 'function');
    if (options.onStatus) checkType('onStatus', options.onStatus, 'function');
    this.#subscription = subscription;
    this.#options = options;
    this.#maxBytes = checkLimit('maxBytes', options.maxBytes ?? DEFAULT_MAX_BYTES);
  }

  /**
   * @param {Subscription} subscription
   * @param {MirrorOptions} options
   */
  static async open(subscription, options) {
    try {
      const mirror = new Mirror(subscription, options);
      while (!mirror.#status.isCurrent) await mirror.#apply(await subscription.nextWithinTimeout());
      void mirror.#keepCurrent();
      return mirror;
    } catch (error) {
      subscription.stop(error);
      throw error;
    }
  }

  /**
   * Returns an empty mirror, which loads its keys as changes once the outage is over.
   * @param {Subscription} subscription
   * @param {MirrorOptions} options
   * @param {Error} outage
   */
  static openEmpty(subscription, options, outage) {
    const mirror = new Mirror(subscription, options);
    mirror.#status = stale(outage.message);
    void mirror.#keepCurrent();
    return mirror;
  }

  get size() {
    return this.#readable().size;
  }

  /** @param {string} key */
  has(key) {
    return this.#readable().has(key);
  }

  /** @param {string} key */
  get(key) {
    return this.getEntry(key)?.value;
  }

  /**
   * @param {string} key
   * @returns {Entry<T> | undefined}
   */
  getEntry(key) {
    const entry = this.#readable().get(key)?.entry;
    if (!entry) return undefined;
    const siblings = entry.siblings.map((value) => ({ value: copy(value) }));
    return new Entry({ ...entry, siblings });
  }

  /** @returns {IterableIterator<string>} */
  keys() {
    return this.#readable().keys();
  }

  /** @returns {IterableIterator<T>} */
  *values() {
    for (const [, value] of this.entries()) yield value;
  }

  /** @returns {IterableIterator<[string, T]>} */
  *entries() {
    for (const [key, { entry }] of this.#readable()) yield [key, copy(entry.value)];
  }

  [Symbol.iterator]() {
    return this.entries();
  }

  isCurrent() {
    return this.status().isCurrent;
  }

  /** @returns {MirrorStatus} */
  status() {
    const { aborted, reason } = this.#subscription.signal;
    if (aborted)
      return { ...stale(reason?.message ?? 'The mirror or its client was closed'), hasEnded: true };
    // No event reports the lag if the process was paused, or if a listener holds up the events.
    return this.#status.isCurrent ? this.#statusByLag() : this.#status;
  }

  /** Ends the watch. The keys remain readable. */
  close() {
    this.#subscription.stop();
  }

  async [Symbol.asyncDispose]() {
    this.close();
  }

  #readable() {
    const cause = this.#failure ?? this.#subscription.denial;
    if (cause) throw cause;
    return this.#isLoaded ? this.#entries : NO_ENTRIES;
  }

  #statusByLag() {
    if (now() - this.#syncedAt > HEARTBEAT_TIMEOUT) return stale(LAGGING);
    return { isCurrent: true, hasEnded: false, reason: '' };
  }

  async #keepCurrent() {
    this.#isOpen = true;
    this.#subscription.outlastsDenial = true;
    try {
      while (true) {
        const event = await this.#subscription.next();
        if (!event) return;
        await this.#apply(event);
      }
    } catch (error) {
      this.#subscription.stop(error);
      if (this.#options.signal?.aborted) return;
      this.#failure = error;
      console.warn('kvorum: a mirror has stopped updating.', error);
      await this.#notifyStatus();
    }
  }

  /** @param {import('./watch.js').WatchEvent} event */
  async #apply({ type, key, entry, problem }) {
    if (key !== undefined) {
      await this.#set(key, entry);
      return;
    }
    if (type === 'resync') this.#unconfirmed = new Set(this.#entries.keys());
    if (type === 'synced') await this.#finishSync();
    const wasCurrent = this.#status.isCurrent;
    this.#status = type === 'synced' ? this.#statusByLag() : stale(problem?.message ?? LOADING);
    if (this.#status.isCurrent !== wasCurrent) await this.#notifyStatus();
  }

  async #finishSync() {
    for (const key of this.#unconfirmed) await this.#set(key, undefined);
    if (!this.#isLoaded) await this.#finishLoading();
    // With a backlog, all time in listeners beyond the usual interval counts as lag.
    const idleTime = now() - this.#idleSince;
    const estimate = Math.min(now(), this.#syncedAt + idleTime + SYNCED_INTERVAL);
    this.#syncedAt = idleTime >= IDLE_TIME ? now() : estimate;
    this.#idleSince = now();
  }

  async #finishLoading() {
    this.#isLoaded = true;
    for (const key of this.#entries.keys()) {
      if (!this.#isOpen || this.#subscription.signal.aborted) return;
      await this.#notifyChange(key);
    }
  }

  /**
   * @param {string} key
   * @param {Entry | undefined} entry
   */
  async #set(key, entry) {
    this.#unconfirmed.delete(key);
    const previous = this.#entries.get(key);
    if (isSame(previous?.entry, entry)) return;
    const bytes = entry ? estimateBytes(entry) : 0;
    this.#bytes += bytes - (previous?.bytes ?? 0);
    if (this.#bytes > this.#maxBytes) {
      const message =
        `The mirror exceeds its limit of ${this.#maxBytes} bytes. ` +
        'Use a longer prefix, or increase maxBytes';
      throw new RejectedError(message, { code: 'too_large' });
    }
    if (entry) this.#entries.set(key, { entry, bytes });
    else this.#entries.delete(key);
    if (this.#isLoaded) await this.#notifyChange(key);
  }

  /** @param {string} key */
  #notifyChange(key) {
    return this.#notify(() => this.#options.onChange?.(key, this.getEntry(key)));
  }

  #notifyStatus() {
    return this.#notify(() => this.#options.onStatus?.(this.status()));
  }

  /** @param {() => unknown} listener */
  async #notify(listener) {
    if (!this.#isOpen) return;
    const startedAt = now();
    try {
      await listener();
    } catch (error) {
      console.error("kvorum: a mirror's listener failed; the mirror is still running.", error);
    }
    this.#idleSince += now() - startedAt;
  }
}

/** @param {string} reason */
function stale(reason) {
  return { isCurrent: false, hasEnded: false, reason };
}

/**
 * Events can repeat, and the timestamp of a conditional write can differ between nodes. An equal
 * ETag is not enough: a single node that goes back to a copy of its files reuses ETags.
 * @param {Entry | undefined} before
 * @param {Entry | undefined} after
 */
function isSame(before, after) {
  if (!before || !after) return before === after;
  return Boolean(after.etag) && after.etag === before.etag && content(after) === content(before);
}

/** @param {Entry} entry */
function content({ siblings, expires, contentType }) {
  const values = siblings.map((value) => (value instanceof Uint8Array ? toBase64(value) : value));
  return `${expires?.getTime()} ${contentType} ${stringify(values, anyNumber)}`;
}

/** @param {Entry} entry */
function estimateBytes({ key, siblings }) {
  let bytes = ENTRY_OVERHEAD_BYTES + key.length;
  for (const value of siblings) {
    const isJson = typeof value !== 'string' && !(value instanceof Uint8Array);
    bytes += isJson ? BYTES_PER_JSON_CHARACTER * jsonLength(value) : value.length;
  }
  return bytes;
}

/**
 * JSON.stringify() is several times faster than stringify(), but refuses a bigint.
 * @param {unknown} document
 */
function jsonLength(document) {
  try {
    return JSON.stringify(document).length;
  } catch {
    return stringify(document, anyNumber).length;
  }
}

/**
 * Accepts even a number that was too large to parse, which must not end the mirror.
 * @type {import('./json.js').LiteralSource}
 */
const anyNumber = (_holder, _name, value) =>
  value === Infinity || value === -Infinity ? '0' : undefined;

/**
 * In Jest, structuredClone() is missing or returns objects from outside the sandbox.
 * @param {any} value
 * @returns {any}
 */
function copy(value) {
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Uint8Array) return value.slice();
  if (Array.isArray(value)) return value.map(copy);
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, copy(member)]));
}
