// Operations on one key as the items of a batch, and their results.

import { checkOptions, KvorumError, RejectedError, SiblingsError } from './errors.js';
import { parse, stringify } from './json.js';
import { millis } from './time.js';

/** @import { Json } from './errors.js' */
/** @typedef {{ r?: number | string, linearizable?: boolean }} ReadOptions */
/** @typedef {{ ttl?: number, expires?: Date, w?: number | string }} ExpiryOptions */
/** @typedef {ExpiryOptions & { min?: number | bigint, max?: number | bigint }} AddOptions */
/**
 * @typedef {ExpiryOptions & {
 *   keepTtl?: boolean, ifMatch?: string, ifAbsent?: boolean, ifPresent?: boolean, context?: string, contentType?: string
 * }} WriteOptions
 */

export const EXPIRY_OPTIONS = ['ttl', 'expires', 'w'];
const WRITE_OPTIONS = [...EXPIRY_OPTIONS, 'keepTtl', 'ifMatch', 'ifAbsent', 'ifPresent', 'context', 'contentType'];

/**
 * The options that are true or false, and the field that each of them sets.
 * @type {Record<string, [string, string]>}
 */
const FLAGS = {
  linearizable: ['r', 'linearizable'], keepTtl: ['ttl', 'keep'], ifAbsent: ['ifNoneMatch', '*'], ifPresent: ['ifMatch', '*'],
};

/** @param {Json} options @param {string[]} known */
function fieldsOf(options, known) {
  checkOptions(options, known);
  if ('ifMatch' in options && !options.ifMatch) {
    throw new TypeError('ifMatch has no ETag, which usually means that the key has no value. Use ifAbsent to create the key');
  }
  /** @type {Json} */
  const fields = {};
  for (const [option, given] of Object.entries(options)) {
    if (given === undefined || given === null || (option in FLAGS && !given)) continue;
    if (option === 'expires' && !(given instanceof Date && given.getTime() >= 0)) {
      throw new TypeError(`expires must be a Date, got ${given}`);
    }
    const [name, value] = FLAGS[option] ?? [option, option === 'ttl' ? `${Math.ceil(millis('ttl', given))}ms` : given];
    if ((fields[name] ??= value) !== value) throw new TypeError(`The option ${option} contradicts another one; set only one of them`);
  }
  return fields;
}

/** @param {unknown} value @returns {Json} */
export function encode(value) {
  if (['undefined', 'function', 'symbol'].includes(typeof value)) {
    throw new TypeError(`A value must be a string, bytes or JSON, got ${typeof value}`);
  }
  if (!ArrayBuffer.isView(value) && !(value instanceof ArrayBuffer)) return { value };
  const bytes = value instanceof ArrayBuffer ? new Uint8Array(value) : new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  let binary = '';
  for (let at = 0; at < bytes.length; at += 8192) binary += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return { valueBase64: btoa(binary), contentType: 'application/octet-stream' };
}

/** @param {Json} holder */
function decode({ value, valueBase64, contentType = 'text/' }) {
  if (valueBase64 !== undefined) return Uint8Array.from(atob(valueBase64), (letter) => letter.charCodeAt(0));
  // A node sends all bytes that are valid UTF-8 as a string.
  return typeof value === 'string' && !/^text\//i.test(contentType) ? new TextEncoder().encode(value) : value;
}

