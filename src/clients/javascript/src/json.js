// JSON in which integers beyond the safe range are bigints. Node 20 has no JSON.rawJSON(), so
// number literals pass through JSON's own functions as strings with a random prefix.

import { typeName } from './arguments.js';
import { randomHex } from './bytes.js';

/**
 * Sees each member of a document that is being written, and may return a number literal for it.
 * @typedef {(holder: object, name: string, value: unknown) => string | undefined} LiteralSource
 */

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** A deeper value may be circular. */
const MAX_PLAIN_DEPTH = 64;

/** @param {string} literal */
export function isBigInteger(literal) {
  return /^-?\d+$/.test(literal) && !Number.isSafeInteger(Number(literal));
}

/**
 * @param {string} text
 * @returns {any}
 */
export function parse(text) {
  const document = JSON.parse(text);
  return isPlain(document)
    ? document
    : parseLiterals(text, { select: isBigInteger, revive: BigInt });
}

/**
 * Whether JSON's own functions are certain to get the value right. They are several times faster
 * without a reviver or replacer.
 * @param {any} value
 */
function isPlain(value, depth = 0) {
  if (typeof value === 'number') return Math.abs(value) <= Number.MAX_SAFE_INTEGER;
  if (typeof value === 'string' || typeof value === 'boolean' || value == null) return true;
  const isArray = Array.isArray(value);
  if (!isArray && Object.prototype.toString.call(value) !== '[object Object]') return false;
  if (depth === MAX_PLAIN_DEPTH || typeof value.toJSON === 'function') return false;
  for (const member of isArray ? value : Object.values(value)) {
    if (!isPlain(member, depth + 1)) return false;
  }
  return true;
}

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
export function isContainer(value) {
  return typeof value === 'object' && value !== null;
}

/**
 * Parses JSON, and lets the caller convert the number literals that it selects.
 * @param {string} text
 * @param {object} literals
 * @param {(literal: string) => boolean} literals.select
 * @param {(literal: string) => unknown} literals.revive
 * @returns {any}
 */
export function parseLiterals(text, { select, revive }) {
  const prefix = randomHex();
  const quoted = text.replace(STRING_OR_NUMBER, (token) =>
    !token.startsWith('"') && select(token) ? `"${prefix}${token}"` : token,
  );
  /**
   * Does the work of a reviver in a fraction of its time.
   * @param {unknown} value
   */
  function reviveAll(value) {
    if (typeof value === 'string' && value.startsWith(prefix))
      return revive(value.slice(prefix.length));
    if (isContainer(value)) {
      for (const name of Object.keys(value)) value[name] = reviveAll(value[name]);
    }
    return value;
  }
  return reviveAll(JSON.parse(quoted));
}

/**
 * @param {unknown} document
 * @param {LiteralSource} [literalSource]
 */
export function stringify(document, literalSource) {
  if (!literalSource && document !== undefined && isPlain(document))
    return JSON.stringify(document);
  let prefix = '';
  const text = JSON.stringify(document, function (name, value) {
    const literal = literalSource?.(this, name, value) ?? exactLiteral(value);
    if (literal === undefined) {
      checkSerializable(this[name], value);
      return value;
    }
    prefix ||= randomHex();
    return prefix + literal;
  });
  if (text === undefined)
    throw new TypeError(`A value must be a string, bytes or JSON, got ${typeof document}`);
  return prefix ? text.replace(new RegExp(`"${prefix}([^"]+)"`, 'g'), '$1') : text;
}

/** @param {unknown} value */
function exactLiteral(value) {
  if (typeof value === 'bigint') return String(value);
  // Without an exponent, such a number would come back as a bigint with other digits.
  if (Number.isInteger(value) && !Number.isSafeInteger(value)) return Number(value).toExponential();
  return undefined;
}

/**
 * Refuses what JSON.stringify() would turn into null, or into an object of another kind.
 * @param {unknown} original
 * @param {unknown} value the original, or the result of its toJSON()
 */
function checkSerializable(original, value) {
  if (typeof value === 'number' && !Number.isFinite(value)) throw cannotHold(String(value));
  if (typeof value !== 'object') return;
  if (ArrayBuffer.isView(original)) throw cannotHold(typeName(original));
  if (value === null && typeName(original) === 'Date') throw cannotHold('an invalid Date');
  if (!['Object', 'Array', 'Null'].includes(typeName(value))) throw cannotHold(typeName(value));
}

/** @param {string} what */
function cannotHold(what) {
  return new TypeError(
    `JSON cannot hold ${what}; use finite numbers, arrays and plain objects, ` +
      'or put a Uint8Array on its own',
  );
}
