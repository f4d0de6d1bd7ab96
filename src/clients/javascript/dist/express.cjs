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

// src/express/assignments.js
var import_node_util = require("node:util");
function takeAssigned(session) {
  const assigned = Object.keys(session).filter(
    (name) => name !== "cookie" && !Object.getOwnPropertyDescriptor(session, name)?.get
  );
  for (const name of assigned) watch(session, name);
  Reflect.defineProperty(session, import_node_util.inspect.custom, { value: showValues });
  return assigned;
}
function watch(session, name) {
  const current = Reflect.get(session, name);
  Reflect.defineProperty(session, name, {
    get: () => current,
    set(value) {
      if (value === current && Object(value) === value) return;
      Object.defineProperty(session, name, { value, writable: true });
    }
  });
}
function showValues() {
  return { ...this };
}

// src/express/errors.js
function throwServerError(error) {
  if (!error?.problem) throw error;
  const copy = new error.constructor(error.message, error.problem, { cause: error });
  throw Object.assign(copy, { status: 500 });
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
function merge({ seen, own, assigned, stored }) {
  const differing = Object.keys({ ...seen, ...own }).filter(
    (name) => name !== "cookie" && !isEqual(seen[name], own[name])
  );
  const replaced = differing.filter(
    (name) => assigned.includes(name) || !isObject(seen[name]) || !isObject(own[name])
  );
  const present = [...differing, ...assigned].filter((name) => stored[name] != null);
  const changes = [...replaced, ...present].map((name) => [name, own[name]]);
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
function isObject(value) {
  return Object(value) === value;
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
  /**
   * @param {Json} session
   * @param {string[]} assigned the items that count as changed even if they have kept their values
   */
  save(session, assigned) {
    return this.#inOrder(async () => {
      if (this.#seen || !await this.#put(session, { ifAbsent: true })) {
        await this.#update(this.#seen ?? await this.load(), session, assigned);
      }
      this.#seen = session;
    });
  }
  /** @param {Json | undefined} cookie */
  touch(cookie) {
    return this.#inOrder(async () => {
      const seen = this.#seen ?? await this.load();
      const session = { ...seen, cookie };
      await this.#update(seen, session, []);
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
   * @param {string[]} assigned
   */
  async #update(seen = {}, own, assigned) {
    for (let attempt = 0; this.#entry; attempt++) {
      if (attempt === MAX_ATTEMPTS) {
        throw new Error(
          `The session was not saved: other requests changed it ${MAX_ATTEMPTS} times meanwhile. Keep data that changes so often in a key of its own`
        );
      }
      const { etag, expires, value } = this.#entry;
      const { session, isChanged } = merge({ seen, own, assigned, stored: JSON.parse(value) });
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

// src/express/namespace.js
var import_node_crypto = require("node:crypto");
var HASH = /^[0-9a-f]{64}$/;
var DELETES_AT_ONCE = 500;
var Namespace = class {
  #kv;
  /**
   * @param {import('../client.js').Kvorum} kv
   * @param {string} prefix
   * @param {string} store the class that an error message names
   */
  constructor(kv, prefix, store) {
    if (typeof kv?.getEntry !== "function") {
      throw new TypeError(
        `The first argument must be a client, got ${typeName(kv)}. Write new ${store}(new Kvorum(endpoints), options)`
      );
    }
    checkType("prefix", prefix, "string");
    this.#kv = kv;
    this.prefix = prefix;
  }
  /**
   * An id can be as secret as a password, and keys appear in lists, logs and backups.
   * @param {string} id
   */
  nameOf(id) {
    return this.prefix + (0, import_node_crypto.createHash)("sha256").update(id).digest("hex");
  }
  /**
   * Returns undefined for the key of another store, whose prefix may begin with this one.
   * @param {string} name
   */
  hashOf(name) {
    return HASH.exec(name.slice(this.prefix.length))?.[0];
  }
  async names() {
    const names = [];
    for await (const name of this.#kv.keys(this.prefix)) {
      if (this.hashOf(name)) names.push(name);
    }
    return names;
  }
  /**
   * With the condition, the client can retry the delete whatever others write meanwhile.
   * @param {string} name
   */
  async delete(name) {
    await this.#kv.remove(name, "*");
  }
  async clear() {
    const names = await this.names();
    while (names.length > 0) {
      await Promise.all(names.splice(-DELETES_AT_ONCE).map((name) => this.delete(name)));
    }
  }
};

// src/express.js
var DAY = 864e5;
var HASHED_ID = /^sha256:([0-9a-f]{64})$/;
var KvorumStore = class extends import_express_session.Store {
  #kv;
  #namespace;
  #ttl;
  /**
   * Where each session object was loaded or saved. Only an object without a key can create one.
   * @type {WeakMap<object, SessionKey>}
   */
  #keys = /* @__PURE__ */ new WeakMap();
  /**
   * The end of each key's running writes. An application need not wait for them before it responds,
   * so the browser's next request could overtake one.
   * @type {Map<string, Promise<void>>}
   */
  #writes = /* @__PURE__ */ new Map();
  /**
   * @param {Kvorum} kv a client, which the application still has to close
   * @param {StoreOptions} [options]
   */
  constructor(kv, options = {}) {
    super();
    const { prefix = "express-session:", ttl = DAY } = checkOptions(options, ["prefix", "ttl"]);
    this.#namespace = new Namespace(kv, prefix, "KvorumStore");
    this.#kv = kv;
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
    return respond(
      callback,
      async () => holdResponse(session, this.#keyOf(id, session).touch(snapshot(session.cookie)))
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
    checkType("A session id", id, "string");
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
        "An id from all() is a hash, which only destroy() accepts. Pass req.sessionID"
      );
    }
    const known = this.#keys.get(session);
    if (known?.name === this.#keyName(id)) return known;
    const key = this.#newKey(id);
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
};
function belongsToRequest(session) {
  return typeof Reflect.get(session, "save") === "function";
}
function holdResponse(session, write) {
  const request = Reflect.get(session, "req");
  const socket = request?.httpVersionMajor === 1 ? request.res?.socket : void 0;
  socket?.cork?.();
  return write.finally(() => socket?.uncork?.());
}
function snapshot(value) {
  return value && JSON.parse(JSON.stringify(value));
}
function respond(callback, work) {
  const result = work().catch(throwServerError);
  if (callback) return void result.then((value) => callback(null, value), callback);
  result.catch((error) => console.error("kvorum: a call of the session store failed:", error));
  return result;
}
// Annotate the CommonJS export names for ESM import in node:
0 && (module.exports = {
  KvorumStore
});
