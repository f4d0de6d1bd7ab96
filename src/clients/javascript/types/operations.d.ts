/**
 * @param {string} key
 * @param {EncodedValue} value
 * @param {WriteOptions} options
 */
export function putEncoded(key: string, value: EncodedValue, options: WriteOptions): Operation;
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
export const READ_OPTIONS: string[];
export const EXPIRY_OPTIONS: string[];
export const ADD_OPTIONS: string[];
export const RATE_LIMIT_OPTIONS: string[];
export const WRITE_OPTIONS: string[];
/** One request of a batch. The static methods take the arguments of the client's methods. */
export class Operation {
    /**
     * @param {string} key
     * @param {ReadOptions} [options]
     */
    static get(key: string, options?: ReadOptions): Operation;
    /**
     * @param {string} key
     * @param {unknown} value
     * @param {WriteOptions} [options]
     */
    static put(key: string, value: unknown, options?: WriteOptions): Operation;
    /**
     * @param {string} key
     * @param {WriteOptions} [options]
     */
    static delete(key: string, options?: WriteOptions): Operation;
    /**
     * @param {string} key
     * @param {WriteOptions} [options]
     */
    static expire(key: string, options?: WriteOptions): Operation;
    /**
     * @param {string} key
     * @param {number | bigint} [amount]
     * @param {AddOptions} [options]
     */
    static add(key: string, amount?: number | bigint, options?: AddOptions): Operation;
    /**
     * @param {string} key
     * @param {RateLimitOptions} options
     */
    static rateLimit(key: string, options: RateLimitOptions): Operation;
    /**
     * @param {string} key
     * @param {WriteOptions} [options]
     */
    static take(key: string, options?: WriteOptions): Operation;
    /**
     * @param {'get' | 'put' | 'delete' | 'patch'} op
     * @param {string} key
     * @param {Json} fields
     * @param {EncodedValue} [value]
     */
    constructor(op: "get" | "put" | "delete" | "patch", key: string, fields: Json, value?: EncodedValue);
    op: "get" | "put" | "delete" | "patch";
    key: string;
    /** The operation as a line of NDJSON. */
    line: string;
    bytes: number;
    /** Whether the operation has no condition, and is no add, rate limit or take. */
    plain: boolean;
    /** Whether it is an add or a rate limit, any number of which share a round. */
    isAdd: boolean;
    /**
     * Returns the decision of a rate limit, which may be a refusal. It is undefined if the call has
     * failed, or is of another kind.
     * @param {Result} result
     * @returns {RateLimitDecision | undefined}
     */
    toDecision({ document, error }: Result): RateLimitDecision | undefined;
    /** Whether a success has an entry. That of a delete has none, and need not stay in memory. */
    get hasEntry(): boolean;
    /**
     * Returns whether both are adds that have the same effect on a key in either order.
     * @param {Operation} other
     */
    commutesWith(other: Operation): boolean;
    /**
     * Returns the entry that was read, written or taken, or throws the result's error.
     * @param {Result} result
     * @returns {Entry | undefined}
     */
    toEntry({ document, error }: Result): Entry | undefined;
    #private;
}
/** What became of one operation of a batch. A missing key is not a failure. */
export class Outcome {
    /**
     * @param {Operation} operation
     * @param {Result} result
     */
    constructor(operation: Operation, { document, error }: Result);
    key: string;
    failure: import("./errors.js").KvorumError | undefined;
    succeeded: boolean;
    /**
     * The entry that was read, written or taken. It is undefined after a delete, or if there was no
     * value. Reading it throws the failure, if any.
     */
    get entry(): Entry<any> | undefined;
    /** The decision of a rate limit. Reading it throws the failure, if any, but a refusal is none. */
    get decision(): RateLimitDecision;
    #private;
}
export type ReadOptions = {
    /**
     * how many replicas must respond, such as 2 or 'all'
     */
    r?: string | number | undefined;
    /**
     * whether the read is ordered with conditional writes
     */
    linearizable?: boolean | undefined;
};
export type ExpiryOptions = {
    /**
     * the value's lifetime in milliseconds
     */
    ttl?: number | undefined;
    /**
     * when the value expires
     */
    expires?: Date | undefined;
    /**
     * how many replicas must store the write, such as 2 or 'all'
     */
    w?: string | number | undefined;
};
export type VersionOptions = {
    /**
     * keep the expiry of the current value
     */
    keepTtl?: boolean | undefined;
    /**
     * write only if the value has this ETag
     */
    ifMatch?: string | undefined;
    /**
     * write only if the key has no value
     */
    ifAbsent?: boolean | undefined;
    /**
     * write only if the key has a value
     */
    ifPresent?: boolean | undefined;
    /**
     * the context of the siblings that this write replaces
     */
    context?: string | undefined;
    /**
     * the media type of a string or of bytes
     */
    contentType?: string | undefined;
};
export type WriteOptions = ExpiryOptions & VersionOptions;
export type AddConditions = {
    /**
     * add only if the sum is at least this
     */
    min?: number | bigint | undefined;
    /**
     * add only if the sum is at most this
     */
    max?: number | bigint | undefined;
    /**
     * add only if the key has a value
     */
    ifPresent?: boolean | undefined;
};
export type AddOptions = ExpiryOptions & AddConditions;
export type RateLimitOptions = {
    /**
     * the tokens gained in each period
     */
    rate: number;
    /**
     * the period in milliseconds
     */
    per: number;
    /**
     * the tokens in a full bucket; by default the rate
     */
    burst?: number | undefined;
    /**
     * the tokens that the call takes; by default 1
     */
    cost?: number | undefined;
    /**
     * how many replicas must store the write, such as 2 or 'all'
     */
    w?: string | number | undefined;
};
export type RateLimitDecision = {
    /**
     * whether the call was admitted. If not, it has consumed nothing
     */
    allowed: boolean;
    /**
     * the whole tokens left after the call
     */
    remaining: number;
    /**
     * the milliseconds until the same call would be admitted; 0 if it was
     */
    retryAfter: number;
    /**
     * the milliseconds until the bucket is full again, rounded up
     */
    resetAfter: number;
};
import type { EncodedValue } from './entry.js';
import type { Result } from './call.js';
import { Entry } from './entry.js';
import type { Json } from './errors.js';
