// Operations on one key as the items of a batch, and their outcomes.

import { checkDuration, checkFlag, checkOptions, checkType, typeName } from './arguments.js';
import { utf8Length } from './bytes.js';
import { encodeValue, Entry } from './entry.js';
import { ConditionFailedError } from './errors.js';
import { parse, stringify } from './json.js';

/** @import { Result } from './call.js' */
/** @import { EncodedValue } from './entry.js' */
/** @import { Json } from './errors.js' */

/**
 * @typedef {object} ReadOptions
 * @property {number | string} [r] how many replicas must respond, such as 2 or 'all'
 * @property {boolean} [linearizable] whether the read is ordered with conditional writes
 */

/**
 * @typedef {object} ExpiryOptions
 * @property {number} [ttl] the value's lifetime in milliseconds
 * @property {Date} [expires] when the value expires
 * @property {number | string} [w] how many replicas must store the write, such as 2 or 'all'
 */

/**
 * @typedef {object} VersionOptions
 * @property {boolean} [keepTtl] keep the expiry of the current value
 * @property {string} [ifMatch] write only if the value has this ETag
 * @property {boolean} [ifAbsent] write only if the key has no value
 * @property {boolean} [ifPresent] write only if the key has a value
 * @property {string} [context] the context of the siblings that this write replaces
 * @property {string} [contentType] the media type of a string or of bytes
 */

/** @typedef {ExpiryOptions & VersionOptions} WriteOptions */

/**
 * @typedef {object} AddConditions
 * @property {number | bigint} [min] add only if the sum is at least this
 * @property {number | bigint} [max] add only if the sum is at most this
 * @property {boolean} [ifPresent] add only if the key has a value
 */

/** @typedef {ExpiryOptions & AddConditions} AddOptions */

/**
 * @typedef {object} RateLimitOptions
 * @property {number} rate the tokens gained in each period
 * @property {number} per the period in milliseconds
 * @property {number} [burst] the tokens in a full bucket; by default the rate
 * @property {number} [cost] the tokens that the call takes; by default 1
 * @property {number | string} [w] how many replicas must store the write, such as 2 or 'all'
 */

/**
 * @typedef {object} RateLimitDecision
 * @property {boolean} allowed whether the call was admitted. If not, it has consumed nothing
 * @property {number} remaining the whole tokens left after the call
 * @property {number} retryAfter the milliseconds until the same call would be admitted; 0 if it was
 * @property {number} resetAfter the milliseconds until the bucket is full again, rounded up
 */

export const READ_OPTIONS = ['r', 'linearizable'];
export const EXPIRY_OPTIONS = ['ttl', 'expires', 'w'];
export const ADD_OPTIONS = [...EXPIRY_OPTIONS, 'min', 'max', 'ifPresent'];
export const RATE_LIMIT_OPTIONS = ['rate', 'per', 'burst', 'cost', 'w'];
export const WRITE_OPTIONS = [
  ...EXPIRY_OPTIONS,
  'keepTtl',
  'ifMatch',
  'ifAbsent',
  'ifPresent',
  'context',
  'contentType',
];

const FLAG_FIELDS = new Map([
  ['linearizable', { name: 'r', value: 'linearizable' }],
  ['keepTtl', { name: 'ttl', value: 'keep' }],
  ['ifAbsent', { name: 'ifNoneMatch', value: '*' }],
  ['ifPresent', { name: 'ifMatch', value: '*' }],
]);
const ATOMIC_FIELDS = ['ifMatch', 'ifNoneMatch', 'add', 'rate', 'take'];

/** One request of a batch. The static methods take the arguments of the client's methods. */
export class Operation {
  #value;
  #fields;

