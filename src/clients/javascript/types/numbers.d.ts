/**
 * Returns the value's JSON if it is stored in just that form. Most documents are, and then their
 * numbers need no care.
 * @param {unknown} value
 * @param {string} response the node's response to the read
 */
export function stringifyIfExact(value: unknown, response: string): string | undefined;
/**
 * The number literals of a stored document. An instance writes one new document. It follows only
 * the numbers that are somewhere in the document spelt otherwise than JavaScript would.
 */
export class StoredNumbers {
    /**
     * @param {string} response the node's response to the read
     * @param {unknown} value the parsed value, before the application changes it
     */
    constructor(response: string, value: unknown);
    /** Returns the stored document in the layout of stringify(). */
    original(): string;
    /**
     * Returns the new document as JSON. Throws rather than guess at digits.
     * @param {unknown} document
     */
    stringify(document: unknown): string;
    #private;
}
