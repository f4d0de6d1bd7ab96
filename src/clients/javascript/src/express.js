// The entry point kvorum/express. See internals/sessions.md in the manual.
//
// Its CommonJS bundle is separate from the client's, so it must not rely on the client's classes.

import { createHash } from 'node:crypto';
import { Store } from 'express-session';
import { checkDuration, checkOptions, checkType, typeName } from './arguments.js';
import { SessionKey } from './express/key.js';

/** @import { SessionData } from 'express-session' */
/** @import { Kvorum } from './client.js' */

/**
 * @typedef {object} StoreOptions
 * @property {string} [prefix] applications with the same prefix share their sessions
 * @property {number} [ttl] how many milliseconds an idle session lasts if its cookie has no expiry
 */

/**
 * @template T
 * @typedef {(error: any, result?: T) => void} Callback
 */

const DAY = 86_400_000;
const HASH = /^[0-9a-f]{64}$/;
const DELETES_AT_ONCE = 500;

/** A store for express-session. A method that gets no callback returns a promise. */
export class KvorumStore extends Store {
  #kv;
  #prefix;
  #ttl;
  /**
   * Where each session object was loaded or saved. Only an object without a key can create one.
   * @type {WeakMap<object, SessionKey>}
   */
  #keys = new WeakMap();
  /**
   * The end of each key's running writes. Express sends a redirect before it has saved, so the
   * browser's next request could overtake the save.
   * @type {Map<string, Promise<void>>}
   */
  #writes = new Map();

  /**
   * @param {Kvorum} kv a client, which the application still has to close
   * @param {StoreOptions} [options]
   */
  constructor(kv, options = {}) {
    super();
    if (typeof kv?.getEntry !== 'function') {
      throw new TypeError(
        `The first argument must be a client, got ${typeName(kv)}. ` +
          'Write new KvorumStore(new Kvorum(endpoints), options)',
      );
    }
    const { prefix = 'express-session:', ttl = DAY } = checkOptions(options, ['prefix', 'ttl']);
    checkType('prefix', prefix, 'string');
    this.#kv = kv;
    this.#prefix = prefix;
    this.#ttl = checkDuration('ttl', ttl);
  }

  /**
   * @param {string} id
   * @param {Callback<SessionData | null>} [callback]
   */
  get(id, callback) {
    return respond(callback, async () => {
      const key = this.#newKey(id);
      await this.#writes.get(key.name);
      const session = await key.load();
      if (session) this.#keys.set(session, key);
      return /** @type {SessionData | null} */ (session ?? null);
    });
  }

  /**
   * Saves what the request has changed, unless the session has ended since it was loaded or saved.
   * @param {string} id
   * @param {SessionData} session
   * @param {Callback<void>} [callback]
   */
  set(id, session, callback) {
    return respond(callback, async () => {
      const key = this.#keyOf(id, session);
      await this.#track(key.name, key.save(snapshot(session)));
    });
  }

  /**
   * @param {string} id
   * @param {SessionData} session
   * @param {Callback<void>} [callback]
   */
  touch(id, session, callback) {
    return respond(callback, async () => this.#keyOf(id, session).touch(snapshot(session.cookie)));
  }

  /**
   * @param {string} id
   * @param {Callback<void>} [callback]
   */
  destroy(id, callback) {
    return respond(callback, async () => {
      const name = this.#keyName(id);
      await this.#track(name, this.#delete(name));
    });
  }

  /**
   * Returns the sessions without their ids, which are not stored.
   * @param {Callback<SessionData[]>} [callback]
   */
  all(callback) {
    return respond(callback, async () => {
      /** @type {SessionData[]} */
      const sessions = [];
      for await (const { key, value } of this.#kv.entries(this.#prefix)) {
        if (this.#isOwn(key)) sessions.push(JSON.parse(value));
      }
      return sessions;
    });
  }

  /** @param {Callback<number>} [callback] */
  length(callback) {
    return respond(callback, async () => (await this.#keyNames()).length);
  }

  /** @param {Callback<void>} [callback] */
  clear(callback) {
    return respond(callback, async () => {
      const names = await this.#keyNames();
      while (names.length > 0) {
        await Promise.all(names.splice(-DELETES_AT_ONCE).map((name) => this.#delete(name)));
      }
    });
  }

  /**
   * Express copies each loaded session into a new object here.
   * @param {Parameters<Store['createSession']>[0]} request
   * @param {SessionData} loaded
   */
  createSession(request, loaded) {
    const session = super.createSession(request, loaded);
    const key = this.#keys.get(loaded);
    if (key) this.#keys.set(session, key);
    return session;
  }

  /**
   * An id is as secret as a password, and keys appear in lists, logs and backups.
   * @param {string} id
   */
  #keyName(id) {
    checkType('A session id', id, 'string');
    return this.#prefix + createHash('sha256').update(id).digest('hex');
  }

  /** @param {string} id */
  #newKey(id) {
    return new SessionKey(this.#kv, this.#keyName(id), this.#ttl);
  }

  /**
   * @param {string} id
   * @param {SessionData} session
   */
  #keyOf(id, session) {
    const known = this.#keys.get(session);
    if (known?.name === this.#keyName(id)) return known;
    const key = this.#newKey(id);
    // Plain data belongs to no request, so it may be stored again after a destroy().
    if (typeof Reflect.get(session, 'save') === 'function') this.#keys.set(session, key);
    return key;
  }

  /**
   * Another application's prefix may begin with this one.
   * @param {string} name
   */
  #isOwn(name) {
    return HASH.test(name.slice(this.#prefix.length));
  }

  async #keyNames() {
    const names = [];
    for await (const name of this.#kv.keys(this.#prefix)) {
      if (this.#isOwn(name)) names.push(name);
    }
    return names;
  }

  /**
   * With the condition, the client can retry the delete whatever others write meanwhile.
   * @param {string} name
   */
  async #delete(name) {
    await this.#writes.get(name);
    await this.#kv.remove(name, '*');
  }

  /**
   * @param {string} name
   * @param {Promise<void>} write
   */
  #track(name, write) {
    const ended = Promise.allSettled([this.#writes.get(name), write]).then(() => {
      if (this.#writes.get(name) === ended) this.#writes.delete(name);
    });
    this.#writes.set(name, ended);
    return write;
  }
}

/**
 * Copies the value as plain data, because the request may go on changing it.
 * @param {object | undefined} value
 */
function snapshot(value) {
  return value && JSON.parse(JSON.stringify(value));
}

/**
 * @template T
 * @param {Callback<T> | undefined} callback
 * @param {() => Promise<T>} work
 * @returns {Promise<T> | undefined}
 */
function respond(callback, work) {
  const result = work().catch((error) => Promise.reject(asServerError(error)));
  if (callback) return void result.then((value) => callback(null, value), callback);
  // Express drops the promise of req.session.destroy(), whose failure must not end the process.
  result.catch((error) => console.error('kvorum: a call of the session store failed:', error));
  return result;
}

/**
 * Express responds with an error's status, but a node's 401 or 413 is not the browser's fault.
 * The error is copied, because other calls of the client may have failed with the same object.
 * @param {any} error
 */
function asServerError(error) {
  if (!error?.problem) return error;
  const copy = new error.constructor(error.message, error.problem, { cause: error });
  return Object.assign(copy, { status: 500 });
}
