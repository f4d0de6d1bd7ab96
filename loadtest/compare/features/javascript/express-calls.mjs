// A request through the middleware of express-session or express-rate-limit, with Kvorum's stores or with those for Redis.

import assert from 'node:assert/strict';
import { IncomingMessage, ServerResponse } from 'node:http';
import { createRequire } from 'node:module';
import { Socket } from 'node:net';

/** @import { Call, Row } from './row.mjs' */

/** @typedef {{ sessions: () => unknown, limits: () => unknown }} Stores */

const require = createRequire(import.meta.url);
const HOUR = 3_600_000;

/**
 * @param {string} address
 * @param {string} path the entry point of Kvorum's client
 * @returns {Stores} A build that lacks a store fails only in its rows.
 */
export function kvorumStores(address, path) {
  const fromPackage = createRequire(path);
  const kv = new (fromPackage('kvorum').Kvorum)(address);
  return {
    sessions: () => new (fromPackage('kvorum/express').KvorumStore)(kv),
    limits: () => new (fromPackage('kvorum/express-rate-limit').KvorumRateLimitStore)(kv),
  };
}

/**
 * @param {string} port
 * @returns {Promise<Stores>}
 */
export async function redisStores(port) {
  const client = await require('redis').createClient({ url: `redis://127.0.0.1:${port}` }).connect();
  const sendCommand = (/** @type {string[]} */ ...words) => client.sendCommand(words);
  return {
    sessions: () => new (require('connect-redis').RedisStore)({ client }),
    limits: () => new (require('rate-limit-redis').RedisStore)({ sendCommand }),
  };
}

/**
 * @param {Stores} stores
 * @param {Row} row
 * @returns {Promise<Call>}
 */
export async function expressCall(stores, row) {
  return row.call === 'limit-request' ? limitCall(stores.limits(), row) : sessionCall(stores.sessions(), row);
}

/**
 * @param {unknown} store
 * @param {Row} row
 * @returns {Call}
 */
function limitCall(store, row) {
  const limiter = require('express-rate-limit').rateLimit({ store, windowMs: HOUR, limit: Number.MAX_SAFE_INTEGER, keyGenerator: () => row.key, validate: false });
  const socket = new Socket();
  return () =>
    new Promise((resolve, reject) => {
      const req = new IncomingMessage(socket);
      limiter(req, new ServerResponse(req), (/** @type {unknown} */ error) => (error ? reject(error) : resolve(undefined)));
    });
}

/**
 * @param {unknown} store
 * @param {Row} row
 * @returns {Promise<Call>}
 */
async function sessionCall(store, row) {
  const sessions = require('express-session')({ store, secret: 'secret', resave: false, saveUninitialized: false, cookie: { maxAge: HOUR } });
  const socket = new Socket();
  let visits = 0;

  /** @param {string} cookie */
  const request = (cookie) =>
    new Promise((resolve, reject) => {
      /** @type {any} */
      const req = Object.assign(new IncomingMessage(socket), { url: '/', headers: { cookie } });
      // The middleware calls this end() once it has saved or touched the session.
      const res = Object.assign(new ServerResponse(req), { end: () => resolve(res.getHeader('Set-Cookie')) });
      sessions(req, res, (/** @type {unknown} */ error) => {
        if (error) return reject(error);
        if (!cookie) Object.assign(req.session, { cart: row.value, visits });
        if (req.session.visits !== visits) return reject(new Error('the session has lost a change'));
        if (row.call === 'session-change') req.session.visits = ++visits;
        res.end();
      });
    });

  const [cookie] = String(await request('')).split(';');
  assert.match(cookie, /^connect\.sid=/);
  return () => request(cookie);
}
