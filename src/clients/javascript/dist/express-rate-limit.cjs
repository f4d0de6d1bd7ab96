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

// src/express-rate-limit.js
var express_rate_limit_exports = {};
__export(express_rate_limit_exports, {
  KvorumRateLimitStore: () => KvorumRateLimitStore
});
module.exports = __toCommonJS(express_rate_limit_exports);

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

// src/express/errors.js
function throwServerError(error) {
  if (!error?.problem) throw error;
  const copy = new error.constructor(error.message, error.problem, { cause: error });
  throw Object.assign(copy, { status: 500 });
}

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

// src/symbols.js
var ADD_ENTRY = /* @__PURE__ */ Symbol.for("kvorum.addEntry");

// src/express-rate-limit.js
var KvorumRateLimitStore = class {
  #kv;
  #namespace;
  /** @type {number | undefined} */
  #windowMs;
  /**
   * @param {import('./client.js').Kvorum} kv a client, which the application still has to close
   * @param {{ prefix?: string }} [options] limiters with the same prefix and window share counts
   */
  constructor(kv, options = {}) {
    const { prefix = "express-rate-limit:" } = checkOptions(options, ["prefix"]);
    this.#namespace = new Namespace(kv, prefix, "KvorumRateLimitStore");
    this.#kv = kv;
    this.prefix = prefix;
  }
  /** @param {{ windowMs: number }} options */
  init({ windowMs }) {
    this.#windowMs = windowMs;
  }
  /**
   * @param {string} key
   * @returns {Promise<Hits | undefined>}
   */
  async get(key) {
    const read = this.#kv.getEntry(this.#nameOf(key), { linearizable: true });
    const entry = await read.catch(throwServerError);
    return entry && toHits(entry);
  }
  /**
   * @param {string} key
   * @returns {Promise<Hits>}
   */
  async increment(key) {
    const add = this.#kv[ADD_ENTRY](this.#nameOf(key), 1, { ttl: this.#windowMs });
    return toHits(await add.catch(throwServerError));
  }
  /**
   * A refund after the window's end has nothing to refund, and must not create a key.
   * @param {string} key
   */
  async decrement(key) {
    await this.#kv.add(this.#nameOf(key), -1, { ifPresent: true, min: 0 }).catch((error) => {
      if (error.code !== "precondition_failed") throwServerError(error);
    });
  }
  /** @param {string} key */
  async resetKey(key) {
    await this.#namespace.delete(this.#nameOf(key)).catch(throwServerError);
  }
  async resetAll() {
    await this.#namespace.clear().catch(throwServerError);
  }
  /**
   * A key keeps its first expiry, so limiters with different windows must not share one.
   * @param {string} key
   */
  #nameOf(key) {
    const windowMs = checkDuration("The windowMs that rateLimit() gives its store", this.#windowMs);
    return this.#namespace.nameOf(`${windowMs}:${key}`);
  }
};
function toHits({ value, expires }) {
  return { totalHits: Number(value), resetTime: expires };
}
// Annotate the CommonJS export names for ESM import in node:
0 && (module.exports = {
  KvorumRateLimitStore
});
