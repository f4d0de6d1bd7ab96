// The entry point kvorum/express. See internals/sessions.md in the manual.
//
// Its CommonJS bundle is separate from the client's, so it must not rely on the client's classes.

import { Store } from 'express-session';
import { checkDuration, checkOptions, checkType } from './arguments.js';
import { takeAssigned } from './express/assignments.js';
import { throwServerError } from './express/errors.js';
import { SessionKey } from './express/key.js';
import { Namespace } from './express/namespace.js';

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
/** What all() returns in place of an id, which is not stored. */
const HASHED_ID = /^sha256:([0-9a-f]{64})$/;

/** A store for express-session. A method that gets no callback returns a promise. */
export class KvorumStore extends Store {
  #kv;
  #namespace;
  #ttl;
  /**
   * Where each session object was loaded or saved. Only an object without a key can create one.
   * @type {WeakMap<object, SessionKey>}
   */
  #keys = new WeakMap();
  /**
   * The end of each key's running writes. An application need not wait for them before it responds,
   * so the browser's next request could overtake one.
   * @type {Map<string, Promise<void>>}
   */
  #writes = new Map();

  /**
   * @param {Kvorum} kv a client, which the application still has to close
   * @param {StoreOptions} [options]
   */
  constructor(kv, options = {}) {
    super();
    const { prefix = 'express-session:', ttl = DAY } = checkOptions(options, ['prefix', 'ttl']);
    this.#namespace = new Namespace(kv, prefix, 'KvorumStore');
    this.#kv = kv;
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
      const assigned = belongsToRequest(session) ? takeAssigned(session) : [];
      await holdResponse(session, this.#track(key.name, key.save(snapshot(session), assigned)));
    });
  }

  /**
   * @param {string} id
   * @param {SessionData} session
   * @param {Callback<void>} [callback]
   */
  touch(id, session, callback) {
    return respond(callback, async () =>
      holdResponse(session, this.#keyOf(id, session).touch(snapshot(session.cookie))),
    );
  }

  /**
   * @param {string} id a session's id, or the one that all() has returned for it
   * @param {Callback<void>} [callback]
   */
  destroy(id, callback) {
    return respond(callback, async () => {
      const hash = HASHED_ID.exec(id)?.[1];
      const name = hash ? this.#namespace.prefix + hash : this.#keyName(id);
      await this.#track(name, this.#delete(name));
    });
  }

  /**
   * Ids are not stored, so each session's `id` is a hash, which only destroy() accepts.
   * @param {Callback<(SessionData & { id: string })[]>} [callback]
   */
  all(callback) {
    return respond(callback, async () => {
      /** @type {(SessionData & { id: string })[]} */
      const sessions = [];
      for await (const { key, value } of this.#kv.entries(this.#namespace.prefix)) {
        const hash = this.#namespace.hashOf(key);
        if (hash) sessions.push({ ...JSON.parse(value), id: `sha256:${hash}` });
      }
      return sessions;
    });
  }

  /** @param {Callback<number>} [callback] */
  length(callback) {
    return respond(callback, async () => (await this.#namespace.names()).length);
  }

  /** @param {Callback<void>} [callback] */
  clear(callback) {
    return respond(callback, () => this.#namespace.clear());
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
    takeAssigned(session);
    return session;
  }

  /** @param {string} id */
  #keyName(id) {
    checkType('A session id', id, 'string');
    return this.#namespace.nameOf(id);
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
    if (HASHED_ID.test(id)) {
      throw new TypeError(
        'An id from all() is a hash, which only destroy() accepts. Pass req.sessionID',
      );
    }
    const known = this.#keys.get(session);
    if (known?.name === this.#keyName(id)) return known;
    const key = this.#newKey(id);
    // Plain data belongs to no request, so it may be stored again after a destroy().
    if (belongsToRequest(session)) this.#keys.set(session, key);
    return key;
  }

  /** @param {string} name */
  async #delete(name) {
    await this.#writes.get(name);
    await this.#namespace.delete(name);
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

/** @param {SessionData} session */
function belongsToRequest(session) {
  return typeof Reflect.get(session, 'save') === 'function';
}

/**
 * express-session withholds only a response's last byte, but a browser follows a redirect as soon as
 * it has the headers. Node 22's res.cork() would reorder or stall the body, so this corks the socket.
 * @param {SessionData} session
 * @param {Promise<void>} write
 */
function holdResponse(session, write) {
  const request = Reflect.get(session, 'req');
  // HTTP/2 shares its socket among responses. A finished response forgets its socket.
  const socket = request?.httpVersionMajor === 1 ? request.res?.socket : undefined;
  socket?.cork?.();
  return write.finally(() => socket?.uncork?.());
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
  const result = work().catch(throwServerError);
  if (callback) return void result.then((value) => callback(null, value), callback);
  // Express drops the promise of req.session.destroy(), whose failure must not end the process.
  result.catch((error) => console.error('kvorum: a call of the session store failed:', error));
  return result;
}
