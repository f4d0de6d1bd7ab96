// A local copy of a prefix.

import { checkOptions, RejectedError } from './errors.js';
import { stringify } from './json.js';
import { now } from './time.js';
import { Follower, SILENCE } from './watch.js';

/** @import { Entry } from './operations.js' */
/**
 * A mirror that is not current has a reason, and catches up by itself unless it has ended.
 * @typedef {{ isCurrent: boolean, hasEnded: boolean, reason: string }} MirrorStatus
 */
/**
 * @typedef {import('./call.js').CallOptions & {
 *   onChange?: (key: string, entry: Entry | undefined) => unknown, onStatus?: (status: MirrorStatus) => unknown, maxBytes?: number
 * }} MirrorOptions
 */

const LOADING = 'The keys are being loaded';

const behind = (/** @type {string} */ reason, hasEnded = false) => ({ isCurrent: false, hasEnded, reason });

/**
 * An estimate of the memory that an entry takes.
 * @param {Entry} entry
 */
const sizeOf = ({ key, siblings }) => siblings.reduce(
  (sum, value) => sum + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 8 * stringify(value).length),
  600 + key.length);

/** A read-only map of the keys with a prefix to their values, which a watch keeps current. */
export class Mirror {
  #follower;
  #options;
  /** @type {Map<string, { entry: Entry, size: number }>} */
  #entries = new Map();
  #bytes = 0;
  /**
   * During a resync, the keys that it has not named yet.
   * @type {Set<string>}
   */
  #unnamed = new Set();
  #status = behind(LOADING);
  #syncedAt = 0;
  #loaded = false;

  /** @param {Follower} follower @param {MirrorOptions} options */
  constructor(follower, options) {
    this.#follower = follower;
    this.#options = options;
  }

  /** @param {import('./transport.js').Transport} transport @param {string} prefix @param {MirrorOptions} options */
  static async open(transport, prefix, options) {
    checkOptions(options, ['onChange', 'onStatus', 'maxBytes', 'timeout', 'signal']);
    const follower = new Follower(transport, prefix, { state: true, timeout: options.timeout, signal: options.signal });
    const mirror = new Mirror(follower, options);
    try {
      while (!mirror.#status.isCurrent) await mirror.#apply(await follower.progress());
    } catch (failure) {
      follower.stop(failure);
      throw failure;
    }
    mirror.#loaded = true;
    void mirror.#keepCurrent();
    return mirror;
  }

  /** @param {string} key */
  get(key) {
    return this.getEntry(key)?.value;
  }

  /** @param {string} key */
  getEntry(key) {
    return this.#entries.get(key)?.entry;
  }

  /** @param {string} key */
  has(key) {
    return this.#entries.has(key);
  }

  get size() {
    return this.#entries.size;
  }

  /** @returns {IterableIterator<[string, any]>} */
  *[Symbol.iterator]() {
    for (const [key, { entry }] of this.#entries) yield [key, entry.value];
  }

  isCurrent() {
    return this.status().isCurrent;
  }

  /** @returns {MirrorStatus} */
  status() {
    const { aborted, reason } = this.#follower.signal;
    if (aborted) return behind(reason?.message ?? 'The mirror or its client was closed', true);
    // No event reports this if the process was paused, or if a listener holds up the events.
    const isOverdue = this.#status.isCurrent && now() - this.#syncedAt > SILENCE;
    return isOverdue ? behind(`The mirror last synchronized over ${SILENCE / 1000} seconds ago. Check for a slow listener`) : this.#status;
  }

  /** Ends the watch. The keys remain readable. */
  close() {
    this.#follower.stop();
  }

  async #keepCurrent() {
    try {
      for (let event = await this.#follower.next(); event; event = await this.#follower.next()) await this.#apply(event);
    } catch (failure) {
      this.#follower.stop(failure);
      if (this.#options.signal?.aborted) return;
      console.warn('kvorum: a mirror has stopped updating.', failure);
      await this.#tell(() => this.#options.onStatus?.(this.status()));
    }
  }

  /** @param {import('./watch.js').WatchEvent} event */
  async #apply({ type, key, entry, problem }) {
    if (key !== undefined) return this.#set(key, entry);
    if (type === 'resync') this.#unnamed = new Set(this.#entries.keys());
    if (type === 'synced') {
      for (const gone of this.#unnamed) await this.#set(gone, undefined);
      this.#syncedAt = now();
    }
    const wasCurrent = this.#status.isCurrent;
    this.#status = type === 'synced' ? { isCurrent: true, hasEnded: false, reason: '' } : behind(problem?.message ?? LOADING);
    if (this.#status.isCurrent !== wasCurrent) await this.#tell(() => this.#options.onStatus?.(this.#status));
  }

  /** @param {string} key @param {Entry | undefined} entry */
  async #set(key, entry) {
    this.#unnamed.delete(key);
    const before = this.#entries.get(key);
    // Events can repeat.
    if (entry ? entry.etag && entry.etag === before?.entry.etag : !before) return;
    const [size, { maxBytes = 256 << 20 }] = [entry ? sizeOf(entry) : 0, this.#options];
    this.#bytes += size - (before?.size ?? 0);
    if (this.#bytes > maxBytes) {
      const detail = `The mirror exceeds its limit of ${maxBytes} bytes. Use a longer prefix, or increase maxBytes`;
      throw new RejectedError(detail, { code: 'too_large' });
    }
    if (entry) this.#entries.set(key, { entry, size });
    else this.#entries.delete(key);
    await this.#tell(() => this.#options.onChange?.(key, entry));
  }

  /** @param {() => unknown} listener */
  async #tell(listener) {
    try {
      if (this.#loaded) await listener();
    } catch (failure) {
      console.error('kvorum: a mirror\'s listener failed; the mirror is still running.', failure);
    }
  }
}
