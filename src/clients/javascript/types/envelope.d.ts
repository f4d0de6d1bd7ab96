/** @import { Entry } from './entry.js' */
/**
 * Returns the JSON of a done entry.
 * @param {{ id: string, fingerprint?: string }} runner
 * @param {unknown} [result] undefined if it cannot be stored
 */
export function encodeDone({ id, fingerprint }: {
    id: string;
    fingerprint?: string;
}, result?: unknown): string;
/**
 * Returns the stored result, or undefined if the key is absent or pending. Throws if the entry will
 * never have a result for this caller.
 * @param {Entry | undefined} entry
 * @param {string | undefined} fingerprint the caller's, hashed
 */
export function decodeResult(entry: Entry | undefined, fingerprint: string | undefined): any;
import type { Entry } from './entry.js';
