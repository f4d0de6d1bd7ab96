// The access token, which no message shows.

import { UnavailableError } from './errors.js';
import { Deferred, now, wait } from './time.js';

/** @typedef {() => string | Promise<string>} TokenSupplier */

const MAX_AGE = 1000;
/** Requests wait this long for a supplier that has been fast, rather than risk an expired token. */
const FAST_REFRESH = 20;
const INITIAL_REFRESH_TIMEOUT = 2000;
const MAX_REFRESH_TIMEOUT = 60_000;

/**
 * An HTTP library could quote an invalid header in its error.
 * @param {unknown} token
 * @param {string} [advice] ends the error's message
 */
export function checkToken(token, advice = '') {
  if (typeof token === 'string' && /^[!-~]+$/.test(token.trim())) return token.trim();
  throw new TypeError(`A token must be one word of printable ASCII characters${advice}`);
}

/** A fixed token, or one that is refreshed in the background once it is old or was rejected. */
export class Token {
  #supplier;
  #value = '';
  #isRejected = false;
  #isSupplierFast = true;
  #refreshStartedAt = -Infinity;
  /** When the refresh that supplied the value began. A late result must not replace a newer one. */
  #valueRequestedAt = -Infinity;
  #nextRefreshAt = -Infinity;
  #refreshTimeout = INITIAL_REFRESH_TIMEOUT;
  /** @type {Deferred | undefined} */
  #refreshing;
  /** @type {unknown} */
  #lastError;

  /** @param {string | TokenSupplier | undefined} token */
  constructor(token) {
    if (typeof token === 'function') this.#supplier = token;
    else if (token !== undefined) this.#value = checkToken(token);
  }

  /**
   * Starts a refresh if one is due.
   * @param {AbortSignal} signal
   * @returns {Promise<unknown> | undefined} what a request has to wait for, if anything
   */
  prepare(signal) {
    if (!this.#supplier) return undefined;
    if (now() >= this.#nextRefreshAt) void this.#refresh(this.#supplier);
    if (!this.#refreshing) return undefined;
    if (!this.#value || this.#isRejected) return this.#refreshing.promise;
    const grace = this.#isSupplierFast ? this.#refreshStartedAt + FAST_REFRESH - now() : 0;
    return grace > 0 ? wait(this.#refreshing.promise, grace, { signal }) : undefined;
  }

  /** @returns {Record<string, string>} */
  headers() {
    if (this.#value) return { Authorization: `Bearer ${this.#value}` };
    if (!this.#supplier) return {};
    const message = 'The request was not sent, because the token function failed';
    throw new UnavailableError(message, {}, { cause: this.#lastError });
  }

  /** @param {string | undefined} authorization the header that a node has rejected */
  invalidate(authorization) {
    if (authorization !== `Bearer ${this.#value}`) return;
    this.#isRejected = true;
    if (!this.#refreshing) this.#nextRefreshAt = -Infinity;
  }

  /**
   * Keeps the previous token if the supplier fails. A supplier that stalls is asked again.
   * @param {TokenSupplier} supplier
   */
  async #refresh(supplier) {
    const startedAt = now();
    this.#refreshStartedAt = startedAt;
    this.#nextRefreshAt = startedAt + this.#refreshTimeout;
    this.#refreshTimeout = Math.min(MAX_REFRESH_TIMEOUT, 2 * this.#refreshTimeout);
    this.#refreshing ??= new Deferred();
    try {
      const value = checkToken(await supplier());
      if (startedAt < this.#valueRequestedAt) return;
      this.#value = value;
      this.#valueRequestedAt = startedAt;
    } catch (error) {
      this.#lastError = error;
    }
    this.#isRejected = false;
    this.#isSupplierFast = now() - startedAt < FAST_REFRESH;
    this.#nextRefreshAt = now() + MAX_AGE;
    this.#refreshTimeout = INITIAL_REFRESH_TIMEOUT;
    this.#refreshing?.resolve();
    this.#refreshing = undefined;
  }
}
