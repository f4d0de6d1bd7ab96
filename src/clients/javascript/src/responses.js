// The lines of a batch's response, and what each means for its call.

import { isProblem, nodeError } from './errors.js';
import { parse } from './json.js';

/** @import { Call, Result } from './call.js' */
/** @import { Json } from './errors.js' */

/** Splits NDJSON into lines. A line beyond the limit comes out empty, so that it fails alone. */
export class LineSplitter {
  /** The text after the last line break. */
  rest = '';
  hasDroppedLine = false;
  #length = 0;
  #limit;

  /** @param {number} limit */
  constructor(limit) {
    this.#limit = limit;
  }

  /**
   * Returns the lines that the chunk completes.
   * @param {string} chunk
   */
  add(chunk) {
    const [first, ...others] = chunk.split('\n');
    const lines = [];
    this.#append(first);
    for (const text of others) {
      lines.push(this.rest);
      this.rest = '';
      this.#length = 0;
      this.#append(text);
    }
    return lines;
  }

  /** @param {string} text */
  #append(text) {
    this.#length += text.length;
    if (this.#length > this.#limit) {
      this.hasDroppedLine = true;
      this.rest = '';
    } else {
      this.rest += text;
    }
  }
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
