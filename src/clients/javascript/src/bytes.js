// Conversions between bytes and text. Node's Buffer is far faster than what browsers offer.

import { typeName } from './arguments.js';

const { Buffer } = globalThis;
const MAX_SPREAD_ARGUMENTS = 8192;

/**
 * Returns a view of the value's bytes, or undefined if the value is not binary.
 * @param {unknown} value
 */
export function asBytes(value) {
  if (ArrayBuffer.isView(value))
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  if (typeName(value) === 'ArrayBuffer') return new Uint8Array(/** @type {ArrayBuffer} */ (value));
  return undefined;
}

/** @param {Uint8Array} bytes */
export function toBase64(bytes) {
  if (Buffer) return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64');
  let binary = '';
  for (let start = 0; start < bytes.length; start += MAX_SPREAD_ARGUMENTS) {
    binary += Reflect.apply(
      String.fromCharCode,
      null,
      bytes.subarray(start, start + MAX_SPREAD_ARGUMENTS),
    );
  }
  return btoa(binary);
}

/**
 * @param {string} text
 * @returns {Uint8Array}
 */
export function fromBase64(text) {
  // Without the copy, the result could expose other data in Buffer's shared pool.
  if (Buffer) return new Uint8Array(Buffer.from(text, 'base64'));
  const binary = atob(text);
  const bytes = new Uint8Array(binary.length);
  for (let index = 0; index < bytes.length; index++) bytes[index] = binary.charCodeAt(index);
  return bytes;
}

/**
 * @param {string} text
 * @returns {Uint8Array}
 */
export function toUtf8(text) {
  return Buffer ? new Uint8Array(Buffer.from(text)) : new TextEncoder().encode(text);
}

/**
 * Replaces what is not valid UTF-8 with U+FFFD, and keeps a byte order mark.
 * @param {Uint8Array[]} chunks
 */
export function fromUtf8(chunks) {
  if (Buffer) return Buffer.concat(chunks).toString();
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  return chunks.map((chunk) => decoder.decode(chunk, { stream: true })).join('') + decoder.decode();
}

/** @param {string} text */
export function utf8Length(text) {
  return Buffer ? Buffer.byteLength(text) : toUtf8(text).length;
}

/** Returns 64 random bits. */
export function randomHex() {
  return toHex(crypto.getRandomValues(new Uint8Array(8)));
}

/** @param {Uint8Array} bytes */
export function toHex(bytes) {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** @param {string} text */
export function crc32Hex(text) {
  let crc = ~0;
  for (const byte of toUtf8(text)) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return (~crc >>> 0).toString(16).padStart(8, '0');
}
