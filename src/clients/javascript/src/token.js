// The access token, which no message shows.

import { UnavailableError } from './errors.js';
import { now } from './time.js';

/** @param {unknown} token */
export function checkedToken(token) {
  // fetch would quote an invalid header in its error.
  if (typeof token === 'string' && /^[!-~]+$/.test(token.trim())) return token.trim();
  throw new TypeError('A token must be one word of printable ASCII characters');
}

/** A fixed token, or one that a function supplies once it is a second old or was rejected. */
export class Token {
  #supplier;
  #text;
  #renewedAt = -Infinity;
  /** @type {Promise<void> | undefined} */
  #renewal;
  /** @type {unknown} */
  #trouble;

  /** @param {string | (() => string | Promise<string>) | undefined} token */
  constructor(token) {
    this.#supplier = typeof token === 'function' ? token : undefined;
    this.#text = token === undefined || this.#supplier ? '' : checkedToken(token);
  }

  rejected() {
    this.#renewedAt = -Infinity;
  }

  /** @returns {Promise<Record<string, string>>} */
  async headers() {
    if (this.#supplier && now() - this.#renewedAt > 1000) {
      await (this.#renewal ??= this.#renew().finally(() => { this.#renewal = undefined; }));
    }
    if (this.#supplier && !this.#text) {
      throw new UnavailableError('The request was not sent, because the token function failed', {}, { cause: this.#trouble });
    }
    return this.#text ? { Authorization: `Bearer ${this.#text}` } : {};
  }

  /** Keeps the previous token if the supplier fails. */
  async #renew() {
    try {
      this.#text = checkedToken(await this.#supplier?.());
    } catch (failure) {
      this.#trouble = failure;
    }
    this.#renewedAt = now();
  }
}
