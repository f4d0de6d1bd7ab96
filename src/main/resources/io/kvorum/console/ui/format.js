// Figures and users' text, as people read them.

/** @param {number} value */
export function number(value) {
  return value.toLocaleString('en', { maximumFractionDigits: value < 10 ? 1 : 0 });
}

/**
 * @param {number} amount
 * @param {string} noun
 */
export function counted(amount, noun) {
  return `${number(amount)} ${noun}${amount === 1 ? '' : 's'}`;
}

/** @param {number} share from 0 to 1 */
export function percent(share) {
  return share > 0 && share < 0.005 ? '<1%' : `${Math.round(share * 100)}%`;
}

/** @param {number} size */
export function bytes(size) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, size)) / 10));
  return `${number(size / 1024 ** power)} ${units[power]}`;
}

/** @param {number} millis */
export function duration(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 2 * 3600) return `${Math.round(seconds / 60)} min`;
  return seconds < 2 * 86400 ? `${Math.round(seconds / 3600)} h` : `${number(Math.round(seconds / 86400))} days`;
}

/** @param {string} timestamp of a hybrid logical clock: milliseconds, a dot and a counter */
export function moment(timestamp) {
  return new Date(parseInt(timestamp, 10)).toISOString();
}

/** @param {string[]} words */
export function list(words) {
  return new Intl.ListFormat('en-GB').format(words);
}

/**
 * Lists nodes so that node2 comes before node10. Of more than six it names three.
 * @param {string[]} ids
 */
export function nodeNames(ids) {
  const sorted = ids.map(String).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return list(sorted.length > 6 ? [...sorted.slice(0, 3), `${sorted.length - 3} more`] : sorted);
}

/**
 * Spells out the characters that cannot be seen or that reorder their neighbours, so that one key cannot pass for another.
 * @param {string} text
 */
export function visible(text) {
  return text.replace(/[\p{Cc}\p{Bidi_Control}\u200b\u2028\u2029\ufeff]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
