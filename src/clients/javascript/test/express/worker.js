// One worker of an application with Passport and a rate limit: worker.js PREFIX. It sends its port to its parent.

import { once } from 'node:events';
import { createRequire } from 'node:module';
import { promisify } from 'node:util';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import session from 'express-session';
import { Kvorum } from 'kvorum';
import { KvorumStore } from 'kvorum/express';
import { KvorumRateLimitStore } from 'kvorum/express-rate-limit';
import { LONG, setting } from '../support.js';

const [compression, passport, LocalStrategy] = ['compression', 'passport', 'passport-local'].map(createRequire(import.meta.url));
const prefix = process.argv[2];
const kv = new Kvorum(setting('TEST_NODES'), { timeout: LONG });
const store = new KvorumStore(kv, { prefix });

/** @typedef {(error: null, user: unknown, info?: object) => void} Done */
passport.use(new LocalStrategy((/** @type {string} */ name, /** @type {string} */ password, /** @type {Done} */ done) =>
  done(null, password === 'right' && name, { message: 'Wrong password' })));
passport.serializeUser((/** @type {string} */ name, /** @type {Done} */ done) => done(null, name));
passport.deserializeUser((/** @type {string} */ name, /** @type {Done} */ done) => done(null, name));

/** Has the next put wait for the parent's permission. */
function pauseNextPut() {
  kv.put = async (...args) => {
    Reflect.deleteProperty(kv, 'put');
    await promisify(setImmediate)();
    process.send?.('saving');
    await once(process, 'message');
    return kv.put(...args);
  };
}

const app = express();
app.get('/limited', rateLimit({ store: new KvorumRateLimitStore(kv, { prefix: `${prefix}limit:` }), windowMs: 3_600_000, limit: 10 }));
app.use('/compressed', compression({ threshold: 0 }));
app.use(session({ store, secret: 'secret', resave: false, saveUninitialized: false }), passport.session());
app.use((req, _, next) => next(req.query.pause && pauseNextPut()));
app.get(['/login', '/compressed/login'], passport.authenticate('local', { successRedirect: '/', failureRedirect: '/', failureMessage: true }));
app.get('/log-out-everywhere', async (/** @type {any} */ req, res) => {
  const sessions = /** @type {any[]} */ (await store.all());
  await Promise.all(sessions.filter((each) => each.passport?.user === req.user).map(({ id }) => store.destroy(id)));
  res.end();
});
app.use((/** @type {any} */ req, res) => res.json({ user: req.user, messages: req.session.messages }));
const server = app.listen(0, '127.0.0.1', () => process.send?.(/** @type {import('node:net').AddressInfo} */ (server.address()).port));
process.on('disconnect', () => process.exit());
