// Checks of the application's arguments. A misread argument is worse than a refused one.

/**
 * Returns a name such as "Object" or "Date". Unlike instanceof, this works in Jest's sandbox.
 * @param {unknown} value
 */
export function typeName(value) {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/**
 * @param {string} name
 * @param {unknown} value
 * @param {'string' | 'function'} expected
 */
export function checkType(name, value, expected) {
  if (typeof value !== expected)
    throw new TypeError(`${name} must be a ${expected}, got ${typeName(value)}`);
}

/**
 * @param {string} name
 * @param {unknown} value
 */
export function checkDuration(name, value, { min = 1 } = {}) {
  if (typeof value === 'number' && value >= min) return value;
  const given = typeof value === 'number' ? value : typeName(value);
  throw new RangeError(`${name} must be a number of milliseconds, at least ${min}, got ${given}`);
}

/**
 * Accepts whatever has a text of its own, such as a number or an id object, but no pattern.
 * @param {string} name
 * @param {unknown} value
 */
export function toText(name, value) {
  const text = String(value);
  const isMisread =
    text.startsWith('[object ') || /^(Null|RegExp|Symbol|.*Function)$/.test(typeName(value));
  if (isMisread) checkType(name, value, 'string');
  return text;
}

/**
 * @param {string} name
 * @param {number} value
 */
export function checkLimit(name, value) {
  if (Number(value) >= 0) return Number(value);
  throw new RangeError(`${name} must be a number, at least 0, got ${value}`);
}

/**
 * Refuses text that means no, such as an environment variable's, because it would count as true.
 * @param {string} name
 * @param {unknown} value
 */
export function checkFlag(name, value) {
  if (typeof value === 'string' && /^(false|f|no|n|off|0|null|undefined)$/i.test(value.trim())) {
    throw new TypeError(`${name} must be true or false, got a string`);
  }
  return Boolean(value);
}

/**
 * Returns a plain copy of the options. A misspelt condition must not become an unconditional write,
 * and a Date must not pass for empty options.
 * @template {object} T
 * @param {T} options
 * @param {readonly string[]} known
 * @returns {T}
 */
export function checkOptions(options, known) {
  if (typeName(options) !== 'Object') {
    throw new TypeError(
      `Options must be an object with any of ${known.join(', ')}; got ${typeName(options)}`,
    );
  }
  for (const name of Object.keys(options)) {
    if (!known.includes(name))
      throw new TypeError(`Unknown option "${name}"; expected one of: ${known.join(', ')}`);
  }
  /** @type {Record<string, unknown>} */
  const copy = {};
  for (const name of known) {
    if (name in options) copy[name] = Reflect.get(options, name);
  }
  if (copy.timeout != null) checkDuration('timeout', copy.timeout);
  if (copy.signal != null && typeName(copy.signal) !== 'AbortSignal') {
    throw new TypeError('signal must be an AbortSignal, such as controller.signal');
  }
  return /** @type {T} */ (copy);
}
