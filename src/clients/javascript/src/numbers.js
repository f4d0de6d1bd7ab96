// Keeps an update from changing the numbers that it only passes on. JavaScript would round
// 1.123456789012345678, and turn 2.0 into what other languages read as an integer.

import { isBigInteger, isContainer, parseLiterals, stringify } from './json.js';

/** An application does not arrive at a number with this many digits by coincidence. */
const DISTINCTIVE_DIGITS = 15;
const VALUE = '"value":';

/** @param {string} literal */
function significantDigits(literal) {
  return literal.replace(/e.*|\D/gi, '').match(/[1-9](?:\d*[1-9])?/)?.[0] ?? '';
}

/**
 * Whether stringify() would write the literal as it is.
 * @param {string} literal
 */
function isCanonical(literal) {
  const number = Number(literal);
  return Math.abs(number) <= Number.MAX_SAFE_INTEGER && String(number) === literal;
}

/**
 * Returns the value's JSON if it is stored in just that form. Most documents are, and then their
 * numbers need no care.
 * @param {unknown} value
 * @param {string} response the node's response to the read
 */
export function stringifyIfExact(value, response) {
  try {
    const json = stringify(value);
    const start = response.indexOf(VALUE) + VALUE.length;
    return response.slice(start, start + json.length + 1) === `${json},` ? json : undefined;
  } catch {
    // A number such as 1e400 reads as Infinity.
    return undefined;
  }
}

/** One number of the stored document. */
class Literal {
  /**
   * How the number was recognized in the new document. A path is only a guess within an array,
   * whose elements may have moved.
   * @type {'identity' | 'path' | undefined}
   */
  foundBy;
  isInArray = false;

  /** @param {string} text */
  constructor(text) {
    this.text = text;
    this.value = Number(text);
    this.digits = significantDigits(text);
    this.isRounded = this.digits !== significantDigits(String(this.value));
  }
}

/**
 * The number literals of a stored document. An instance writes one new document. It follows only
 * the numbers that are somewhere in the document spelt otherwise than JavaScript would.
 */
export class StoredNumbers {
  /** The stored document, with a Literal in place of each number that is followed. */
  #root;
  /**
   * For each object that the application was given, its counterpart below the root.
   * @type {Map<object, any>}
   */
  #byIdentity = new Map();
  /**
   * For each object of the new document, its likely counterpart.
   * @type {Map<object, any>}
   */
  #counterparts = new Map();
  /** @type {Map<number, Literal[]>} */
  #byValue = new Map();
  /**
   * The literals of the numbers that can be recognized wherever they move.
   * @type {Map<number, string>}
   */
  #distinctive = new Map();
  /** @type {Set<number>} */
  #unrecognized = new Set();

  /**
   * @param {string} response the node's response to the read
   * @param {unknown} value the parsed value, before the application changes it
   */
  constructor(response, value) {
    const stored = parseLiterals(response, {
      select: (text) => !isCanonical(text),
      revive: (text) => (isBigInteger(text) ? BigInt(text) : this.#follow(new Literal(text))),
    }).value;
    this.#root = this.#index(value, stored, false);
    for (const [number, literals] of this.#byValue) {
      const isLong = significantDigits(String(number)).length >= DISTINCTIVE_DIGITS;
      if (isLong && literals.length > 0 && areEqual(literals))
        this.#distinctive.set(number, literals[0].text);
    }
  }

  /** Returns the stored document in the layout of stringify(). */
  original() {
    return stringify(this.#root, (_holder, _name, value) =>
      value instanceof Literal ? value.text : undefined,
    );
  }

  /**
   * Returns the new document as JSON. Throws rather than guess at digits.
   * @param {unknown} document
   */
  stringify(document) {
    const json = stringify(document, (holder, name, value) => this.#visit(holder, name, value));
    for (const [number, literals] of this.#byValue) {
      if (this.#mayLoseDigits(number, literals)) {
        throw new RangeError(
          `The update was not applied, because it may have moved a number that reads as ${number} ` +
            'but is stored with more digits. Leave that number in its object, or store it as a string',
        );
      }
    }
    return json;
  }

  /** @param {Literal} literal */
  #follow(literal) {
    this.#byValue.set(literal.value, []);
    return literal;
  }

  /**
   * Returns the stored part, with a Literal for each number that is followed.
   * @param {unknown} value
   * @param {any} stored
   * @param {boolean} isInArray
   * @returns {unknown}
   */
  #index(value, stored, isInArray) {
    if (typeof stored === 'number' && this.#byValue.has(stored))
      return this.#index(value, new Literal(String(stored)), isInArray);
    if (stored instanceof Literal) {
      stored.isInArray = isInArray;
      this.#byValue.get(stored.value)?.push(stored);
    } else if (isContainer(value)) {
      this.#byIdentity.set(value, stored);
      for (const name of Object.keys(value)) {
        stored[name] = this.#index(value[name], stored[name], isInArray || Array.isArray(value));
      }
    }
    return stored;
  }

  /**
   * @param {object} holder
   * @param {string} name
   * @param {unknown} value
   */
  #visit(holder, name, value) {
    const isRoot = !this.#counterparts.has(holder);
    const stored = isRoot ? this.#root : this.#counterparts.get(holder)?.[name];
    if (isContainer(value)) this.#counterparts.set(value, this.#byIdentity.get(value) ?? stored);
    if (typeof value !== 'number' || !this.#byValue.has(value)) return undefined;
    if (stored instanceof Literal && Object.is(stored.value, value)) {
      stored.foundBy = this.#byIdentity.has(holder) && !Array.isArray(holder) ? 'identity' : 'path';
      return stored.text;
    }
    if (!this.#distinctive.has(value)) this.#unrecognized.add(value);
    return this.#distinctive.get(value);
  }

  /**
   * @param {number} number
   * @param {Literal[]} literals all that read as this number
   */
  #mayLoseDigits(number, literals) {
    const missing = literals.filter((literal) => !literal.foundBy);
    if (this.#unrecognized.has(number) && missing.some((literal) => literal.isRounded)) return true;
    const movable = literals.filter(
      (literal) => literal.isInArray && literal.foundBy !== 'identity',
    );
    const wasGuessed = movable.some((literal) => literal.foundBy === 'path');
    const mayHaveShifted =
      this.#unrecognized.has(number) || movable.some((literal) => !literal.foundBy);
    return wasGuessed && mayHaveShifted && !areEqual(movable);
  }
}

/** @param {Literal[]} literals */
function areEqual(literals) {
  return literals.every((literal) => literal.digits === literals[0].digits);
}
