// Requests to the node that served the console.
import { askForToken, session } from './session.js';

const TIMEOUT_MS = 15_000;

/**
 * @typedef {object} Target
 * @property {string} path relative to the node's root; a key is appended to it
 * @property {string} [key]
 * @property {Record<string, string>} [query]
 */

/** A problem of RFC 9457, from the node or about the way to it. */
export class Problem extends Error {
  /** @param {{title: string, detail: string, code?: string, status?: number, retryable?: boolean, outcome?: string}} problem */
  constructor({ title, detail, code, status, retryable, outcome }) {
    super(/[.!?]$/.test(detail) ? detail : `${detail}.`);
    // The node's own title names Paxos, which a user of the console need not know.
    this.title = code === 'voters_unavailable' ? 'Too few nodes are available.' : `${title}.`;
    this.code = code;
    this.status = status;
    this.retryable = retryable ?? false;
    this.outcome = outcome;
  }
}

/** The node's root is found from the console's own address, so that a proxy may serve both below any path. */
export function root() {
  return new URL('..', location.href);
}

let clockOffsetMs = 0;

/** The node's time, as far as the header Date tells it. Expiries are counted down by it, because a browser's clock may be wrong. */
export function nodeTime() {
  return Date.now() + clockOffsetMs;
}

/** @param {Response} response */
function noteClock(response) {
  const offset = Date.parse(response.headers.get('Date') ?? '') - Date.now();
  // The header has whole seconds, so a smaller difference says nothing.
  if (!Number.isNaN(offset)) clockOffsetMs = Math.abs(offset) > 3000 ? offset : 0;
}

/**
 * The CRC-32 by which the node notices a proxy that has changed the key in the path.
 * @param {string} key
 */
function checksum(key) {
  let crc = -1;
  for (const byte of new TextEncoder().encode(key)) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return (~crc >>> 0).toString(16).padStart(8, '0');
}

/** @param {Target} target */
function urlOf({ path, key = '', query }) {
  if (key === '.' || key === '..') {
    throw new Problem({ title: 'A browser cannot name this key', detail: `It drops "${key}" from every address. Use the command line: kvorum get ${key}` });
  }
  const url = new URL(path + encodeURIComponent(key), root());
  url.search = new URLSearchParams(query).toString();
  return url;
}

/**
 * @param {string} detail
 * @param {number} [status]
 */
function unreachable(detail, status) {
  return new Problem({ title: 'The node does not answer', detail, status, code: 'unreachable', retryable: true, outcome: 'unknown' });
}

/** @param {number} status */
function refusalOfProxy(status) {
  return status === 413
    ? new Problem({ title: 'The value is too large for a proxy', detail: 'Raise its limit on request bodies, which in nginx is client_max_body_size', status })
    : unreachable(`A proxy answered with the status ${status} in its place`, status);
}

/**
 * Sends a request, and gives the response as soon as its head is there.
 * @param {Target} target
 * @param {RequestInit} init
 */
export async function open(target, init) {
  const { token } = session();
  const url = urlOf(target);
  const headers = new Headers(init.headers);
  if (token) headers.set('Authorization', `Bearer ${token}`);
  if (target.key) headers.set('X-Kvorum-Key-Checksum', checksum(target.key));
  const response = await fetch(url, { ...init, headers, redirect: 'error' }).catch(() => {
    throw unreachable(`Check that the node at ${location.host} runs, and that you can reach it`);
  });
  noteClock(response);
  if (response.status < 400) return response;
  const body = await response.json().catch(() => null);
  if (typeof body?.code !== 'string') throw refusalOfProxy(response.status);
  const problem = new Problem({ ...body, status: response.status });
  // Each repetition of a refused token would count as a failed login. The answer to an earlier token says nothing about the present one.
  if ((response.status === 401 || response.status === 429) && token === session().token) {
    problem.retryable = false;
    askForToken(token && `The node refused this token. ${problem.message}`);
  }
  throw problem;
}

/**
 * Sends a request, and reads the whole answer. Throws a {@link Problem} for every failure.
 * @param {Target} target
 * @param {RequestInit} init
 */
export async function request(target, init) {
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  const response = await open(target, { ...init, signal: init.signal ? AbortSignal.any([init.signal, timeout]) : timeout });
  const text = await response.text().catch(() => { throw unreachable('Its answer broke off'); });
  try {
    return { headers: response.headers, text, json: JSON.parse(text) };
  } catch {
    throw unreachable('Something else answered in its place, and not with JSON', response.status);
  }
}

/**
 * @param {Target} target
 * @param {AbortSignal} signal
 */
export async function getJson(target, signal) {
  return (await request(target, { signal })).json;
}
