// A local copy of a prefix.

import { checkOptions, RejectedError } from './errors.js';
import { stringify } from './json.js';
import { Entry } from './operations.js';
import { now } from './time.js';
import { Follower, SILENCE } from './watch.js';

/**
 * A mirror that is not current has a reason, and catches up by itself unless it has ended.
 * @typedef {{ isCurrent: boolean, hasEnded: boolean, reason: string }} MirrorStatus
 */
/**
 * @typedef {import('./call.js').CallOptions & {
 *   onChange?: (key: string, entry: Entry | undefined) => unknown, onStatus?: (status: MirrorStatus) => unknown, maxBytes?: number
 * }} MirrorOptions
 */

// The usual time between a node's synced events.
const SYNCED_INTERVAL = 3500;
const LOADING = 'The keys are being loaded';
const OVERDUE = `The mirror is over ${SILENCE / 1000} seconds behind. Check for a slow listener`;

const behind = (/** @type {string} */ reason, hasEnded = false) => ({ isCurrent: false, hasEnded, reason });

/**
 * An estimate of the memory that an entry takes.
 * @param {Entry} entry
 */
const sizeOf = ({ key, siblings }) => siblings.reduce(
  (sum, value) => sum + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 8 * stringify(value).length),
  600 + key.length);

/** A read-only map of the keys with a prefix to their values, which a watch keeps current. It hands out copies. */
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
  /** When the node sent the last synced event, which may then have waited for hours behind slow listeners. */
  #syncedAt = 0;
  /** When that event was applied, plus the time spent in listeners since. */
  #idleSince = -Infinity;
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
    const entry = this.#entries.get(key)?.entry;
    const siblings = entry?.siblings.map((value) => ({ value: typeof value === 'object' ? structuredClone(value) : value }));
    return entry && new Entry({ ...entry, siblings });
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
    for (const key of this.#entries.keys()) yield [key, this.get(key)];
  }

  isCurrent() {
    return this.status().isCurrent;
  }

  /** @returns {MirrorStatus} */
  status() {
    const { aborted, reason } = this.#follower.signal;
    if (aborted) return behind(reason?.message ?? 'The mirror or its client was closed', true);
    // No event reports this if the process was paused, or if a listener holds up the events.
    return this.#status.isCurrent ? this.#statusByAge() : this.#status;
  }

  #statusByAge() {
    return now() - this.#syncedAt > SILENCE ? behind(OVERDUE) : { isCurrent: true, hasEnded: false, reason: '' };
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
      // A mirror that was idle for a second has no backlog. Otherwise all time in listeners beyond the interval counts as lag.
      const idle = now() - this.#idleSince;
      this.#syncedAt = idle >= 1000 ? now() : Math.min(now(), this.#syncedAt + idle + SYNCED_INTERVAL);
      this.#idleSince = now();
    }
    const wasCurrent = this.#status.isCurrent;
    this.#status = type === 'synced' ? this.#statusByAge() : behind(problem?.message ?? LOADING);
    if (this.#status.isCurrent !== wasCurrent) await this.#tell(() => this.#options.onStatus?.(this.status()));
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
    await this.#tell(() => this.#options.onChange?.(key, this.getEntry(key)));
  }

  /** @param {() => unknown} listener */
  async #tell(listener) {
    const begun = now();
    try {
      if (this.#loaded) await listener();
    } catch (failure) {
      console.error('kvorum: a mirror\'s listener failed; the mirror is still running.', failure);
    }
    this.#idleSince += now() - begun;
  }
}