  /**
   * @param {'get' | 'put' | 'delete' | 'patch'} op
   * @param {string} key
   * @param {Json} fields
   * @param {EncodedValue} [value]
   */
  constructor(op, key, fields, value) {
    checkType('A key', key, 'string');
    this.#value = value;
    this.#fields = fields;
    this.op = op;
    this.key = key;
    /** The operation as a line of NDJSON. */
    this.line = toLine({ op, key, ...fields }, value);
    this.bytes = utf8Length(this.line);
    /** Whether the operation has no condition, and is no add, rate limit or take. */
    this.plain = !ATOMIC_FIELDS.some((name) => name in fields);
    /** Whether it is an add or a rate limit, any number of which share a round. */
    this.isAdd = 'add' in fields || 'rate' in fields;
  }

  /**
   * @param {string} key
   * @param {ReadOptions} [options]
   */
  static get(key, options = {}) {
    return new Operation('get', key, toFields(options, READ_OPTIONS));
  }

  /**
   * @param {string} key
   * @param {unknown} value
   * @param {WriteOptions} [options]
   */
  static put(key, value, options = {}) {
    return putEncoded(key, encodeValue(value), options);
  }

  /**
   * @param {string} key
   * @param {WriteOptions} [options]
   */
  static delete(key, options = {}) {
    return new Operation('delete', key, toFields(options, WRITE_OPTIONS));
  }

  /**
   * @param {string} key
   * @param {WriteOptions} [options]
   */
  static expire(key, options = {}) {
    const fields = toFields(options, WRITE_OPTIONS);
    if (!fields.expires) fields.ttl ??= 'none';
    return new Operation('patch', key, fields);
  }

  /**
   * @param {string} key
   * @param {number | bigint} [amount]
   * @param {AddOptions} [options]
   */
  static add(key, amount = 1, options = {}) {
    checkInteger('The amount', amount);
    return new Operation('patch', key, { add: String(amount), ...toFields(options, ADD_OPTIONS) });
  }

  /**
   * @param {string} key
   * @param {RateLimitOptions} options
   */
  static rateLimit(key, options) {
    const fields = toFields(options, RATE_LIMIT_OPTIONS);
    checkInteger('rate', fields.rate);
    return new Operation('patch', key, { ...fields, per: `${checkDuration('per', fields.per)}ms` });
  }

  /**
   * @param {string} key
   * @param {WriteOptions} [options]
   */
  static take(key, options = {}) {
    return new Operation('delete', key, { take: true, ...toFields(options, WRITE_OPTIONS) });
  }

