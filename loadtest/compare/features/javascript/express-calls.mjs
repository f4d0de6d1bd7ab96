// A request through the middleware of express-session, with Kvorum's store or with connect-redis.

import assert from 'node:assert/strict';
import { IncomingMessage, ServerResponse } from 'node:http';
import { createRequire } from 'node:module';
import { Socket } from 'node:net';

/** @import { Call, Row } from './row.mjs' */

const require = createRequire(import.meta.url);
const HOUR = 3_600_000;

/**
 * @param {string} address
 * @param {string} path the entry point of Kvorum's client
 */
export function kvorumStore(address, path) {
  const fromPackage = createRequire(path);
  return new (fromPackage('kvorum/express').KvorumStore)(new (fromPackage('kvorum').Kvorum)(address));
}

/** @param {string} port */
export async function redisStore(port) {
  const client = await require('redis').createClient({ url: `redis://127.0.0.1:${port}` }).connect();
  return new (require('connect-redis').RedisStore)({ client });
}

/**
 * @param {unknown} store
 * @param {Row} row
 * @returns {Promise<Call>}
 */
export async function expressCall(store, row) {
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
