// The lines of a batch's response, and what each means for its call.

import { fromUtf8 } from './bytes.js';
import { readDetached } from './entry.js';
import { isProblem, nodeError } from './errors.js';
import { parse } from './json.js';

/** @import { Call, Result } from './call.js' */
/** @import { Json } from './errors.js' */

/**
 * @typedef {object} Line
 * @property {string} text
 * @property {Json} [document] undefined unless the text is JSON
 * @property {Uint8Array} [value] the bytes that have followed the line
 */

export const DETACHED_TYPE = 'application/vnd.kvorum.detached';
const NEWLINE = 10;
/** The marker is the bytes from 0 to 255. A proxy that re-encodes text changes or moves them. */
const END_MARKER_BYTES = 256;
/** A shorter line is parsed whatever the limit, or the value behind it could pass for results. */
const LONGEST_DETACHED_LINE = 1 << 20;

/**
 * Splits a response into lines. In the detached form, a line can have `bytes` in place of a large
 * value, which then follows the line as it is, with an end marker. A result beyond the limit comes
 * out empty, so that it fails alone.
 */
export class LineSplitter {
  hasDroppedLine = false;
  #limit;
  /**
   * What has arrived of the current line.
   * @type {Uint8Array[]}
   */
  #chunks = [];
  /** Their size, which goes on counting once they are dropped. */
  #length = 0;
  /** @type {Line} */
  #line = { text: '' };
  /** How much of that line's value and end marker has yet to arrive. */
  #missingBytes = 0;

  /** @param {number} limit */
  constructor(limit) {
    this.#limit = limit;
  }

  /** Whether the end marker of the last value is missing so far. */
  get isInValue() {
    return this.#missingBytes > 0;
  }

  /**
   * Returns the lines that the chunk completes.
   * @param {Uint8Array} chunk
   */
  add(chunk) {
    const lines = [];
    for (let start = 0; start < chunk.length;) {
      const rest = chunk.subarray(start);
      if (this.#missingBytes > END_MARKER_BYTES) start += this.#addToValue(rest);
      else start += this.isInValue ? this.#addToMarker(rest) : this.#addToLine(rest);
      if (this.#length === 0 && !this.isInValue) lines.push(this.#line);
    }
    return lines;
  }

  /** Returns what follows the last complete line. A truncated value makes it empty. */
  end() {
    if (!this.isInValue) this.#endLine();
    return this.isInValue ? { text: '' } : this.#line;
  }

  /**
   * Returns how many of the bytes belong to the line.
   * @param {Uint8Array} bytes
   */
  #addToLine(bytes) {
    const length = bytes.indexOf(NEWLINE) + 1 || bytes.length;
    this.#length += length;
    if (this.#length > Math.max(this.#limit, LONGEST_DETACHED_LINE)) this.#chunks = [];
    else this.#chunks.push(bytes.subarray(0, length));
    if (bytes[length - 1] === NEWLINE) this.#endLine();
    return length;
  }

  #endLine() {
    const text = fromUtf8(this.#chunks);
    const document = parseDocument(text);
    // This ignores the media type, which a proxy may have replaced.
    const valueBytes = document?.status === 200 ? document.bytes : undefined;
    if (valueBytes) this.#missingBytes = valueBytes + END_MARKER_BYTES;
    if (this.#length + this.#missingBytes > this.#limit) {
      this.hasDroppedLine = true;
      this.#line = { text: '' };
    } else {
      this.#line = { text, document, value: valueBytes && new Uint8Array(valueBytes) };
    }
    this.#chunks = [];
    this.#length = 0;
  }

  /**
   * Returns how many of the bytes belong to the value.
   * @param {Uint8Array} bytes
   */
  #addToValue(bytes) {
    const missing = this.#missingBytes - END_MARKER_BYTES;
    const part = bytes.subarray(0, missing);
    const { value } = this.#line;
    value?.set(part, value.length - missing);
    this.#missingBytes -= part.length;
    return part.length;
  }

  /**
   * Returns how many of the bytes belong to the end marker.
   * @param {Uint8Array} bytes
   */
  #addToMarker(bytes) {
    const part = bytes.subarray(0, this.#missingBytes);
    const first = END_MARKER_BYTES - this.#missingBytes;
    if (part.every((byte, index) => byte === first + index)) {
      this.#missingBytes -= part.length;
    } else {
      // All that follows may be part of the value, and must not pass for results.
      this.#line = { text: '' };
      this.#missingBytes = Infinity;
    }
    return part.length;
  }
}

/**
 * Returns a line's document for one of the calls that share it. They must not share a mutable value.
 * @param {Line} line
 * @param {{ isFirst: boolean }} call
 */
export function documentOf({ text, document, value }, { isFirst }) {
  const own = isFirst ? document : parseDocument(text);
  if (own && value) own.value = readDetached(isFirst ? value : value.slice(), own);
  return own;
}

/**
 * Returns undefined for what is not JSON, such as a proxy's page or a truncated line.
 * @param {string} text
 * @returns {Json | undefined}
 */
export function parseDocument(text) {
  try {
    return parse(text);
  } catch {
    return undefined;
  }
}

/**
 * Returns undefined unless the document is a node's result for this call.
 * @param {Call} call
 * @param {Json | undefined} document
 * @param {string} text
 * @returns {Result | undefined}
 */
export function toResult({ operation, write }, document, text) {
  if (!document) return undefined;
  if (isProblem(document)) {
    // Misses are common, and an error's stack trace is expensive.
    if (!write && document.code === 'not_found') return {};
    return { error: nodeError(document, { isWrite: Boolean(write) }) };
  }
  const isComplete = !write || /^\d+\.\d+$/.test(document.timestamp);
  return isComplete && document.key === operation?.key ? { document, text } : undefined;
}
