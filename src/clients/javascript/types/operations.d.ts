/** @param {unknown} value @returns {Json} */
export function encode(value: unknown): Json;
/** @import { Json } from './errors.js' */
/** @typedef {{ r?: number | string, linearizable?: boolean }} ReadOptions */
/** @typedef {{ ttl?: number, expires?: Date, w?: number | string }} ExpiryOptions */
/** @typedef {ExpiryOptions & { min?: number | bigint, max?: number | bigint }} AddOptions */
/**
 * @typedef {ExpiryOptions & {
 *   keepTtl?: boolean, ifMatch?: string, ifAbsent?: boolean, ifPresent?: boolean, context?: string, contentType?: string
 * }} WriteOptions
 */
export const EXPIRY_OPTIONS: string[];
/** A key with its value. There are several siblings only in a cluster that keeps concurrent writes. */
export class Entry {
    /** @param {Json} answer */
    constructor(answer: Json);
    /** @type {string} */
    key: string;
    /** @type {any[]} */
    siblings: any[];
    /** @type {string | undefined} */
    etag: string | undefined;
    expires: Date | undefined;
    /** @type {string | undefined} */
    contentType: string | undefined;
    /** @type {string | undefined} */
    timestamp: string | undefined;
    /** @type {string | undefined} */
    context: string | undefined;
    /** The only value, or undefined if a watch did not ask for values. Reading it throws SiblingsError if there are several. */
    value: any;
}
/** One request of a batch. Create it with the static methods, which take the arguments of the client's methods. */
export class Operation {
    /** @param {string} key @param {ReadOptions} [options] */
    static get(key: string, options?: ReadOptions): Operation;
    /** @param {string} key @param {unknown} value @param {WriteOptions} [options] */
    static put(key: string, value: unknown, options?: WriteOptions): Operation;
    /** @param {string} key @param {WriteOptions} [options] */
    static delete(key: string, options?: WriteOptions): Operation;
    /** @param {string} key @param {WriteOptions} [options] */
    static expire(key: string, options?: WriteOptions): Operation;
    /** @param {string} key @param {number | bigint} [amount] @param {AddOptions} [options] */
    static add(key: string, amount?: number | bigint, options?: AddOptions): Operation;
    /** @param {string} key @param {WriteOptions} [options] */
    static take(key: string, options?: WriteOptions): Operation;
    /** @param {'get' | 'put' | 'delete' | 'patch'} op @param {string} key @param {Json} fields */
    constructor(op: "get" | "put" | "delete" | "patch", key: string, fields: Json);
    op: "get" | "put" | "delete" | "patch";
    key: string;
    line: string;
    bytes: number;
    /** Whether it has no condition, and is neither an add nor a take. */
    plain: boolean;
    yieldsEntry: boolean;
}
/** What became of one operation of a batch. A missing key is not a failure. */
export class Outcome {
    /** @param {Operation} operation @param {Json | KvorumError} result */
    constructor(operation: Operation, result: Json | KvorumError);
    key: string;
    failure: KvorumError | undefined;
    succeeded: boolean;
    /** The entry that was read, written or taken; undefined after a delete, or if there was no value. Throws the failure, if any. */
    get entry(): Entry | undefined;
    #private;
}
export type ReadOptions = {
    r?: number | string;
    linearizable?: boolean;
};
export type ExpiryOptions = {
    ttl?: number;
    expires?: Date;
    w?: number | string;
};
export type AddOptions = ExpiryOptions & {
    min?: number | bigint;
    max?: number | bigint;
};
export type WriteOptions = ExpiryOptions & {
    keepTtl?: boolean;
    ifMatch?: string;
    ifAbsent?: boolean;
    ifPresent?: boolean;
    context?: string;
    contentType?: string;
};
import type { Json } from './errors.js';
import { KvorumError } from './errors.js';
