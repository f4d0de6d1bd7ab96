/**
 * Returns a line's document for one of the calls that share it. They must not share a mutable value.
 * @param {Line} line
 * @param {{ isFirst: boolean }} call
 */
export function documentOf({ text, document, value }: Line, { isFirst }: {
    isFirst: boolean;
}): Json | undefined;
/**
 * Returns undefined for what is not JSON, such as a proxy's page or a truncated line.
 * @param {string} text
 * @returns {Json | undefined}
 */
export function parseDocument(text: string): Json | undefined;
/**
 * Returns undefined unless the document is a node's result for this call.
 * @param {Call} call
 * @param {Json | undefined} document
 * @param {string} text
 * @returns {Result | undefined}
 */
export function toResult({ operation, write }: Call, document: Json | undefined, text: string): Result | undefined;
/** @import { Call, Result } from './call.js' */
/** @import { Json } from './errors.js' */
/**
 * @typedef {object} Line
 * @property {string} text
 * @property {Json} [document] undefined unless the text is JSON
 * @property {Uint8Array} [value] the bytes that have followed the line
 */
export const DETACHED_TYPE: "application/vnd.kvorum.detached";
/**
 * Splits a response into lines. In the detached form, a line can have `bytes` in place of a large
 * value, which then follows the line as it is, with an end marker. A result beyond the limit comes
 * out empty, so that it fails alone.
 */
export class LineSplitter {
    /** @param {number} limit */
    constructor(limit: number);
    hasDroppedLine: boolean;
    /** Whether the end marker of the last value is missing so far. */
    get isInValue(): boolean;
    /**
     * Returns the lines that the chunk completes.
     * @param {Uint8Array} chunk
     */
    add(chunk: Uint8Array): Line[];
    /** Returns what follows the last complete line. A truncated value makes it empty. */
    end(): Line;
    #private;
}
export type Line = {
    text: string;
    /**
     * undefined unless the text is JSON
     */
    document?: Json | undefined;
    /**
     * the bytes that have followed the line
     */
    value?: Uint8Array<ArrayBufferLike> | undefined;
};
import type { Json } from './errors.js';
import type { Call } from './call.js';
import type { Result } from './call.js';