/** A key with its value. There are several siblings only in a cluster that keeps concurrent writes. */
export class Entry {
  /** @param {Json} answer */
  constructor(answer) {
    /** @type {string} */
    this.key = answer.key;
    /** @type {any[]} */
    this.siblings = (answer.siblings ?? [answer]).map(decode).filter((/** @type {unknown} */ value) => value !== undefined);
    /** @type {string | undefined} */
    this.etag = answer.etag;
    this.expires = answer.expires ? new Date(answer.expires) : undefined;
    /** @type {string | undefined} */
    this.contentType = answer.contentType;
    /** @type {string | undefined} */
    this.timestamp = answer.timestamp;
    /** @type {string | undefined} */
    this.context = answer.context;
    /** The only value, or undefined if a watch did not ask for values. Reading it throws SiblingsError if there are several. */
    this.value = this.siblings[0];
    if (this.siblings.length <= 1) return;
    const detail = `The key "${this.key}" has ${this.siblings.length} siblings (conflicting values). Merge the siblings of `
      + 'getEntry(key), and write the result with the entry\'s context';
    Object.defineProperty(this, 'value', { enumerable: false, get() { throw new SiblingsError(detail); } });
  }
}

/** One request of a batch. Create it with the static methods, which take the arguments of the client's methods. */
export class Operation {
  /** @param {'get' | 'put' | 'delete' | 'patch'} op @param {string} key @param {Json} fields */
  constructor(op, key, fields) {
    if (typeof key !== 'string') throw new TypeError(`A key must be a string, got ${typeof key}`);
    this.op = op;
    this.key = key;
    this.line = stringify({ op, key, ...fields });
    this.bytes = new TextEncoder().encode(this.line).length;
    /** Whether it has no condition, and is neither an add nor a take. */
    this.plain = !['ifMatch', 'ifNoneMatch', 'add', 'take'].some((name) => name in fields);
    this.yieldsEntry = op !== 'delete' || 'take' in fields;
  }

  /** @param {string} key @param {ReadOptions} [options] */
  static get(key, options = {}) {
    return new Operation('get', key, fieldsOf(options, ['r', 'linearizable']));
  }

  /** @param {string} key @param {unknown} value @param {WriteOptions} [options] */
  static put(key, value, options = {}) {
    return new Operation('put', key, { ...encode(value), ...fieldsOf(options, WRITE_OPTIONS) });
  }

  /** @param {string} key @param {WriteOptions} [options] */
  static delete(key, options = {}) {
    return new Operation('delete', key, fieldsOf(options, WRITE_OPTIONS));
  }

  /** @param {string} key @param {WriteOptions} [options] */
  static expire(key, options = {}) {
    return new Operation('patch', key, { ttl: options.expires ? undefined : 'none', ...fieldsOf(options, WRITE_OPTIONS) });
  }

  /** @param {string} key @param {number | bigint} [amount] @param {AddOptions} [options] */
  static add(key, amount = 1, options = {}) {
    if ([amount, options.min, options.max].some((number) => typeof number === 'number' && !Number.isSafeInteger(number))) {
      throw new RangeError('The amount and bounds of an add must be integers, and bigints beyond Number.MAX_SAFE_INTEGER');
    }
    return new Operation('patch', key, { add: String(amount), ...fieldsOf(options, [...EXPIRY_OPTIONS, 'min', 'max']) });
  }

  /** @param {string} key @param {WriteOptions} [options] */
  static take(key, options = {}) {
    return new Operation('delete', key, { take: true, ...fieldsOf(options, WRITE_OPTIONS) });
  }
}

/** What became of one operation of a batch. A missing key is not a failure. */
export class Outcome {
  #operation;
  #answer;

  /** @param {Operation} operation @param {Json | KvorumError} result */
  constructor(operation, result) {
    const isMissing = result instanceof RejectedError && result.code === 'not_found';
    this.key = operation.key;
    this.failure = result instanceof KvorumError && !isMissing ? result : undefined;
    this.succeeded = !this.failure;
    this.#operation = operation;
    this.#answer = result instanceof KvorumError || !operation.yieldsEntry ? undefined : result;
  }

  /** The entry that was read, written or taken; undefined after a delete, or if there was no value. Throws the failure, if any. */
  get entry() {
    if (this.failure) throw this.failure;
    const { value, valueBase64, contentType } = this.#operation.op === 'put' ? parse(this.#operation.line) : /** @type {Json} */ ({});
    return this.#answer && new Entry({ value, valueBase64, contentType, ...this.#answer });
  }
}
