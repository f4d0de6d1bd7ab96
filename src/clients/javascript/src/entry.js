// Values in the form that nodes take, and in the form that applications get.

import { asBytes, fromBase64, fromUtf8, toBase64, toUtf8 } from './bytes.js';
import { SiblingsError } from './errors.js';
import { stringify } from './json.js';

/** @import { Json } from './errors.js' */
/** @typedef {{ json?: string, base64?: string }} EncodedValue */

/**
 * @param {unknown} value
 * @returns {EncodedValue}
 */
export function encodeValue(value) {
  if (typeof value === 'string') return { json: JSON.stringify(value) };
  const bytes = asBytes(value);
  return bytes ? { base64: toBase64(bytes) } : { json: stringify(value) };
}

/** @param {Json} document */
function decodeValue({ value, valueBase64, contentType }) {
  if (valueBase64 !== undefined) return fromBase64(valueBase64);
  // A node sends all bytes that are valid UTF-8 as a string.
  return typeof value === 'string' && !mayBeText(contentType) ? toUtf8(value) : value;
}

/**
 * Returns a value that has followed its line, as the application would get it from within the line.
 * @param {Uint8Array} bytes
 * @param {Json} document
 */
export function readDetached(bytes, { contentType }) {
  if (!mayBeText(contentType)) return bytes;
  const text = fromUtf8([bytes]);
  const isValid = !text.includes('\ufffd') || toBase64(toUtf8(text)) === toBase64(bytes);
  return isValid ? text : bytes;
}

/** @param {string | undefined} contentType */
function mayBeText(contentType) {
  return contentType === undefined || /^text\//i.test(contentType);
}

/**
 * A key with its value.
 * @template [T=any]
 */
export class Entry {
  /** @param {Json} document */
  constructor(document) {
    /** @type {Json[]} */
    const versions = document.siblings ?? [document];
    /** @type {string} */
    this.key = document.key;
    /**
     * All values. There are several only in a cluster that keeps concurrent writes.
     * @type {T[]}
     */
    this.siblings = versions.map(decodeValue).filter((value) => value !== undefined);
    /** @type {string | undefined} */
    this.etag = document.etag;
    this.expires = document.expires ? new Date(document.expires) : undefined;
    /** @type {string | undefined} */
    this.contentType = document.contentType;
    /** @type {string | undefined} */
    this.timestamp = document.timestamp;
    /** @type {string | undefined} */
    this.context = document.context;
    /** The only value. Reading it throws SiblingsError if there are several. */
    this.value = this.siblings[0];
    if (this.siblings.length > 1) forbidValue(this);
  }
}

/** @param {Entry} entry */
function forbidValue(entry) {
  const message =
    `The key "${entry.key}" has ${entry.siblings.length} siblings (conflicting values). ` +
    "Merge the siblings of getEntry(key), and write the result with the entry's context";
  Object.defineProperty(entry, 'value', {
    enumerable: false,
    get() {
      throw new SiblingsError(message);
    },
  });
}
