/**
 * Returns the SHA-256 of a text that must not be stored itself.
 * @param {string} name what messages call the text
 * @param {string} text
 */
export function sha256Hex(name: string, text: string): Promise<string>;
