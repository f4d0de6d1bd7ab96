// JSON in which an integer that a number would round is a bigint. Node 20 has no JSON.rawJSON, so such integers pass through JSON's own
// functions as strings with a random mark.

export const randomHex = () => Array.from(crypto.getRandomValues(new Uint8Array(8)), (byte) => byte.toString(16).padStart(2, '0')).join('');

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** @param {string} text @returns {any} */
export function parse(text) {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const mark = randomHex();
  const marked = text.replace(STRING_OR_NUMBER, (token) =>
    (/^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${mark}${token}"` : token));
  return JSON.parse(marked, (_, value) => (typeof value === 'string' && value.startsWith(mark) ? BigInt(value.slice(mark.length)) : value));
}

/** @param {unknown} document @returns {string} */
export function stringify(document) {
  let mark = '';
  const text = JSON.stringify(document, function (name, value) {
    if (typeof value === 'bigint') return `${mark ||= randomHex()}${value}`;
    // Without an exponent, this number would come back as a bigint with other digits.
    if (Number.isInteger(value) && !Number.isSafeInteger(value)) return `${mark ||= randomHex()}${value.toExponential()}`;
    // JSON.stringify would store null, or an object that is something else. It has already converted a Buffer.
    const given = ArrayBuffer.isView(this[name]) ? this[name] : value;
    const kind = typeof given === 'object' ? Object.prototype.toString.call(given).slice(8, -1) : '';
    if (typeof given === 'number' ? Number.isFinite(given) : ['', 'Object', 'Array', 'Null'].includes(kind)) return value;
    throw new TypeError(`JSON cannot hold ${kind || given}; use finite numbers, arrays and plain objects, or put a Uint8Array on its own`);
  });
  return mark ? text.replace(new RegExp(`"${mark}([^"]+)"`, 'g'), '$1') : text;
}
