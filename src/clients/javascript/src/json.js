// JSON in which integers beyond the safe range are bigints. Node 20 has no JSON.rawJSON(), so
// number literals pass through JSON's own functions as strings with a random prefix.

import { typeName } from './arguments.js';
import { randomHex } from './bytes.js';

/**
 * Sees each member of a document that is being written, and may return a number literal for it.
 * @typedef {(holder: object, name: string, value: unknown) => string | undefined} LiteralSource
 */

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const MANY_DIGITS = /\d{16}/;

/** @param {string} literal */
export function isBigInteger(literal) {
  return /^-?\d+$/.test(literal) && !Number.isSafeInteger(Number(literal));
}

/**
 * @param {string} text
 * @returns {any}
 */
export function parse(text) {
  if (!MANY_DIGITS.test(text)) return JSON.parse(text);
  return parseLiterals(text, { select: isBigInteger, revive: BigInt });
}

/**
 * Parses JSON, and lets the caller convert the number literals that it selects.
 * @param {string} text
 * @param {object} literals
 * @param {(literal: string) => boolean} [literals.select]
 * @param {(literal: string) => unknown} literals.revive
 * @returns {any}
 */
export function parseLiterals(text, { select = () => true, revive }) {
  const prefix = randomHex();
  const quoted = text.replace(STRING_OR_NUMBER, (token) =>
    !token.startsWith('"') && select(token) ? `"${prefix}${token}"` : token,
  );
  return JSON.parse(quoted, (_name, value) => {
    const isLiteral = typeof value === 'string' && value.startsWith(prefix);
    return isLiteral ? revive(value.slice(prefix.length)) : value;
  });
}

/**
 * @param {unknown} document
 * @param {LiteralSource} [literalSource]
 */
export function stringify(document, literalSource) {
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
