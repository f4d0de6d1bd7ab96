/** The number literals of a stored document. An instance writes one new document. */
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
