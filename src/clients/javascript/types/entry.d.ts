/** @import { Json } from './errors.js' */
/** @typedef {{ json?: string, base64?: string }} EncodedValue */
/**
 * @param {unknown} value
 * @returns {EncodedValue}
 */
export function encodeValue(value: unknown): EncodedValue;
/**
 * Returns a value that has followed its line, as the application would get it from within the line.
 * @param {Uint8Array} bytes
 * @param {Json} document
 */
export function readDetached(bytes: Uint8Array, { contentType }: Json): string | Uint8Array<ArrayBufferLike>;
/**
 * A key with its value.
 * @template [T=any]
 */
export class Entry<T = any> {
    /** @param {Json} document */
    constructor(document: Json);
    /** @type {string} */
    key: string;
    /**
     * All values. There are several only in a cluster that keeps concurrent writes.
     * @type {T[]}
     */
    siblings: T[];
    /** @type {string | undefined} */
    etag: string | undefined;
    expires: Date | undefined;
    /** @type {string | undefined} */
    contentType: string | undefined;
    /** @type {string | undefined} */
    timestamp: string | undefined;
    /** @type {string | undefined} */
    context: string | undefined;
    /** The only value. Reading it throws SiblingsError if there are several. */
    value: T;
}
export type EncodedValue = {
    json?: string;
    base64?: string;
};
import type { Json } from './errors.js';
