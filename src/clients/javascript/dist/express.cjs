// Generated from ../src by .ci/build-javascript. Do not edit.
"use strict";
var __defProp = Object.defineProperty;
var __getOwnPropDesc = Object.getOwnPropertyDescriptor;
var __getOwnPropNames = Object.getOwnPropertyNames;
var __hasOwnProp = Object.prototype.hasOwnProperty;
var __export = (target, all) => {
  for (var name in all)
    __defProp(target, name, { get: all[name], enumerable: true });
};
var __copyProps = (to, from, except, desc) => {
  if (from && typeof from === "object" || typeof from === "function") {
    for (let key of __getOwnPropNames(from))
      if (!__hasOwnProp.call(to, key) && key !== except)
        __defProp(to, key, { get: () => from[key], enumerable: !(desc = __getOwnPropDesc(from, key)) || desc.enumerable });
  }
  return to;
};
var __toCommonJS = (mod) => __copyProps(__defProp({}, "__esModule", { value: true }), mod);

// src/express.js
var express_exports = {};
__export(express_exports, {
  KvorumStore: () => KvorumStore
});
module.exports = __toCommonJS(express_exports);
var import_node_crypto = require("node:crypto");
var import_express_session = require("express-session");

// src/arguments.js
function typeName(value) {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}
function checkType(name, value, expected) {
  if (typeof value !== expected)
    throw new TypeError(`${name} must be a ${expected}, got ${typeName(value)}`);
}
function checkDuration(name, value, { min = 1 } = {}) {
  if (typeof value === "number" && value >= min) return value;
  const given = typeof value === "number" ? value : typeName(value);
  throw new RangeError(`${name} must be a number of milliseconds, at least ${min}, got ${given}`);
}
function checkOptions(options, known) {
  if (typeName(options) !== "Object") {
    throw new TypeError(
      `Options must be an object with any of ${known.join(", ")}; got ${typeName(options)}`
    );
  }
  for (const name of Object.keys(options)) {
    if (!known.includes(name))
      throw new TypeError(`Unknown option "${name}"; expected one of: ${known.join(", ")}`);
  }
  const copy = {};
  for (const name of known) {
    if (name in options) copy[name] = Reflect.get(options, name);
  }
  if (copy.timeout != null) checkDuration("timeout", copy.timeout);
  if (copy.signal != null && typeName(copy.signal) !== "AbortSignal") {
    throw new TypeError("signal must be an AbortSignal, such as controller.signal");
  }
  return (
    /** @type {T} */
    copy
  );
}

// src/time.js
var MAX_TIMER_DELAY = 2 ** 31 - 1;
function backoff(attempt, { initial, max }) {
  return Math.min(max, initial * 2 ** attempt) * (0.5 + Math.random() / 2);
}
function startTimer(delay, callback, { ref = true } = {}) {
  const timer = setTimeout(callback, Math.max(0, Math.min(Math.ceil(delay), MAX_TIMER_DELAY)));
  if (!ref) timer.unref?.();
  return () => clearTimeout(timer);
}
var Deferred = class {
  /** @type {(value: T) => void} */
  resolve = () => {
  };
  /** @type {Promise<T>} */
  promise = new Promise((resolve) => {
    this.resolve = resolve;
  });
};
var abortListeners = /* @__PURE__ */ new WeakMap();
function onAbort(signal, listener) {
  if (signal?.aborted) listener();
  if (!signal || signal.aborted) return () => {
  };
  const listeners = abortListeners.get(signal) ?? /* @__PURE__ */ new Set();
  if (!abortListeners.has(signal)) {
    abortListeners.set(signal, listeners);
    signal.addEventListener("abort", () => listeners.forEach((notify) => notify()));
  }
  listeners.add(listener);
  return () => listeners.delete(listener);
}
async function wait(promise, timeout, { signal, ref } = {}) {
  const outcome = new Deferred();
  const settle = () => outcome.resolve(true);
  const giveUp = () => outcome.resolve(false);
  const cancelTimer = startTimer(timeout, giveUp, { ref });
  const removeListener = onAbort(signal, giveUp);
  promise?.then(settle, settle);
  const hasSettled = await outcome.promise;
  cancelTimer();
  removeListener();
  signal?.throwIfAborted();
  return hasSettled;
}
async function sleep(delay, options) {
  await wait(null, delay, options);
}

