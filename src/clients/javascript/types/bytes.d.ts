/**
 * Returns a view of the value's bytes, or undefined if the value is not binary.
 * @param {unknown} value
 */
export function asBytes(value: unknown): Uint8Array<ArrayBufferLike> | undefined;
/** @param {Uint8Array} bytes */
export function toBase64(bytes: Uint8Array): string;
/**
 * @param {string} text
 * @returns {Uint8Array}
 */
export function fromBase64(text: string): Uint8Array;
/**
 * @param {string} text
 * @returns {Uint8Array}
 */
export function toUtf8(text: string): Uint8Array;
/**
 * Replaces what is not valid UTF-8 with U+FFFD, and keeps a byte order mark.
 * @param {Uint8Array[]} chunks
 */
export function fromUtf8(chunks: Uint8Array[]): string;
/** @param {string} text */
export function utf8Length(text: string): number;
/** Returns 64 random bits. */
export function randomHex(): string;
/** @param {Uint8Array} bytes */
export function toHex(bytes: Uint8Array): string;
/** @param {string} text */
export function crc32Hex(text: string): string;
