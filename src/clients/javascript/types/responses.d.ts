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
/** Splits NDJSON into lines. A line beyond the limit comes out empty, so that it fails alone. */
export class LineSplitter {
    /** @param {number} limit */
    constructor(limit: number);
    /** The text after the last line break. */
    rest: string;
    hasDroppedLine: boolean;
    /**
     * Returns the lines that the chunk completes.
     * @param {string} chunk
     */
    add(chunk: string): string[];
    #private;
}
import type { Json } from './errors.js';
import type { Call } from './call.js';
import type { Result } from './call.js';
