// What the JavaScript callers share: the arguments of a call.

import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';

const CONCURRENT_CALLS = 64;
const COUNTERS = 10;
// So many calls in so many seconds are never reached, and the key of the limit lasts from one call to the next.
export const RATE = 1_000_000;
export const RATE_SECONDS = 86_400;
export const ONCE_SECONDS = 5;
export const LEASE_SECONDS = 30;

/** @typedef {() => unknown} Call */

export class Row {
  /** @type {(() => unknown)[]} */
  closers = [];

  /** @param {{ call: string, kind: string, file: string, key: string, count: number }} parameters */
  constructor({ call, kind, file, key, count }) {
    this.call = call;
    this.kind = kind;
    this.key = key;
    this.count = count;
    this.value = this.decode(readFileSync(file));
  }

  keys() {
    return Array.from({ length: this.count || CONCURRENT_CALLS }, (_, number) => this.key + String(number).padStart(7, '0'));
  }

  counters() {
    return Array.from({ length: this.count }, (_, number) => this.key + (number % COUNTERS));
  }

  newKey() {
    return this.key + randomUUID();
  }

  /**
   * @param {Buffer} data
   * @returns {any}
   */
  decode(data) {
    if (this.kind === 'bytes') return data;
    return this.kind === 'text' || this.kind === 'utf8' ? data.toString() : JSON.parse(data.toString());
  }

  /** @param {unknown} value */
  encode(value) {
    return typeof value === 'string' || Buffer.isBuffer(value) ? value : JSON.stringify(value);
  }
}

/** @param {any} document */
export function nextVersion(document) {
  document.version++;
  return document;
}

/**
 * @template T
 * @param {AsyncIterable<T>} items
 */
export async function collected(items) {
  const all = [];
  for await (const item of items) all.push(item);
  return all;
}