// src/express/expiry.js
var MAX_MARGIN = 6e4;
var MAX_TTL = 36500 * 864e5;
function expiryOptions(cookie, defaultTtl) {
  const { ttl } = lifetime(cookie, defaultTtl);
  return ttl >= 1 ? { ttl } : { expires: /* @__PURE__ */ new Date(0) };
}
function isExpiryCurrent(expires, cookie, defaultTtl) {
  const { ttl, margin } = lifetime(cookie, defaultTtl);
  return Math.abs(Date.now() + ttl - Number(expires)) <= margin;
}
function lifetime(cookie, defaultTtl) {
  const [remaining, maxAge] = cookie?.expires ? [Date.parse(cookie.expires) - Date.now(), Math.max(0, cookie.originalMaxAge ?? 0)] : [defaultTtl, defaultTtl];
  const margin = Math.min(MAX_MARGIN, maxAge / 10);
  return { ttl: Math.min(MAX_TTL, remaining + margin), margin };
}

// src/express/merge.js
var MAX_AGE_DRIFT = 100;
function merge({ seen, own, stored }) {
  const changes = Object.keys({ ...seen, ...own }).filter((name) => name !== "cookie" && !isEqual(seen[name], own[name])).map((name) => [name, own[name]]);
  const cookie = mergeCookie(seen.cookie, own.cookie, stored.cookie);
  return {
    session: { ...stored, ...Object.fromEntries(changes), cookie },
    isChanged: changes.length > 0 || !hasSameSettings(cookie, stored.cookie)
  };
}
function mergeCookie(seen, own, stored) {
  if (!hasSameSettings(own, seen)) return own;
  if (own?.expires === seen?.expires || !hasSameSettings(own, stored)) return stored;
  const isOvertaken = stored?.expires !== seen?.expires && Date.parse(stored?.expires) > Date.parse(own?.expires);
  return isOvertaken ? stored : own;
}
function hasSameSettings(one, other) {
  const times = { expires: void 0, originalMaxAge: void 0 };
  const drift = Math.abs((one?.originalMaxAge ?? 0) - (other?.originalMaxAge ?? 0));
  return drift <= MAX_AGE_DRIFT && isEqual({ ...one, ...times }, { ...other, ...times });
}
function isEqual(one, other) {
  return JSON.stringify(one) === JSON.stringify(other);
}

