// The value of an idempotency key, which all clients share. See develop/idempotency.md in the manual.

import { fromBase64 } from './bytes.js';
import { encodeValue } from './entry.js';
import { FingerprintMismatchError, RejectedError, ResultNotStoredError } from './errors.js';

/** @import { Entry } from './entry.js' */

/**
 * Returns the JSON of a done entry.
 * @param {{ id: string, fingerprint?: string }} runner
 * @param {unknown} [result] undefined if it cannot be stored
 */
export function encodeDone({ id, fingerprint }, result) {
  const head = JSON.stringify({ once: 'done', id, fingerprint });
  if (result === undefined) return head;
  const { json, base64 } = encodeValue(result);
  return `${head.slice(0, -1)},${json ? `"result":${json}` : `"resultBase64":"${base64}"`}}`;
}

/**
 * Returns the stored result, or undefined if the key is absent or pending. Throws if the entry will
 * never have a result for this caller.
 * @param {Entry | undefined} entry
 * @param {string | undefined} fingerprint the caller's, hashed
 */
export function decodeResult(entry, fingerprint) {
  if (!entry) return undefined;
  const key = JSON.stringify(entry.key);
  const [value, sibling] = entry.siblings;
  if (sibling !== undefined || !['pending', 'done'].includes(value?.once)) {
    const message = `The key ${key} has a value that once() did not write. Use another key`;
    throw new RejectedError(message, { code: 'not_an_idempotency_key' });
  }
  if (fingerprint && value.fingerprint && value.fingerprint !== fingerprint) {
    throw new FingerprintMismatchError(
      `The key ${key} was used with another fingerprint. Use a new key for a new request`,
    );
  }
  if (value.once === 'pending') return undefined;
  if (typeof value.resultBase64 === 'string') return fromBase64(value.resultBase64);
  if ('result' in value) return value.result;
  throw new ResultNotStoredError(
    `The function for ${key} has run, but its result was not stored. Delete the key to run it again`,
  );
}