  /**
   * Returns the decision of a rate limit, which may be a refusal. It is undefined if the call has
   * failed, or is of another kind.
   * @param {Result} result
   * @returns {RateLimitDecision | undefined}
   */
  toDecision({ document, error }) {
    if (!('rate' in this.#fields)) return undefined;
    if (error instanceof ConditionFailedError) {
      const { remaining, retryAfterMs } = error.problem;
      // After the wait, the bucket holds exactly the cost.
      const resetAfter = retryAfterMs + refillTime(this.#fields, this.#fields.cost ?? 1);
      return { allowed: false, remaining, retryAfter: retryAfterMs, resetAfter };
    }
    if (!document) return undefined;
    const { remaining } = document;
    const resetAfter = refillTime(this.#fields, remaining);
    return { allowed: true, remaining, retryAfter: 0, resetAfter };
  }

  /** Whether a success has an entry. That of a delete has none, and need not stay in memory. */
  get hasEntry() {
    return this.op !== 'delete' || Boolean(this.#fields.take);
  }

  /**
   * Returns whether both are adds that have the same effect on a key in either order.
   * @param {Operation} other
   */
  commutesWith(other) {
    const [own, others] = [this.#fields, other.#fields];
    if (!('add' in own && 'add' in others) || 'min' in own || 'max' in own) return false;
    return Object.keys({ ...own, ...others }).every(
      (name) => name === 'add' || own[name]?.valueOf() === others[name]?.valueOf(),
    );
  }

  /**
   * Returns the entry that was read, written or taken, or throws the result's error.
   * @param {Result} result
   * @returns {Entry | undefined}
   */
  toEntry({ document, error }) {
    if (error) throw error;
    if (!document || !this.hasEntry) return undefined;
    if (!this.#value) return new Entry(document);
    // A node does not echo the value of a put.
    const { json, base64 } = this.#value;
    const { contentType } = this.#fields;
    return new Entry({ value: json && parse(json), valueBase64: base64, contentType, ...document });
  }
}

/** What became of one operation of a batch. A missing key is not a failure. */
export class Outcome {
  #operation;
  #result;
  #decision;

  /**
   * @param {Operation} operation
   * @param {Result} result
   */
  constructor(operation, { document, error }) {
    this.#operation = operation;
    this.#decision = operation.toDecision({ document, error });
    this.#result = this.#decision
      ? {}
      : { document: operation.hasEntry ? document : undefined, error };
    this.key = operation.key;
    this.failure = this.#result.error;
    this.succeeded = !this.failure;
  }

  /**
   * The entry that was read, written or taken. It is undefined after a delete, or if there was no
   * value. Reading it throws the failure, if any.
   */
  get entry() {
    return this.#operation.toEntry(this.#result);
  }

  /** The decision of a rate limit. Reading it throws the failure, if any, but a refusal is none. */
  get decision() {
    if (this.#decision) return this.#decision;
    throw this.failure ?? new TypeError('Only a rate limit has a decision; use entry instead');
  }
}

/**
 * @param {string} key
 * @param {EncodedValue} value
 * @param {WriteOptions} options
 */
export function putEncoded(key, value, options) {
  const fields = toFields(options, WRITE_OPTIONS);
  if (value.base64 !== undefined) fields.contentType ??= 'application/octet-stream';
  return new Operation('put', key, fields, value);
}

/**
 * Returns how long a bucket with so many tokens takes to fill. A double would round large limits.
 * @param {Json} limit
 * @param {number} tokens
 */
function refillTime({ rate, per, burst = rate }, tokens) {
  const period = BigInt(parseInt(per));
  return Number(((BigInt(burst) - BigInt(tokens)) * period + BigInt(rate) - 1n) / BigInt(rate));
}

/**
 * Appends the value as text, so that a large one is not scanned again.
 * @param {Json} fields
 * @param {EncodedValue} [value]
 */
function toLine(fields, value) {
  const head = stringify(fields);
  if (!value) return head;
  const member = value.json ? `"value":${value.json}` : `"valueBase64":"${value.base64}"`;
  return `${head.slice(0, -1)},${member}}`;
}

/**
 * @param {object} options
 * @param {string[]} known
 */
function toFields(options, known) {
  /** @type {Json} */
  const fields = {};
  for (const [option, value] of Object.entries(checkOptions(options, known))) {
    const field = toField(option, value);
    if (!field) continue;
    if (field.name in fields && fields[field.name] !== field.value) {
      throw new TypeError(`The option ${option} contradicts another one; set only one of them`);
    }
    fields[field.name] = field.value;
  }
  return fields;
}

/**
 * @param {string} name
 * @param {unknown} value
 */
function toField(name, value) {
  if (name === 'ifMatch' && !value) {
    throw new TypeError(
      'ifMatch has no ETag, which usually means that the key has no value. ' +
        'Use ifAbsent to create the key',
    );
  }
  if (value === undefined || value === null) return undefined;
  if (FLAG_FIELDS.has(name)) return checkFlag(name, value) ? FLAG_FIELDS.get(name) : undefined;
  if (name === 'ttl') return { name, value: `${Math.ceil(checkDuration(name, value))}ms` };
  if (['min', 'max', 'burst', 'cost'].includes(name)) checkInteger(name, value);
  if (name === 'expires' && !(typeName(value) === 'Date' && Number(value) >= 0)) {
    throw new TypeError(`expires must be a valid Date after 1970, got ${value}`);
  }
  return { name, value };
}

/**
 * @param {string} name
 * @param {unknown} value
 */
function checkInteger(name, value) {
  if (typeof value === 'number' && !Number.isSafeInteger(value)) {
    throw new RangeError(`${name} must be a safe integer or a bigint, got ${value}`);
  }
  if (!/^[+-]?\d+$/.test(String(value)))
    throw new TypeError(`${name} must be an integer, got ${typeName(value)}`);
}
