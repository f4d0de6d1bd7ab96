import { checkType } from './arguments.js';
import { toHex, toUtf8 } from './bytes.js';

/**
 * Returns the SHA-256 of a text that must not be stored itself.
 * @param {string} name what messages call the text
 * @param {string} text
 */
export async function sha256Hex(name, text) {
  checkType(name, text, 'string');
  if (!crypto.subtle)
    throw new TypeError(`${name} needs crypto.subtle. In a browser, serve the page over HTTPS`);
  const bytes = Uint8Array.from(toUtf8(text));
  return toHex(new Uint8Array(await crypto.subtle.digest('SHA-256', bytes)));
}
