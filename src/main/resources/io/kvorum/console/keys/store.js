// Reads and writes of one key. Every write names the version that it replaces, so that nobody's change is overwritten.
import { Problem, getJson, nodeTime, request } from '../node/request.js';
import { valueSources } from './json.js';

/**
 * @typedef {object} Version
 * @property {'text' | 'json' | 'bytes' | 'tombstone'} kind
 * @property {string} text empty for bytes; a document exactly as it was written
 * @property {Uint8Array<ArrayBuffer>} bytes
 * @property {string} [contentType]
 * @property {string} [expires]
 * @property {string} timestamp
 */

/** @typedef {{versions: Version[], etag: string | null, context: string | null}} Read no version is no value, and several are siblings */
/** @typedef {{text: string, etag: string | null}} Outcome of a change, with the ETag of the value that it left, if any */
/** @typedef {{body: BodyInit, type: string, raw: boolean}} Content */

/** @type {Read} */
export const ABSENT = { versions: [], etag: null, context: null };

/**
 * @param {{value?: unknown, valueBase64?: string, tombstone?: boolean, contentType?: string, expires?: string, timestamp: string}} sent
 * @param {string[]} sources of the values that are not yet taken; this takes its own
 * @returns {Version}
 */
function version({ value, valueBase64, tombstone, contentType, expires, timestamp }, sources) {
  const about = { contentType, expires, timestamp };
  if (value === undefined) {
    const bytes = Uint8Array.from(atob(valueBase64 ?? ''), (character) => character.charCodeAt(0));
    return { kind: tombstone ? 'tombstone' : 'bytes', text: '', bytes, ...about };
  }
  const source = sources.shift() ?? '';
  const text = typeof value === 'string' ? value : source;
  return { kind: typeof value === 'string' ? 'text' : 'json', text, bytes: new TextEncoder().encode(text), ...about };
}

/**
 * @param {string} key
 * @param {AbortSignal} [signal]
 * @param {Record<string, string>} [query]
 * @returns {Promise<Read>}
 */
export async function read(key, signal, query) {
  try {
    const { json, text, headers } = await request({ path: 'kv/', key, query }, { signal, headers: { Accept: 'application/json' } });
    const sources = valueSources(text);
    const versions = (json.siblings ?? [json]).map((/** @type {Parameters<typeof version>[0]} */ sent) => version(sent, sources));
    return { versions, etag: json.siblings ? null : headers.get('ETag'), context: json.context };
  } catch (problem) {
    if (problem instanceof Problem && problem.code === 'not_found') return ABSENT;
    throw problem;
  }
}

/**
 * Whether the token may write the key, and whether a conditional write has reserved it, so that it already needs a majority.
 * @param {string} key
 * @param {AbortSignal} signal
 */
export async function inspect(key, signal) {
  /** @type {import('../node/types.js').Explanation} */
  const { merged, writable } = await getJson({ path: 'cluster/explain/', key }, signal);
  return { writable, reserved: Boolean(merged?.promise) };
}

/**
 * Whether the token may write every key of a prefix. The node tells that only of single keys, so this asks about one that no right names.
 * @param {string} prefix
 * @param {AbortSignal} signal
 */
export async function mayWriteBelow(prefix, signal) {
  try {
    return (await inspect(`${prefix} `, signal)).writable;
  } catch (problem) {
    if (problem instanceof Problem && problem.code === 'forbidden') return false;
    throw problem;
  }
}

/**
 * Sends a write under the condition that the key is still as it was read. A cluster that keeps siblings has no conditions. There the
 * context of the read does the same job: what somebody else wrote meanwhile stays as a sibling.
 * @param {import('../node/request.js').Target} target
 * @param {Read} base
 * @param {{method: string, body?: BodyInit, headers?: Record<string, string>}} init
 */
async function replace(target, base, init) {
  const send = (/** @type {Record<string, string>} */ guard) => request(target, { ...init, headers: { ...init.headers, ...guard } });
  const byContext = () => send(base.context ? { 'X-Kvorum-Context': base.context } : {});
  if (base.versions.length > 1) return byContext();
  try {
    return await send(base.versions.length === 0 ? { 'If-None-Match': '*' } : { 'If-Match': base.etag ?? '' });
  } catch (problem) {
    if (problem instanceof Problem && problem.code === 'needs_lww') return byContext();
    throw problem;
  }
}

/**
 * The latest expiry that the user has seen. The node's own `ttl=keep` would store a key for ever once it has expired.
 * @param {Read} base
 */
function keptExpiry({ versions }) {
  const latest = Math.max(...versions.flatMap(({ expires }) => (expires ? [Date.parse(expires)] : [])));
  if (latest > nodeTime()) return new Date(latest).toISOString();
  throw new Problem({ title: 'There is no expiry to keep', detail: 'The key has expired, or has no expiry. Enter a time, or empty the field for none' });
}

/**
 * @param {string} key
 * @param {Read} base
 * @param {Content} content
 * @param {string} ttl as the API takes it; empty for none
 * @returns {Promise<Outcome>}
 */
export async function write(key, base, { body, type, raw }, ttl) {
  /** @type {Record<string, string>} */
  const query = raw ? { raw: 'true' } : {};
  if (ttl.toLowerCase() === 'keep') query.expires = keptExpiry(base);
  else if (ttl) query.ttl = ttl;
  const { headers } = await replace({ path: 'kv/', key, query }, base, { method: 'PUT', body, headers: { 'Content-Type': type } });
  return { text: 'Saved.', etag: headers.get('ETag') };
}

/**
 * @param {string} key
 * @param {Read} base
 * @returns {Promise<Outcome>}
 */
export async function remove(key, base) {
  await replace({ path: 'kv/', key }, base, { method: 'DELETE' });
  return { text: 'Deleted.', etag: null };
}
