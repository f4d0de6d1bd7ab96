// @ts-check
// The operations over HTTP. Every request is tagged with its route, never with its key: a series per key would
// drown the results.
import { field, measured } from './failover.js';

/** @typedef {import('./failover.js').Request} Request */
/** @typedef {import('./failover.js').Response} Response */
/** @typedef {Record<string, string>} Condition the header If-Match or If-None-Match */

const found = [200];
const foundOrNot = [200, 404];
const heldOrNot = [200, 412];

/**
 * @param {string} key
 * @param {string} value
 * @param {string | null} context the token of the version this write replaces, or null for the first write of the key
 */
export function put(key, value, context) {
  return measured({ ...onKey('PUT', key, 'put'), write: 'plain', body: context === null ? { value } : { value, context } }, found);
}

/**
 * @param {string} key
 * @param {string} value
 * @param {string} ttl how long the value lives, as in "90s"
 */
export function putExpiring(key, value, ttl) {
  return measured({ ...onKey('PUT', key, 'expire'), write: 'plain', body: { value, ttl } }, found);
}

/**
 * A page of the keys that begin so.
 * @param {string} prefix
 * @param {string | null} after
 * @param {number} limit
 */
export function list(prefix, after, limit) {
  return measured(onPage(prefix, after, limit, 'list'), found);
}

/** @param {string} key */
export function get(key) {
  return measured(onKey('GET', key, 'get'), foundOrNot);
}

/**
 * @param {string} key
 * @param {string | null} context
 */
export function remove(key, context) {
  return measured({ ...onKey('DELETE', key, 'delete'), write: 'plain', headers: context === null ? {} : { 'X-Kvorum-Context': context } }, found);
}

/**
 * @param {string} key
 * @param {object} body
 * @param {Condition} condition
 * @param {string} op what the write is for
 */
export function putIf(key, body, condition, op) {
  return measured({ ...onKey('PUT', key, op), write: 'conditional', body, headers: condition }, heldOrNot);
}

/**
 * @param {string} key
 * @param {Condition} condition
 * @param {string} op
 */
export function removeIf(key, condition, op) {
  return measured({ ...onKey('DELETE', key, op), write: 'conditional', headers: condition }, heldOrNot);
}

/** @param {string} key */
export function getLinearizable(key) {
  return measured({ ...onKey('GET', key, 'get'), query: ['r=linearizable'] }, foundOrNot);
}

/**
 * @param {string} key
 * @param {string} query the amount and its bounds, as in "add=1&max=10"
 * @param {string} op
 */
export function add(key, query, op) {
  return measured({ ...onKey('PATCH', key, op), write: 'conditional', query: [query] }, heldOrNot);
}

/**
 * Waits until the key has another value than that of this ETag; without one, until it has any.
 * @param {string} key
 * @param {string | undefined} etag
 * @param {number} waitMillis
 */
export function waitForChange(key, etag, waitMillis) {
  const request = { ...onKey('GET', key, 'wait'), query: [`wait=${waitMillis}ms`], waitMillis };
  return measured({ ...request, headers: etag ? { 'If-None-Match': etag } : {} }, [200, 304, 404]);
}

/**
 * @param {string} method
 * @param {string} key
 * @param {string} op
 * @returns {Request}
 */
export function onKey(method, key, op) {
  return { method, path: `/kv/${encodeURIComponent(key)}`, tags: { name: `${method} /kv/:key`, op } };
}

/**
 * @param {string} prefix
 * @param {string | null} after
 * @param {number} limit
 * @param {string} op
 * @returns {Request}
 */
export function onPage(prefix, after, limit, op) {
  const query = [`prefix=${encodeURIComponent(prefix)}`, `limit=${limit}`, ...(after === null ? [] : [`after=${encodeURIComponent(after)}`])];
  return { method: 'GET', path: '/kv', query, tags: { name: 'GET /kv', op } };
}

/** @param {Response} response */
export function etagOf(response) {
  return response.headers.Etag;
}

/** @param {Response} response */
export function contextOf(response) {
  return response.headers['X-Kvorum-Context'] || field(response, 'context') || null;
}

/** @param {Response} response */
export function valueOf(response) {
  return field(response, 'value');
}
