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
  const text = JSON.stringify(document, (_, value) => {
    if (typeof value === 'bigint') return `${mark ||= randomHex()}${value}`;
    // JSON.stringify would store these as null or as an empty object.
    const isLost = typeof value === 'number' ? !Number.isFinite(value) : [Map, Set, Promise].some((type) => value instanceof type);
    if (isLost) throw new TypeError(`JSON cannot hold ${value}; use finite numbers, arrays and plain objects`);
    return value;
  });
  return mark ? text.replace(new RegExp(`"${mark}(-?\\d+)"`, 'g'), '$1') : text;
}
