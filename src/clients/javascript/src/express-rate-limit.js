// The entry point kvorum/express-rate-limit.
//
// Its CommonJS bundle is separate from the client's, so it must not rely on the client's classes.

import { checkDuration, checkOptions } from './arguments.js';
import { throwServerError } from './express/errors.js';
import { Namespace } from './express/namespace.js';
import { ADD_ENTRY } from './symbols.js';

/** @typedef {{ totalHits: number, resetTime: Date | undefined }} Hits */

/** A store for express-rate-limit. Each count is a key that expires with its window. */
export class KvorumRateLimitStore {
  #kv;
  #namespace;
  /** @type {number | undefined} */
  #windowMs;

  /**
   * @param {import('./client.js').Kvorum} kv a client, which the application still has to close
   * @param {{ prefix?: string }} [options] limiters with the same prefix and window share counts
   */
  constructor(kv, options = {}) {
    const { prefix = 'express-rate-limit:' } = checkOptions(options, ['prefix']);
    this.#namespace = new Namespace(kv, prefix, 'KvorumRateLimitStore');
    this.#kv = kv;
    /** @readonly */
    this.prefix = prefix;
  }

  /** @param {{ windowMs: number }} options */
  init({ windowMs }) {
    this.#windowMs = windowMs;
  }

  /**
   * @param {string} key
   * @returns {Promise<Hits | undefined>}
   */
  async get(key) {
    const read = this.#kv.getEntry(this.#nameOf(key), { linearizable: true });
    const entry = await read.catch(throwServerError);
    return entry && toHits(entry);
  }

  /**
   * @param {string} key
   * @returns {Promise<Hits>}
   */
  async increment(key) {
    const add = this.#kv[ADD_ENTRY](this.#nameOf(key), 1, { ttl: this.#windowMs });
    return toHits(await add.catch(throwServerError));
  }

  /**
   * A refund after the window's end has nothing to refund, and must not create a key.
   * @param {string} key
   */
  async decrement(key) {
    await this.#kv.add(this.#nameOf(key), -1, { ifPresent: true, min: 0 }).catch((error) => {
      if (error.code !== 'precondition_failed') throwServerError(error);
    });
  }

  /** @param {string} key */
  async resetKey(key) {
    await this.#namespace.delete(this.#nameOf(key)).catch(throwServerError);
  }

  async resetAll() {
    await this.#namespace.clear().catch(throwServerError);
  }

  /**
   * A key keeps its first expiry, so limiters with different windows must not share one.
   * @param {string} key
   */
  #nameOf(key) {
    const windowMs = checkDuration('The windowMs that rateLimit() gives its store', this.#windowMs);
    return this.#namespace.nameOf(`${windowMs}:${key}`);
  }
}

/** @param {import('./entry.js').Entry} entry */
function toHits({ value, expires }) {
  return { totalHits: Number(value), resetTime: expires };
}