// src/express/key.js
var MAX_ATTEMPTS = 100;
var CONFLICT_BACKOFF = { initial: 2, max: 100 };
var SessionKey = class {
  #kv;
  #defaultTtl;
  /**
   * The session as the request last loaded or saved it.
   * @type {Json | undefined}
   */
  #seen;
  /**
   * The latest known version, which may include the changes of other requests.
   * @type {Entry<string> | undefined}
   */
  #entry;
  /** @type {Promise<unknown>} */
  #lastWrite = Promise.resolve();
  /**
   * @param {import('../client.js').Kvorum} kv
   * @param {string} name
   * @param {number} defaultTtl
   */
  constructor(kv, name, defaultTtl) {
    this.#kv = kv;
    this.name = name;
    this.#defaultTtl = defaultTtl;
  }
  /** @returns {Promise<Json | undefined>} */
  async load() {
    await this.#read();
    this.#seen = this.#stored();
    return this.#stored();
  }
  /** @param {Json} session */
  save(session) {
    return this.#inOrder(async () => {
      if (this.#seen || !await this.#put(session, { ifAbsent: true })) {
        await this.#update(this.#seen ?? await this.load(), session);
      }
      this.#seen = session;
    });
  }
  /** @param {Json | undefined} cookie */
  touch(cookie) {
    return this.#inOrder(async () => {
      const seen = this.#seen ?? await this.load();
      const session = { ...seen, cookie };
      await this.#update(seen, session);
      this.#seen &&= session;
    });
  }
  /**
   * A request need not wait for one save before it begins the next.
   * @param {() => Promise<void>} write
   */
  #inOrder(write) {
    return this.#lastWrite = this.#lastWrite.then(write, write);
  }
  /**
   * The client's update() would not do: it reads first, and cannot derive the expiry from the value.
   * @param {Json | undefined} seen
   * @param {Json} own
   */
  async #update(seen = {}, own) {
    for (let attempt = 0; this.#entry; attempt++) {
      if (attempt === MAX_ATTEMPTS) {
        throw new Error(
          `The session was not saved: other requests changed it ${MAX_ATTEMPTS} times meanwhile. Keep data that changes so often in a key of its own`
        );
      }
      const { etag, expires, value } = this.#entry;
      const { session, isChanged } = merge({ seen, own, stored: JSON.parse(value) });
      if (!isChanged && isExpiryCurrent(expires, session.cookie, this.#defaultTtl)) return;
      if (await this.#put(session, { ifMatch: etag })) return;
      if (attempt > 0) await sleep(backoff(attempt, CONFLICT_BACKOFF), {});
      await this.#read();
    }
  }
  /**
   * Returns whether the condition held.
   * @param {Json} session
   * @param {import('../operations.js').VersionOptions} condition
   */
  async #put(session, condition) {
    const options = { ...condition, ...expiryOptions(session.cookie, this.#defaultTtl) };
    try {
      this.#entry = await this.#kv.put(this.name, JSON.stringify(session), options);
      return true;
    } catch (error) {
      if (error.code === "precondition_failed") return false;
      throw error;
    }
  }
  async #read() {
    this.#entry = await this.#kv.getEntry(this.name, { linearizable: true });
  }
  #stored() {
    return this.#entry && JSON.parse(this.#entry.value);
  }
};

// src/express.js
var DAY = 864e5;
var HASH = /^[0-9a-f]{64}$/;
var DELETES_AT_ONCE = 500;
var KvorumStore = class extends import_express_session.Store {
  #kv;
  #prefix;
  #ttl;
  /**
   * Where each session object was loaded or saved. Only an object without a key can create one.
   * @type {WeakMap<object, SessionKey>}
   */
  #keys = /* @__PURE__ */ new WeakMap();
  /**
   * The end of each key's running writes. Express sends a redirect before it has saved, so the
   * browser's next request could overtake the save.
   * @type {Map<string, Promise<void>>}
   */
  #writes = /* @__PURE__ */ new Map();
  /**
   * @param {Kvorum} kv a client, which the application still has to close
   * @param {StoreOptions} [options]
   */
  constructor(kv, options = {}) {
    super();
    if (typeof kv?.getEntry !== "function") {
      throw new TypeError(
        `The first argument must be a client, got ${typeName(kv)}. Write new KvorumStore(new Kvorum(endpoints), options)`
      );
    }
    const { prefix = "express-session:", ttl = DAY } = checkOptions(options, ["prefix", "ttl"]);
    checkType("prefix", prefix, "string");
    this.#kv = kv;
    this.#prefix = prefix;
    this.#ttl = checkDuration("ttl", ttl);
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
      return (
        /** @type {SessionData | null} */
        session ?? null
      );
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
    checkType("A session id", id, "string");
    return this.#prefix + (0, import_node_crypto.createHash)("sha256").update(id).digest("hex");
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
    if (typeof Reflect.get(session, "save") === "function") this.#keys.set(session, key);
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
    await this.#kv.remove(name, "*");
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
};
function snapshot(value) {
  return value && JSON.parse(JSON.stringify(value));
}
function respond(callback, work) {
  const result = work().catch((error) => Promise.reject(asServerError(error)));
  if (callback) return void result.then((value) => callback(null, value), callback);
  result.catch((error) => console.error("kvorum: a call of the session store failed:", error));
  return result;
}
function asServerError(error) {
  if (!error?.problem) return error;
  const copy = new error.constructor(error.message, error.problem, { cause: error });
  return Object.assign(copy, { status: 500 });
}
// Annotate the CommonJS export names for ESM import in node:
0 && (module.exports = {
  KvorumStore
});
