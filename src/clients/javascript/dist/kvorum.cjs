// Generated from ../src by .ci/build-javascript. Do not edit.
"use strict";
var __create = Object.create;
var __defProp = Object.defineProperty;
var __getOwnPropDesc = Object.getOwnPropertyDescriptor;
var __getOwnPropNames = Object.getOwnPropertyNames;
var __getProtoOf = Object.getPrototypeOf;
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
var __toESM = (mod, isNodeMode, target) => (target = mod != null ? __create(__getProtoOf(mod)) : {}, __copyProps(
  // If the importer is in node compatibility mode or this is not an ESM
  // file that has been converted to a CommonJS file using a Babel-
  // compatible transform (i.e. "__esModule" has not been set), then set
  // "default" to the CommonJS "module.exports" for node compatibility.
  isNodeMode || !mod || !mod.__esModule ? __defProp(target, "default", { value: mod, enumerable: true }) : target,
  mod
));
var __toCommonJS = (mod) => __copyProps(__defProp({}, "__esModule", { value: true }), mod);

// src/node.js
var node_exports = {};
__export(node_exports, {
  ConditionFailedError: () => ConditionFailedError,
  DELETE: () => DELETE,
  Entry: () => Entry,
  FencedLock: () => FencedLock,
  FingerprintMismatchError: () => FingerprintMismatchError,
  InProgressError: () => InProgressError,
  Kvorum: () => Kvorum2,
  KvorumError: () => KvorumError,
  LockHeldError: () => LockHeldError,
  LockLostError: () => LockLostError,
  Mirror: () => Mirror,
  Operation: () => Operation,
  Outcome: () => Outcome,
  RejectedError: () => RejectedError,
  ResultNotStoredError: () => ResultNotStoredError,
  SiblingsError: () => SiblingsError,
  UnavailableError: () => UnavailableError,
  UnknownOutcomeError: () => UnknownOutcomeError,
  Watch: () => Watch
});
module.exports = __toCommonJS(node_exports);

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
function toText(name, value) {
  const text = String(value);
  const isMisread = text.startsWith("[object ") || /^(Null|RegExp|Symbol|.*Function)$/.test(typeName(value));
  if (isMisread) checkType(name, value, "string");
  return text;
}
function checkLimit(name, value) {
  if (Number(value) >= 0) return Number(value);
  throw new RangeError(`${name} must be a number, at least 0, got ${value}`);
}
function checkFlag(name, value) {
  if (typeof value === "string" && /^(false|f|no|n|off|0|null|undefined)$/i.test(value.trim())) {
    throw new TypeError(`${name} must be true or false, got a string`);
  }
  return Boolean(value);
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
  const copy2 = {};
  for (const name of known) {
    if (name in options) copy2[name] = Reflect.get(options, name);
  }
  if (copy2.timeout != null) checkDuration("timeout", copy2.timeout);
  if (copy2.signal != null && typeName(copy2.signal) !== "AbortSignal") {
    throw new TypeError("signal must be an AbortSignal, such as controller.signal");
  }
  return (
    /** @type {T} */
    copy2
  );
}

// src/time.js
var MAX_TIMER_DELAY = 2 ** 31 - 1;
var now = () => performance.now();
var Expiry = class {
  #at;
  #wallAt;
  /** @param {number} duration */
  constructor(duration) {
    this.#at = now() + duration;
    this.#wallAt = Date.now() + duration;
  }
  remaining() {
    return Math.min(this.#at - now(), this.#wallAt - Date.now());
  }
};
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
  promise = new Promise((resolve3) => {
    this.resolve = resolve3;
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
async function withAnySignal(signals, work) {
  const controller = new AbortController();
  const cleanups = signals.map((signal) => onAbort(signal, () => controller.abort(signal?.reason)));
  try {
    return await work(controller.signal);
  } finally {
    for (const cleanup of cleanups) cleanup();
  }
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

// src/deadline.js
var DEFAULT_TIMEOUT = 5e3;
var runningTick;
function currentTick() {
  if (runningTick) return runningTick;
  const tick = { endedAt: -Infinity };
  runningTick = tick;
  void Promise.resolve().then(() => {
    tick.endedAt = now();
    runningTick = void 0;
  });
  return tick;
}
var ChainedProgress = class {
  #servedAt = -Infinity;
  /** @type {Progress | undefined} */
  #head;
  /** @returns {number} */
  get servedAt() {
    return Math.max(this.#servedAt, this.#head?.servedAt ?? -Infinity);
  }
  recordServed() {
    this.#servedAt = now();
  }
  /** @param {Progress} head */
  setHead(head) {
    this.#servedAt = this.servedAt;
    this.#head = head;
  }
};
var Deadline = class {
  #createdAt = now();
  #tick = currentTick();
  #transport;
  #servedAt = -Infinity;
  #queuedAt = 0;
  /** @type {Progress | undefined} */
  #queue;
  /**
   * @param {number | undefined} timeout
   * @param {import('./transport.js').Transport} [transport]
   */
  constructor(timeout, transport) {
    this.#transport = transport;
    this.timeout = timeout ?? DEFAULT_TIMEOUT;
    this.isStrict = timeout !== void 0;
  }
  /**
   * When a call was last served while this one waited behind it.
   * @returns {number}
   */
  get servedAt() {
    const servedAt = this.#queue?.servedAt ?? -Infinity;
    return servedAt > this.#queuedAt ? servedAt : this.#servedAt;
  }
  get startedAt() {
    if (this.isStrict) return this.#createdAt;
    const resolvedAt = this.#transport?.resolvedAt?.() ?? -Infinity;
    return Math.max(this.#createdAt, this.#tick.endedAt, this.servedAt, resolvedAt);
  }
  remaining() {
    return this.startedAt + this.timeout - now();
  }
  /** @param {Progress | undefined} queue the queue in which the call waits from now on */
  setQueue(queue) {
    this.#servedAt = this.servedAt;
    this.#queue = queue;
    this.#queuedAt = now();
  }
  /**
   * Returns whether the promise settled before the deadline.
   * @param {Promise<unknown>} promise
   * @param {{ signal?: AbortSignal }} [options]
   */
  async wait(promise, options) {
    while (true) {
      const { startedAt } = this;
      if (await wait(promise, this.remaining(), options)) return true;
      if (this.startedAt === startedAt) return false;
    }
  }
};

// src/errors.js
var KvorumError = class extends Error {
  name = "KvorumError";
  /**
   * @param {string} message
   * @param {Json} [problem]
   * @param {ErrorOptions} [options]
   */
  constructor(message, problem = {}, options = void 0) {
    super(message, options);
    this.problem = problem;
    this.code = problem.code ?? "";
    this.status = problem.status ?? 0;
    this.requestId = problem.requestId;
  }
};
var UnavailableError = class extends KvorumError {
  name = "UnavailableError";
  /** @type {string} */
  code = this.problem.code ?? "unavailable";
};
var RejectedError = class extends KvorumError {
  name = "RejectedError";
};
var ConditionFailedError = class extends KvorumError {
  name = "ConditionFailedError";
  /** @type {string | undefined} */
  etag = this.problem.etag;
  /** @type {number | bigint | undefined} */
  value = this.problem.value;
  expires = this.problem.expires ? new Date(this.problem.expires) : void 0;
};
var LockHeldError = class extends KvorumError {
  name = "LockHeldError";
  code = "lock_held";
};
var LockLostError = class extends KvorumError {
  name = "LockLostError";
  code = "lock_lost";
};
var InProgressError = class extends KvorumError {
  name = "InProgressError";
  code = "in_progress";
};
var FingerprintMismatchError = class extends KvorumError {
  name = "FingerprintMismatchError";
  code = "fingerprint_mismatch";
};
var ResultNotStoredError = class extends KvorumError {
  name = "ResultNotStoredError";
  code = "result_not_stored";
  /**
   * What the function returned. Only the caller that ran it has this.
   * @type {any}
   */
  result;
};
var SiblingsError = class extends KvorumError {
  name = "SiblingsError";
  code = "siblings";
};
var UnknownOutcomeError = class extends KvorumError {
  name = "UnknownOutcomeError";
  /** @type {string} */
  code = this.problem.code ?? "outcome_unknown";
};
var ConnectionError = class extends Error {
};
function isProblem(document) {
  return String(document?.type).startsWith("urn:kvorum:problem:");
}
function nodeError(problem, { isWrite = false } = {}) {
  const { status, detail, code, outcome } = problem;
  const isRefusal = outcome ? outcome === "not_applied" : status < 500 || [501, 503, 507].includes(status);
  if (isWrite && !isRefusal) return new UnknownOutcomeError(detail, problem);
  if (status === 412) return new ConditionFailedError(detail, problem);
  const isTransient2 = status === 408 || status >= 500 && status !== 501 && code !== "quota_exceeded";
  return isTransient2 ? new UnavailableError(detail, problem) : new RejectedError(detail, problem);
}
function proxyError(status, { isWrite = false } = {}) {
  if ([413, 414, 431].includes(status)) {
    const message2 = `A proxy rejected the request as too large (${status}). Increase its limit, or connect to a node directly`;
    return new RejectedError(message2, { code: "too_large", status });
  }
  const isRefusal = status >= 300 && status < 500 && status !== 408 && status !== 499;
  const message = `HTTP ${status} is not a complete Kvorum response. Check that the address points to a node or its proxy`;
  if (isWrite && !isRefusal) return new UnknownOutcomeError(message, { code: "", status });
  return new UnavailableError(message, { code: "", status });
}
function isTransient(error) {
  const final = [RejectedError, FingerprintMismatchError, ResultNotStoredError];
  return error instanceof KvorumError && !final.some((type) => error instanceof type);
}
function shedError() {
  return new UnavailableError(
    "The request was not sent, because this client makes more calls than the cluster can serve. Make fewer calls, or add capacity",
    { code: "overloaded" }
  );
}
function isOverload(error) {
  return error instanceof UnavailableError && error.code === "overloaded";
}
function wasShed(error) {
  return isOverload(error) && error.status === 0;
}
function reportsLostLock(error) {
  const linked = /* @__PURE__ */ new Set([error]);
  for (const each of linked) {
    const { code, cause, error: latest2, suppressed, errors } = Object(each);
    if (code === "lock_lost") return true;
    for (const link of [cause, latest2, suppressed].concat(errors)) linked.add(link);
  }
  return false;
}
function isDeniedLogin(error) {
  return error instanceof RejectedError && error.code === "unauthenticated";
}
function closedError() {
  return new RejectedError("The client is closed", { code: "closed" });
}
function tooLargeError(subject, limit) {
  const message = `${subject} exceeds the client's limit of ${limit} bytes. Increase maxAnswerBytes`;
  return new RejectedError(message, { code: "too_large" });
}
function partialListError(prefix) {
  const keys = prefix ? `keys with the prefix ${JSON.stringify(prefix)}` : "keys";
  const message = `The account can read only some of the ${keys}. Use a prefix that it can read in full, or set readableOnly: true to list only the readable keys`;
  return new RejectedError(message, { code: "forbidden", status: 403 });
}
async function wasApplied(write) {
  try {
    await write;
    return true;
  } catch (error) {
    if (error instanceof ConditionFailedError) return false;
    throw error;
  }
}
function wasNotStarted(error) {
  return error instanceof UnavailableError && "queuedMs" in error.problem;
}

// src/bytes.js
var { Buffer: Buffer2 } = globalThis;
var MAX_SPREAD_ARGUMENTS = 8192;
function asBytes(value) {
  if (ArrayBuffer.isView(value))
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  if (typeName(value) === "ArrayBuffer") return new Uint8Array(
    /** @type {ArrayBuffer} */
    value
  );
  return void 0;
}
function toBase64(bytes) {
  if (Buffer2) return Buffer2.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("base64");
  let binary = "";
  for (let start = 0; start < bytes.length; start += MAX_SPREAD_ARGUMENTS) {
    binary += Reflect.apply(
      String.fromCharCode,
      null,
      bytes.subarray(start, start + MAX_SPREAD_ARGUMENTS)
    );
  }
  return btoa(binary);
}
function fromBase64(text) {
  if (Buffer2) return new Uint8Array(Buffer2.from(text, "base64"));
  const binary = atob(text);
  const bytes = new Uint8Array(binary.length);
  for (let index = 0; index < bytes.length; index++) bytes[index] = binary.charCodeAt(index);
  return bytes;
}
function toUtf8(text) {
  return Buffer2 ? new Uint8Array(Buffer2.from(text)) : new TextEncoder().encode(text);
}
function fromUtf8(chunks) {
  if (Buffer2) return Buffer2.concat(chunks).toString();
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  return chunks.map((chunk) => decoder.decode(chunk, { stream: true })).join("") + decoder.decode();
}
function utf8Length(text) {
  return Buffer2 ? Buffer2.byteLength(text) : toUtf8(text).length;
}
function randomHex() {
  return toHex(crypto.getRandomValues(new Uint8Array(8)));
}
function toHex(bytes) {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
function crc32Hex(text) {
  let crc = ~0;
  for (const byte of toUtf8(text)) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = crc >>> 1 ^ (crc & 1 ? 3988292384 : 0);
  }
  return (~crc >>> 0).toString(16).padStart(8, "0");
}

// src/writes.js
var RECEIPT_CODES = [
  "precondition_failed",
  "not_found",
  "not_a_number",
  "overflow",
  "not_a_rate_limit"
];
var PERMANENT_STATUSES = [400, 401, 403, 413];
var BAD_TIME_CODES = ["id_too_old", "clock_skew"];
var NO_IDS_CODES = ["needs_lww"];
var REFUSED_ID_CODES = [...BAD_TIME_CODES, ...NO_IDS_CODES];
var MAX_REFUSED_IDS = 3;
var MAX_LEARNED_WINDOW = 2e3;
var MAX_CLOCK_LEAD = 1e3;
function packed(timestamp) {
  const [millis, counter] = timestamp.split(".");
  return BigInt(millis) << 16n | BigInt(counter);
}
var fromMillis = (millis) => BigInt(millis) << 16n;
var toMillis = (timestamp) => Number(timestamp >> 16n);
function format(timestamp) {
  return `${timestamp >> 16n}.${String(timestamp & 0xffffn).padStart(5, "0")}`;
}
function latest(timestamps) {
  let result = 0n;
  for (const timestamp of timestamps) {
    if (timestamp > result) result = timestamp;
  }
  return result;
}
function isUnrepeatable(error) {
  return error instanceof UnknownOutcomeError && error.problem.repeatable === false;
}
var WriteIds = class {
  knowsTime = false;
  name = "";
  #clockOffset = 0;
  #lastTimestamp = 0n;
  /**
   * Takes in a node's time. The node read its clock at some moment since `sentAt`, so the estimate
   * moves only as far as is needed to agree with that.
   * @param {number} clusterMillis
   * @param {number} sentAt
   */
  hear(clusterMillis, sentAt) {
    const minOffset = clusterMillis - now();
    const maxOffset = clusterMillis - sentAt;
    const estimate = this.knowsTime ? this.#clockOffset : minOffset;
    this.#clockOffset = Math.max(minOffset, Math.min(estimate, maxOffset));
    this.knowsTime = true;
    if (!this.name || toMillis(this.#lastTimestamp) - this.millis() > MAX_CLOCK_LEAD) {
      this.name = randomHex();
      this.#lastTimestamp = 0n;
    }
  }
  millis() {
    return Math.floor(this.#clockOffset + now());
  }
  /** Returns a timestamp that is later than `after`, and than all earlier ones. */
  tick(after = 0n) {
    this.#lastTimestamp = latest([this.#lastTimestamp + 1n, after + 1n, fromMillis(this.millis())]);
    return this.#lastTimestamp;
  }
};
var RetryableWrite = class {
  /**
   * The client's running calls to this key. Their receipts must be kept.
   * @type {ReadonlyMap<{ write?: RetryableWrite }, unknown> | undefined}
   */
  concurrentCalls;
  #cluster;
  #ids;
  #key;
  #hasWindows;
  #id = "";
  #birth = 0n;
  #done = 0n;
  #idsLeft;
  #attemptedAt = 0;
  #minWindow = 0;
  /**
   * The attempts in doubt, oldest first, each with the end of its window or 0.
   * @type {Map<object, bigint>}
   */
  #inDoubt = /* @__PURE__ */ new Map();
  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {import('./operations.js').Operation} operation
   */
  constructor(cluster, { key, plain }, { waits = false } = {}) {
    this.#key = key;
    this.#cluster = cluster;
    this.#ids = cluster.writeIds;
    this.#hasWindows = plain && !cluster.mayResend;
    const hasId = cluster.settings.retryWrites && !(waits && cluster.mayResend);
    this.#idsLeft = hasId ? MAX_REFUSED_IDS : 0;
  }
  get isInDoubt() {
    return this.#inDoubt.size > 0;
  }
  get canRepeat() {
    return this.#id !== "" || !this.isInDoubt;
  }
  /** Returns the time until the last window closes. */
  remainingWindow() {
    const closes = latest(this.#inDoubt.values());
    return closes ? Math.max(0, toMillis(closes) - this.#ids.millis()) : 0;
  }
  /**
   * Records an attempt that is about to be sent, and returns the JSON members that identify it.
   * @param {object} attempt
   * @param {object} limits
   * @param {number} limits.window how long a healthy node may take to get to the write
   * @param {number} limits.remaining the time until the call's deadline
   */
  beginAttempt(attempt, { window, remaining }) {
    if (!this.canRepeat)
      throw new Error("A write without an id is never repeated. Report this bug");
    const isFirst = !this.isInDoubt;
    const opens = this.#ids.tick(latest(this.#inDoubt.values()));
    const opensText = format(opens);
    if (isFirst) {
      this.#birth = this.#ids.knowsTime && this.#idsLeft > 0 ? opens : 0n;
      this.#id = this.#birth ? `${opensText}-${this.#ids.name}` : "";
    }
    const maxDoubled = Math.max(MAX_LEARNED_WINDOW, remaining / 2);
    const doubled = Math.min(window * 2 ** Math.min(this.#inDoubt.size, 2), maxDoubled);
    const wanted = Math.max(this.#minWindow, window, doubled);
    const length = Math.max(1, Math.ceil(Math.min(wanted, remaining)));
    const closes = this.#hasWindows && this.#id ? fromMillis(toMillis(opens) + length) : 0n;
    this.#inDoubt.set(attempt, closes);
    this.#attemptedAt = now();
    if (!this.#id) return void 0;
    this.#done = latest([isFirst ? 0n : this.#done, this.#oldestBirth() - 1n]);
    let fields = `"id":"${this.#id}","done":"${format(this.#done)}"`;
    if (isFirst && !this.#cluster.mayResend) fields += ',"first":true';
    if (closes) fields += `,"window":"${opensText}-${format(closes)}"`;
    return fields;
  }
  /**
   * Returns whether this success ends the write.
   * @param {object} attempt
   * @param {string} timestamp
   */
  recordSuccess(attempt, timestamp) {
    if (this.#hasWindows && !this.#isLatest(attempt)) return false;
    const written = packed(timestamp);
    if (written < (this.#inDoubt.get(attempt) ?? 0n)) this.#ids.tick(written);
    this.#inDoubt.clear();
    return true;
  }
  /**
   * Returns whether this failure ends the write. If the write is still in doubt, its outcome is
   * then unknown.
   * @param {object} attempt
   * @param {KvorumError} error
   */
  recordFailure(attempt, error) {
    const isLatest = this.#isLatest(attempt);
    if (error instanceof UnknownOutcomeError)
      return isLatest && (!this.#id || isUnrepeatable(error));
    const hasBadTime = this.#id !== "" && BAD_TIME_CODES.includes(error.code);
    if (hasBadTime) {
      this.#idsLeft--;
      this.#minWindow = Math.min(MAX_LEARNED_WINDOW, 2 * (now() - this.#attemptedAt));
    }
    if (hasBadTime || error instanceof UnavailableError) {
      this.#recordRefusal(attempt);
      return false;
    }
    if (!isLatest) return false;
    if (PERMANENT_STATUSES.includes(error.status)) this.recordNotApplied(attempt);
    else this.#recordRefusal(attempt);
    if (this.#id && !this.isInDoubt && NO_IDS_CODES.includes(error.code)) {
      this.#idsLeft = 0;
      return false;
    }
    if (RECEIPT_CODES.includes(error.code)) this.#inDoubt.clear();
    return true;
  }
  /**
   * Records that no copy of the attempt was applied.
   * @param {object} attempt
   */
  recordNotApplied(attempt) {
    this.#inDoubt.delete(attempt);
  }
  /**
   * Calls back once no attempt of this finished write can undo the key's next one.
   * @param {() => void} callback
   */
  afterWindows(callback) {
    const proceed = () => {
      if (this.isInDoubt) this.#ids.tick(latest(this.#inDoubt.values()));
      callback();
    };
    const delay = this.remainingWindow();
    if (delay > 0) this.#cluster.schedule(delay, proceed);
    else proceed();
  }
  /** @param {object} attempt */
  #recordRefusal(attempt) {
    if (!this.#id || !this.#cluster.mayResend) this.recordNotApplied(attempt);
  }
  /** @param {object} attempt */
  #isLatest(attempt) {
    return attempt === [...this.#inDoubt.keys()].at(-1);
  }
  #oldestBirth() {
    let oldest = this.#birth;
    for (const calls of [this.concurrentCalls?.keys() ?? [], this.#cluster.queuedCalls]) {
      for (const { write } of calls) {
        if (write && write.#key === this.#key && write.#birth && write.#birth < oldest)
          oldest = write.#birth;
      }
    }
    return oldest;
  }
};

// src/call.js
var CALL_OPTIONS = ["timeout", "signal"];
var Call = class {
  isDone = false;
  /** Whether the call has yet to join a batch. */
  isQueued = true;
  /** Whether a node has sent a result for this call, even if that was a failure. */
  wasAnswered = false;
  /** Whether the call has ended for another reason than an outage, a timeout or an abort. */
  wasServed = false;
  /**
   * Is called when the call has ended.
   * @type {(() => void) | undefined}
   */
  onDone;
  /**
   * Is called when an attempt that was sent has met an outage.
   * @type {(() => void) | undefined}
   */
  onFailedAttempt;
  /**
   * Is set when the call has ended.
   * @type {Result | undefined}
   */
  finalResult;
  /**
   * That of its outbox, once it has joined one.
   * @type {import('./backlog.js').Backlog | undefined}
   */
  backlog;
  #cluster;
  /**
   * Most items of an explicit batch end before anybody waits for them, and need no promise.
   * @type {Deferred<Result> | undefined}
   */
  #result;
  /** @type {Stage | undefined} */
  #stage;
  /** @type {Json | undefined} */
  #lastRefusal;
  #cancelTimer = () => {
  };
  /** @type {(() => void)[]} */
  #cleanups = [];
  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {object} request
   * @param {Operation} [request.operation]
   * @param {string} [request.path] the page to get, if there is no operation
   * @param {object} [request.part] the part of an explicit batch that the operation belongs to
   * @param {import('./queue.js').QueueTerms} [request.queue] lets an insert wait at a node
   * @param {boolean} [request.ref] false lets the process exit during the call
   * @param {CallOptions} options
   */
  constructor(cluster, { operation, path, part, queue, ref = true }, { timeout, signal }) {
    this.#cluster = cluster;
    this.operation = operation;
    this.path = path;
    this.queue = queue;
    this.ref = ref;
    this.part = part;
    this.bytes = operation?.bytes ?? 0;
    this.write = operation && operation.op !== "get" ? new RetryableWrite(cluster, operation, { waits: Boolean(queue) }) : void 0;
    this.deadline = new Deadline(timeout ?? cluster.settings.timeout, cluster.transport);
    if (signal?.aborted) {
      this.#abort(signal);
    } else if (cluster.signal.aborted) {
      this.finish({ error: cluster.signal.reason });
    } else {
      this.#startTimer(this.deadline.timeout);
      this.#cleanups.push(onAbort(cluster.signal, () => this.giveUp()));
      if (signal) this.#cleanups.push(onAbort(signal, () => this.#abort(signal)));
    }
  }
  /** Never rejects. */
  get result() {
    this.#result ??= new Deferred();
    if (this.finalResult) this.#result.resolve(this.finalResult);
    return this.#result.promise;
  }
  /** @param {Stage} stage */
  moveTo(stage) {
    this.#stage = stage;
    this.deadline.setQueue(stage);
  }
  /** Takes a read out of its pipeline's batch, so that it can be sent apart. */
  leavePipeline() {
    this.part = void 0;
    this.#stage?.remove(this);
  }
  /**
   * Ends the call if this result of one attempt decides it.
   * @param {{ isSent: boolean }} attempt
   * @param {Result} result
   */
  receive(attempt, result) {
    const { error } = result;
    if (this.isDone) return;
    const isOutage = error instanceof UnavailableError || error instanceof UnknownOutcomeError;
    if (isOutage && attempt.isSent && !REFUSED_ID_CODES.includes(error.code)) {
      this.onFailedAttempt?.();
    }
    if (this.#isDecidedBy(attempt, result)) {
      this.wasServed = !(error instanceof UnknownOutcomeError);
      this.finish(error?.code === "not_found" ? {} : result);
    } else if (error instanceof UnavailableError && isProblem(error.problem)) {
      this.#lastRefusal = error.problem;
    }
  }
  /**
   * A call that was sent runs on, because its outcome would otherwise be unknown.
   * @param {KvorumError} error
   */
  refuse(error) {
    if (this.isQueued) this.finish({ error });
  }
  /** Fails the call with a summary of its attempts. */
  giveUp() {
    const failure = this.#stage?.describeFailure?.();
    if (!failure && this.backlog?.isOverload(this.deadline.startedAt, now())) {
      this.finish({ error: shedError() });
      return;
    }
    const message = failure?.message ?? `The request was not sent: it waited too long for its token, or for earlier calls (timeout: ${this.deadline.timeout} ms)`;
    this.finish({ error: new UnavailableError(message, this.#lastRefusal ?? failure?.problem) });
  }
  /** @param {Result} result */
  finish(result) {
    if (this.isDone) return;
    this.isDone = true;
    this.#cancelTimer();
    for (const cleanup of this.#cleanups) cleanup();
    let { error } = result;
    if (error && !this.isQueued) error = this.#cluster.explain(error);
    if (error && this.write?.isInDoubt) error = toUnknownOutcome(error);
    this.finalResult = error ? { error } : result;
    this.#result?.resolve(this.finalResult);
    this.#stage?.remove(this);
    this.deadline.setQueue(void 0);
    this.onDone?.();
  }
  /**
   * @param {object} attempt
   * @param {Result} result
   */
  #isDecidedBy(attempt, { document, error }) {
    if (!this.write) return !(error instanceof UnavailableError);
    if (error) return this.write.recordFailure(attempt, error);
    return this.write.recordSuccess(attempt, document?.timestamp);
  }
  /** @param {number} delay */
  #startTimer(delay) {
    const { startedAt } = this.deadline;
    const expire = () => {
      if (this.deadline.startedAt > startedAt) this.#startTimer(this.deadline.remaining());
      else this.giveUp();
    };
    this.#cancelTimer = startTimer(delay, expire, { ref: this.ref });
  }
  /** @param {AbortSignal} signal */
  #abort({ reason }) {
    const error = new UnavailableError(
      "The call was aborted",
      { code: "aborted" },
      { cause: reason }
    );
    this.finish({ error });
  }
};
function toUnknownOutcome(error) {
  const { code, problem, requestId, cause = error } = error;
  const keepsCode = code === "aborted" || code && error instanceof UnknownOutcomeError;
  const message = `The write was sent and may or may not have been applied. ${error.message}`;
  return new UnknownOutcomeError(message, keepsCode ? problem : { requestId }, { cause });
}

// src/endpoints.js
var ADDRESS = /^(?<scheme>https?:\/\/)?(\[[0-9a-f:.]+]|\w[\w.-]*)(:(?<port>\d{1,5}))?(\/[\w./~%-]*)?$/i;
var MIN_LATENCY_LIMIT = 200;
var INITIAL_BACKOFF = 500;
var MAX_BACKOFF = 3e4;
var BACKOFF_RESET = 5e3;
var COMPARED_ENDPOINTS = 2;
var RECONNECT_INTERVAL = 1e3;
var Endpoint = class {
  /** @type {Endpoint[]} */
  others = [];
  /** Whether a request or a probe got no response, and nothing has arrived since. */
  isUnresponsive = false;
  /** Whether the node has reported itself as sick, or its proxy has failed a probe. */
  isSick = false;
  /** Whether the last background probe got no response. Some proxies never pass one. */
  missesProbes = false;
  /** Whether the probe before a write is an empty batch, because the usual one got no response. */
  probesByBatch = false;
  heardAt = -Infinity;
  overloadedAt = -Infinity;
  #failedAttempts = 0;
  /** Whether the count holds more than attempts that were given up before they were late. */
  #isFailing = false;
  #failedAt = -Infinity;
  #pausedUntil = -Infinity;
  #backoff = INITIAL_BACKOFF;
  #isBeingProbed = false;
  #probedAt = -Infinity;
  #reconnectedAt = -Infinity;
  #averageLatency = 0;
  /** @param {string} url */
  constructor(url) {
    this.url = url;
  }
  /** The count of the rule. */
  get failures() {
    return this.#failedAttempts || Number(this.isSick || this.isUnresponsive);
  }
  /** The time within which the node should respond. */
  get latencyLimit() {
    return Math.max(MIN_LATENCY_LIMIT, 4 * this.#averageLatency);
  }
  get needsRecoveryProbe() {
    return this.failures > 0 && !this.#isPaused();
  }
  /**
   * Whether a call that waits for the other endpoint should move to this one.
   * @param {Endpoint} other
   */
  isBetterThan(other) {
    if (other.isUnresponsive) return !this.isUnresponsive;
    return (other.isSick || other.#isFailing) && this.failures === 0;
  }
  /**
   * Records an attempt that failed, was overdue or was given up. One that was given up early moves
   * no waiting call, because a hedge would make a write start over.
   * @param {number} givenUpAfter how long it had been silent, if it was given up
   */
  recordFailure(givenUpAfter = Infinity) {
    this.#isFailing ||= givenUpAfter >= this.latencyLimit;
    this.#failedAt = now();
    if (this.#failedAttempts++ > 0 || now() < this.#pausedUntil) return;
    const failedAgain = now() < this.#pausedUntil + BACKOFF_RESET;
    this.#backoff = failedAgain ? Math.min(MAX_BACKOFF, 2 * this.#backoff) : INITIAL_BACKOFF;
    this.#pausedUntil = now() + this.#backoff;
  }
  /** Records a connection that was refused, or that broke under a call or a watch. */
  recordDisconnect() {
    this.isUnresponsive = true;
  }
  /** Records that any part of a response has arrived. */
  recordData() {
    this.heardAt = now();
    this.isUnresponsive = false;
  }
  /** @param {{ status: number, saysSick: boolean, sentAt: number, isProbe: boolean }} response */
  recordResponse({ status, saysSick, sentAt, isProbe }) {
    this.recordData();
    this.isSick = saysSick || isProbe && status >= 500;
    if (status < 500 && sentAt > this.#failedAt && !(isProbe && this.#isPaused())) {
      this.#failedAttempts = 0;
      this.#isFailing = false;
    }
  }
  /** @param {number} latency */
  recordLatency(latency) {
    const sample = Math.min(latency, 2 * this.latencyLimit);
    this.#averageLatency += (sample - this.#averageLatency) / 8;
  }
  /**
   * Returns whether a background probe is due, which must then be ended.
   * @param {number} interval the least time between two probes
   */
  beginProbe(interval) {
    if (this.#isBeingProbed || now() - this.#probedAt < interval) return false;
    this.#isBeingProbed = true;
    this.#probedAt = now();
    return true;
  }
  /** @param {{ isAnswered: boolean }} outcome */
  endProbe({ isAnswered }) {
    this.#isBeingProbed = false;
    this.missesProbes = !isAnswered;
    if (isAnswered) this.probesByBatch = false;
    else if (this.heardAt < this.#probedAt) this.isUnresponsive = true;
  }
  /**
   * Returns which endpoints to probe while a request waits for this one. It is unresponsive once
   * another one responds while its own probe is overdue. A slow cluster or client does not cause
   * that, so a frozen node can be left long before its probe times out.
   * @returns {Endpoint[]}
   */
  reviewSilence() {
    const overdueAt = this.#probedAt + this.latencyLimit / 2;
    if (!this.#isBeingProbed || this.heardAt >= this.#probedAt || now() <= overdueAt) return [this];
    if (this.others.some(({ heardAt }) => heardAt > overdueAt)) this.isUnresponsive = true;
    return [...this.others].sort((a, b) => a.failures - b.failures).slice(0, COMPARED_ENDPOINTS);
  }
  /**
   * Returns whether to close a connection that was late or led to a failing node, so that a load
   * balancer chooses again. A client closes only one a second, because a deadline that is too short
   * for any node would otherwise cost a connection per call.
   */
  tryReconnect() {
    if ([this, ...this.others].some((each) => now() - each.#reconnectedAt < RECONNECT_INTERVAL))
      return false;
    this.#reconnectedAt = now();
    return true;
  }
  #isPaused() {
    return now() < this.#pausedUntil && this.others.some(({ failures }) => failures === 0);
  }
};
var WatchHealth = class {
  #endpoint;
  #toleratesSickness;
  #toleratesMissedProbes;
  #hasSynced = false;
  /** @param {Endpoint} endpoint */
  constructor(endpoint) {
    this.#endpoint = endpoint;
    this.#toleratesSickness = endpoint.isSick;
    this.#toleratesMissedProbes = endpoint.missesProbes;
  }
  recordSync() {
    this.#hasSynced = true;
  }
  /** @param {{ isOpen: boolean }} watch whether its response has begun */
  shouldLeave({ isOpen }) {
    const { isSick, isUnresponsive, missesProbes, others } = this.#endpoint;
    this.#toleratesSickness &&= isSick;
    this.#toleratesMissedProbes &&= missesProbes;
    const responsive = others.filter((other) => !other.isUnresponsive);
    if (isUnresponsive && !isOpen) return responsive.length > 0;
    if (isUnresponsive && (this.#hasSynced || missesProbes)) return !this.#toleratesMissedProbes;
    return isSick && !this.#toleratesSickness && responsive.some((other) => !other.isSick);
  }
};
function createEndpoints(urls) {
  const endpoints = urls.map((url) => new Endpoint(url));
  for (const each of endpoints) each.others = endpoints.filter((other) => other !== each);
  return endpoints;
}
function healthiest(endpoints) {
  return endpoints.reduce((best, other) => other.failures < best.failures ? other : best);
}
function parseEndpoints(endpoints, defaultScheme) {
  const list = [endpoints].flat().join(",");
  const addresses = list.match(/[^\s,]+/g) ?? [""];
  const urls = addresses.map((address) => {
    const parts = ADDRESS.exec(address)?.groups;
    const port = Number(parts?.port ?? 80);
    if (!parts || port < 1 || port > 65535 || /^\d+$/.test(address)) {
      const shown = /[@?#]/.test(list) ? "one with a password or a query" : `"${address}"`;
      throw new TypeError(
        `An endpoint must look like localhost:8080 or https://localhost:8080, got ${shown}`
      );
    }
    const url = parts.scheme ? address : `${defaultScheme}://${address}`;
    return url.replace(/\/+$/, "");
  });
  return [...new Set(urls)];
}

// src/exchange.js
var Exchange = class {
  /** Whether the request may have reached a node. */
  isSent = false;
  isClosed = false;
  /** Whether the last request found no connection at all. */
  isUnreachable = false;
  activeAt = now();
  #cluster;
  #removeAbortListener = () => {
  };
  /** @type {PendingRequest | undefined} */
  #pending;
  /** @type {HttpResponse | undefined} */
  #response;
  #isProbe = false;
  #discardsConnection = false;
  #ref = true;
  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {import('./endpoints.js').Endpoint} endpoint
   * @param {AbortSignal} [signal] closes the exchange
   */
  constructor(cluster, endpoint, signal) {
    this.#cluster = cluster;
    this.endpoint = endpoint;
    this.#removeAbortListener = onAbort(signal, () => this.close());
  }
  /** The response's status, or 0 before there is one. */
  get status() {
    return this.#response?.status ?? 0;
  }
  get contentType() {
    return this.#response?.header("content-type")?.toLowerCase() ?? "";
  }
  /** Whether the account's rights have narrowed the listing in the response. */
  get isPartial() {
    return this.#response?.header("x-kvorum-partial") === "true";
  }
  /** Whether close() would still keep the request from the node. */
  get isBuffered() {
    return this.#pending?.isBuffered?.() ?? false;
  }
  close() {
    this.isClosed = true;
    this.#removeAbortListener();
    this.#pending?.abort();
    this.#pending = void 0;
  }
  /** Lets the process exit during this request and the next. Returns false if it cannot. */
  unref() {
    if (this.#ref) this.#pending?.unref?.();
    this.#ref = false;
    return Boolean(this.#pending?.unref);
  }
  /**
   * Any response will do, because not every proxy forwards probes.
   * @param {Record<string, string>} [batchHeaders] make the probe an empty batch
   */
  async probe(batchHeaders) {
    this.#isProbe = true;
    if (batchHeaders)
      await this.#request("/kv", { method: "POST", headers: batchHeaders, body: "" });
    else await this.#request("/health/live", { method: "GET", headers: {} });
    await this.text();
  }
  /**
   * Resolves once the response has begun.
   * @param {string} path
   * @param {HttpRequest} request
   */
  send(path, request) {
    this.isSent = !this.isClosed;
    this.#isProbe = false;
    return this.#request(path, request);
  }
  /** Returns the next chunk of the body as text, or undefined at its end. */
  async read() {
    const chunk = await this.readBytes();
    return chunk && this.#response?.decode(chunk);
  }
  /** Returns the next chunk of the body, or undefined at its end. */
  async readBytes() {
    try {
      const chunk = await this.#response?.read();
      this.activeAt = now();
      if (!this.isClosed) this.endpoint.recordData();
      if (chunk === void 0) {
        if (this.#discardsConnection) this.#pending?.discardConnection?.();
        this.#pending = void 0;
      }
      return chunk;
    } catch (error) {
      throw this.#recordFailure(error);
    }
  }
  /** Returns the whole body. */
  async text() {
    const limit = this.#cluster.settings.maxAnswerBytes;
    let text = "";
    while (true) {
      const chunk = await this.read();
      if (chunk === void 0) return text;
      text += chunk;
      if (text.length > limit) throw tooLargeError("A response", limit);
    }
  }
  /**
   * @param {string} path
   * @param {HttpRequest} request
   */
  async #request(path, request) {
    if (this.isClosed) throw new ConnectionError("the request was aborted");
    const sentAt = now();
    this.activeAt = sentAt;
    this.#response = void 0;
    try {
      this.#pending = this.#cluster.transport.send(this.endpoint.url + path, request);
      if (!this.#ref) this.#pending.unref?.();
      this.#response = await this.#pending.response;
    } catch (error) {
      throw this.#recordFailure(error);
    }
    this.activeAt = now();
    this.#recordHeaders(this.#response, sentAt);
    if (this.status === 401) this.#cluster.token.invalidate(request.headers.Authorization);
  }
  /**
   * @param {HttpResponse} response
   * @param {number} sentAt
   */
  #recordHeaders(response, sentAt) {
    const { writeIds } = this.#cluster;
    const { status } = response;
    const saysSick = response.header("x-kvorum-sick") !== void 0;
    this.endpoint.recordResponse({ status, saysSick, sentAt, isProbe: this.#isProbe });
    this.#discardsConnection = (saysSick || status >= 500) && this.endpoint.tryReconnect();
    const time = response.header("x-kvorum-time") ?? "";
    if (/^\d{1,14}$/.test(time)) {
      writeIds.hear(Number(time), sentAt);
    } else if (status === 200 && response.header("x-request-id") && !saysSick) {
      writeIds.knowsTime = false;
    }
  }
  /** @param {any} error */
  #recordFailure(error) {
    if (this.isClosed) return new ConnectionError("the request was aborted");
    const cause = error?.cause ?? error;
    this.isUnreachable = isConnectFailure(cause);
    if (this.isUnreachable && !this.#cluster.mayResend) this.isSent = false;
    if (this.isUnreachable || !this.#isProbe) this.endpoint.recordDisconnect();
    const detail = cause?.message?.trim() || cause?.code;
    return new ConnectionError(`${this.isSent ? "no response" : "no connection"} (${detail})`);
  }
};
function isConnectFailure(error) {
  if (error?.name === "AggregateError") return error.errors.every(isConnectFailure);
  return ["connect", "getaddrinfo"].includes(error?.syscall) || error?.code === "UND_ERR_CONNECT_TIMEOUT";
}

// src/probes.js
var RECOVERY_INTERVAL = 1e3;
var MIN_PROBE_TIMEOUT = 1e3;
var Probes = class {
  #cluster;
  /** @param {import('./cluster.js').Cluster} cluster */
  constructor(cluster) {
    this.#cluster = cluster;
  }
  probeUnhealthy() {
    for (const endpoint of this.#cluster.endpoints) {
      if (endpoint.needsRecoveryProbe) void this.#probe(endpoint, RECOVERY_INTERVAL);
    }
  }
  /**
   * Is called regularly while a request waits for the endpoint.
   * @param {Endpoint} endpoint
   * @param {number} interval the least time between two probes
   */
  reviewSilence(endpoint, interval) {
    for (const each of endpoint.reviewSilence()) void this.#probe(each, interval);
  }
  /**
   * @param {Endpoint} endpoint
   * @param {number} interval
   */
  async #probe(endpoint, interval) {
    if (!endpoint.beginProbe(interval)) return;
    const exchange = new Exchange(this.#cluster, endpoint, this.#cluster.signal);
    exchange.unref();
    const timeout = Math.max(MIN_PROBE_TIMEOUT, endpoint.latencyLimit);
    await wait(exchange.probe(), timeout, { ref: false });
    endpoint.endProbe({ isAnswered: exchange.status !== 0 });
    exchange.close();
  }
};

// src/retries.js
var FULL_CODES = ["disk_full", "memory_full"];
var OVERLOAD_CODES = ["overloaded", ...FULL_CODES];
var STARTING_CODES = ["not_ready", "voters_unavailable"];
var MAX_UNKNOWN_OUTCOMES = 5;
var TRANSIENT_PERIOD = 1e3;
var OVERLOAD_MEMORY = 1e3;
var OVERLOAD_PAUSE = 100;
var ROUND_BACKOFF = { initial: 40, max: 400 };
var RETRY_COST = 10;
var MAX_TOKENS = 10 * RETRY_COST;
var RetryBudget = class {
  #tokens = MAX_TOKENS;
  deposit() {
    this.#tokens = Math.min(MAX_TOKENS, this.#tokens + 1);
  }
  tryWithdraw() {
    if (this.#tokens < RETRY_COST) return false;
    this.#tokens -= RETRY_COST;
    return true;
  }
};
var RetryPolicy = class {
  #endpoints;
  #budget;
  #untried;
  #rounds = 0;
  #hedges = 0;
  #refusedIds = 0;
  #unknownOutcomes = 0;
  #retryUntil = 0;
  /**
   * @param {Endpoint[]} endpoints
   * @param {RetryBudget} budget
   */
  constructor(endpoints, budget) {
    this.#endpoints = endpoints;
    this.#untried = endpoints;
    this.#budget = budget;
  }
  /**
   * Returns the endpoints that are left in this round.
   * @param {Endpoint} endpoint
   */
  recordAttempt(endpoint) {
    this.#untried = this.#untried.filter((other) => other !== endpoint);
    return this.#untried;
  }
  /**
   * Returns where to hedge an open attempt, or undefined to keep waiting.
   * @param {Attempt} attempt
   * @param {{ hasTime: boolean }} state whether a slower attempt could still finish
   */
  hedge(attempt, { hasTime }) {
    const { endpoint } = attempt;
    const hasUntried = this.#untried.length > 0;
    const target = healthiest(hasUntried ? this.#untried : this.#endpoints);
    if (target.isBetterThan(endpoint) && (hasUntried || endpoint.isUnresponsive)) return target;
    if (!attempt.isOverdue(this.#hedges) || !hasTime || !this.#budget.tryWithdraw())
      return void 0;
    this.#hedges++;
    return healthiest([target, endpoint]);
  }
  /**
   * Plans what follows a failed attempt, or returns undefined to give up. The endpoint is chosen
   * only after the delay, when more is known.
   * @param {Attempt} attempt
   * @param {object} state
   * @param {KvorumError[]} state.errors why calls are still pending
   * @param {boolean} state.isUndecided whether a write or an address is in doubt, or an attempt open
   * @returns {{ delay: number, choose(): Endpoint | undefined } | undefined}
   */
  retry(attempt, { errors, isUndecided }) {
    const { endpoint } = attempt;
    const onlyIdsRefused = errors.every(({ code }) => REFUSED_ID_CODES.includes(code));
    if (onlyIdsRefused && this.#refusedIds <= MAX_REFUSED_IDS) {
      this.#refusedIds++;
      return { delay: 0, choose: () => endpoint };
    }
    if (errors.some((error) => error instanceof UnknownOutcomeError)) this.#unknownOutcomes++;
    if (this.#unknownOutcomes === MAX_UNKNOWN_OUTCOMES) return void 0;
    for (const error of errors) this.#extendRetries(attempt, error);
    const isOverloaded = errors.some(({ code }) => OVERLOAD_CODES.includes(code));
    if (isOverloaded) endpoint.overloadedAt = now();
    if (isOverloaded && !isUndecided && !this.#budget.tryWithdraw()) return this.#leaveOverload();
    const choose = () => healthiest(this.#untried);
    if (this.#untried.length > 0) return { delay: 0, choose };
    const delay = backoff(this.#rounds, ROUND_BACKOFF);
    if (!isUndecided && now() + delay > this.#retryUntil) return void 0;
    this.#rounds++;
    this.#untried = this.#endpoints;
    return { delay, choose };
  }
  /**
   * @param {Attempt} attempt
   * @param {KvorumError} error
   */
  #extendRetries(attempt, { code, status }) {
    if (STARTING_CODES.includes(code) || attempt.isPage && status === 503) {
      this.#retryUntil = Infinity;
    } else if (attempt.hasReachedNode && !FULL_CODES.includes(code)) {
      this.#retryUntil ||= now() + TRANSIENT_PERIOD;
    }
  }
  /**
   * Leaving for a node with spare capacity costs no budget. The pause lets the retries that were
   * paid for find out whether there is one.
   */
  #leaveOverload() {
    const choose = () => {
      const candidates = this.#untried.filter(
        ({ overloadedAt }) => now() - overloadedAt > OVERLOAD_MEMORY
      );
      return candidates.length > 0 ? healthiest(candidates) : void 0;
    };
    return choose() ? { delay: OVERLOAD_PAUSE, choose } : void 0;
  }
};

// src/token.js
var MAX_AGE = 1e3;
var FAST_REFRESH = 20;
var INITIAL_REFRESH_TIMEOUT = 2e3;
var MAX_REFRESH_TIMEOUT = 6e4;
function checkToken(token, advice = "") {
  if (typeof token === "string" && /^[!-~]+$/.test(token.trim())) return token.trim();
  throw new TypeError(`A token must be one word of printable ASCII characters${advice}`);
}
var Token = class {
  #supplier;
  #value = "";
  #isRejected = false;
  #isSupplierFast = true;
  #refreshStartedAt = -Infinity;
  /** When the refresh that supplied the value began. A late result must not replace a newer one. */
  #valueRequestedAt = -Infinity;
  #nextRefreshAt = -Infinity;
  #refreshTimeout = INITIAL_REFRESH_TIMEOUT;
  /** @type {Deferred | undefined} */
  #refreshing;
  /** @type {unknown} */
  #lastError;
  /** @param {string | TokenSupplier | undefined} token */
  constructor(token) {
    if (typeof token === "function") this.#supplier = token;
    else if (token !== void 0) this.#value = checkToken(token);
  }
  /**
   * Starts a refresh if one is due.
   * @param {AbortSignal} signal
   * @returns {Promise<unknown> | undefined} what a request has to wait for, if anything
   */
  prepare(signal) {
    if (!this.#supplier) return void 0;
    if (now() >= this.#nextRefreshAt) void this.#refresh(this.#supplier);
    if (!this.#refreshing) return void 0;
    if (!this.#value || this.#isRejected) return this.#refreshing.promise;
    const grace = this.#isSupplierFast ? this.#refreshStartedAt + FAST_REFRESH - now() : 0;
    return grace > 0 ? wait(this.#refreshing.promise, grace, { signal }) : void 0;
  }
  /** @returns {Record<string, string>} */
  headers() {
    if (this.#value) return { Authorization: `Bearer ${this.#value}` };
    if (!this.#supplier) return {};
    const message = "The request was not sent, because the token function failed";
    throw new UnavailableError(message, {}, { cause: this.#lastError });
  }
  /** @param {string | undefined} authorization the header that a node has rejected */
  invalidate(authorization) {
    if (authorization !== `Bearer ${this.#value}`) return;
    this.#isRejected = true;
    if (!this.#refreshing) this.#nextRefreshAt = -Infinity;
  }
  /**
   * Keeps the previous token if the supplier fails. A supplier that stalls is asked again.
   * @param {TokenSupplier} supplier
   */
  async #refresh(supplier) {
    const startedAt = now();
    this.#refreshStartedAt = startedAt;
    this.#nextRefreshAt = startedAt + this.#refreshTimeout;
    this.#refreshTimeout = Math.min(MAX_REFRESH_TIMEOUT, 2 * this.#refreshTimeout);
    this.#refreshing ??= new Deferred();
    try {
      const value = checkToken(await supplier());
      if (startedAt < this.#valueRequestedAt) return;
      this.#value = value;
      this.#valueRequestedAt = startedAt;
    } catch (error) {
      this.#lastError = error;
    }
    this.#isRejected = false;
    this.#isSupplierFast = now() - startedAt < FAST_REFRESH;
    this.#nextRefreshAt = now() + MAX_AGE;
    this.#refreshTimeout = INITIAL_REFRESH_TIMEOUT;
    this.#refreshing?.resolve();
    this.#refreshing = void 0;
  }
};

// src/cluster.js
var PREFETCH_DELAY = 3e4;
var PREFETCH_INTERVAL = 1e3;
var HOOK_ADVICE = "Requests go through the application's global fetch or its dispatcher, which may be a proxy. To bypass it, create the client with { direct: true }";
var Cluster = class {
  #lifetime = new AbortController();
  #requestIdPrefix = "";
  #requestCount = 0;
  #hasScheduledPrefetch = false;
  /** Aborts when the client has closed. */
  signal = this.#lifetime.signal;
  writeIds = new WriteIds();
  retryBudget = new RetryBudget();
  /** @type {Probes} */
  probes = new Probes(this);
  /** How long the last large request waited for its response to begin. */
  lastUploadTime = 0;
  /** True until a batch's response arrives damaged, as behind a proxy that passes only text. */
  acceptsDetached = true;
  /** How many attempts are still open although their callers have given up. */
  abandonedAttempts = 0;
  /**
   * The inserts that may be waiting at a node.
   * @type {Set<import('./call.js').Call>}
   */
  queuedCalls = /* @__PURE__ */ new Set();
  /**
   * @param {string[]} urls
   * @param {ReturnType<typeof import('./settings.js').resolveSettings>} settings
   * @param {import('./transport.js').Transport} transport
   */
  constructor(urls, settings, transport) {
    this.endpoints = createEndpoints(urls);
    this.settings = settings;
    this.token = new Token(settings.token);
    this.transport = transport;
  }
  /** Whether requests follow a replaced global fetch, which may happen at any time. */
  get usesHook() {
    return this.endpoints.some(({ url }) => this.transport.usesHook?.(url));
  }
  /** Only the transport of node:http has hooks to look for. All others use fetch throughout. */
  get usesFetch() {
    return !this.transport.usesHook || this.usesHook;
  }
  /** Whether a request can be sent twice without the client's knowledge. A hook may retry. */
  get mayResend() {
    return this.transport.mayResend || this.usesHook;
  }
  /** Has each endpoint's name looked up once, so that a failover waits for no name server. */
  prefetchNames() {
    if (this.#hasScheduledPrefetch) return;
    this.#hasScheduledPrefetch = true;
    if (this.transport.prefetch && this.endpoints.length > 1)
      this.#schedulePrefetch(PREFETCH_DELAY);
  }
  /** @param {number} delay */
  #schedulePrefetch(delay) {
    this.schedule(delay, () => {
      if (!this.endpoints.every(({ url }) => this.transport.prefetch?.(url)))
        this.#schedulePrefetch(PREFETCH_INTERVAL);
    });
  }
  nextRequestId() {
    this.#requestIdPrefix ||= randomHex();
    this.#requestCount++;
    return this.#requestIdPrefix + this.#requestCount.toString(16);
  }
  /**
   * Starts a timer that neither keeps the process alive nor outlives the client.
   * @param {number} delay
   * @param {() => void} callback
   */
  schedule(delay, callback) {
    const fire = () => {
      removeListener();
      callback();
    };
    const cancelTimer = startTimer(delay, fire, { ref: false });
    const removeListener = onAbort(this.signal, cancelTimer);
  }
  /**
   * Adds advice to a failure that a hook in fetch may have caused.
   * @param {import('./errors.js').KvorumError} error
   */
  explain(error) {
    const Outage = [UnavailableError, UnknownOutcomeError].find((type) => error instanceof type);
    if (!Outage || isProblem(error.problem) || error.code === "aborted") return error;
    if (!this.usesHook) return error;
    const options = error.cause ? { cause: error.cause } : void 0;
    return new Outage(`${error.message}. ${HOOK_ADVICE}`, error.problem, options);
  }
  async close() {
    this.#lifetime.abort(closedError());
    await this.transport.close?.();
  }
};

// src/admission.js
var queueFullError = () => new UnavailableError(
  "The request was not sent, because too many calls are waiting. Use batch(), or increase waitQueue"
);
var Ticket = class {
  /** @type {UnavailableError | undefined} */
  refusal;
  /** @type {Set<Waiter>} */
  #waiters = /* @__PURE__ */ new Set();
  /** @param {string[]} keys without duplicates */
  constructor(keys) {
    this.keys = keys;
  }
  /** @param {Waiter} waiter is told if the place is lost, or was already */
  attach(waiter) {
    if (this.refusal) waiter.refuse(this.refusal);
    else this.#waiters.add(waiter);
  }
  /** @param {Waiter} waiter */
  detach(waiter) {
    this.#waiters.delete(waiter);
  }
  refuse() {
    this.refusal = queueFullError();
    for (const waiter of this.#waiters) waiter.refuse(this.refusal);
  }
};
var Admission = class {
  #room;
  /**
   * Only a full queue needs tickets by key, so most leave before they are indexed.
   * @type {Set<Ticket>}
   */
  #unindexed = /* @__PURE__ */ new Set();
  /**
   * Each key's tickets, oldest first.
   * @type {Map<string, Ticket[]>}
   */
  #byKey = /* @__PURE__ */ new Map();
  /**
   * The keys with at least two tickets, those with at least three, and so on up to the busiest.
   * @type {Set<string>[]}
   */
  #busyKeys = [];
  /** @param {number} limit */
  constructor(limit) {
    this.#room = limit;
  }
  /** @param {string[]} keys without duplicates */
  enter(keys) {
    if (this.#room <= 0) this.#makeRoom(keys);
    this.#room--;
    const ticket = new Ticket(keys);
    this.#unindexed.add(ticket);
    return ticket;
  }
  /** @param {Ticket} ticket */
  #index(ticket) {
    for (const key of ticket.keys) {
      const tickets = this.#byKey.get(key);
      if (tickets) {
        (this.#busyKeys[tickets.length - 1] ??= /* @__PURE__ */ new Set()).add(key);
        tickets.push(ticket);
      } else {
        this.#byKey.set(key, [ticket]);
      }
    }
  }
  /** @param {Ticket} ticket */
  leave(ticket) {
    if (ticket.refusal) return;
    this.#room++;
    if (this.#unindexed.delete(ticket)) return;
    for (const key of ticket.keys) {
      const tickets = this.#ticketsOf(key);
      if (tickets.length === 1) {
        this.#byKey.delete(key);
        continue;
      }
      tickets.splice(tickets.indexOf(ticket), 1);
      this.#busyKeys[tickets.length - 1].delete(key);
      if (this.#busyKeys.at(-1)?.size === 0) this.#busyKeys.pop();
    }
  }
  /** @param {string[]} keys the newcomer's */
  #makeRoom(keys) {
    for (const ticket of this.#unindexed) this.#index(ticket);
    this.#unindexed.clear();
    const [busiest] = this.#busyKeys.at(-1) ?? [];
    const longest = this.#ticketsOf(busiest);
    const newest = longest.at(-1);
    if (!newest || keys.some((key) => this.#ticketsOf(key).length + 1 >= longest.length))
      throw queueFullError();
    this.leave(newest);
    newest.refuse();
  }
  /** @param {string} key */
  #ticketsOf(key) {
    return this.#byKey.get(key) ?? [];
  }
};

// src/json.js
var STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
var MAX_PLAIN_DEPTH = 64;
function isBigInteger(literal) {
  return /^-?\d+$/.test(literal) && !Number.isSafeInteger(Number(literal));
}
function parse(text) {
  const document = JSON.parse(text);
  return isPlain(document) ? document : parseLiterals(text, { select: isBigInteger, revive: BigInt });
}
function isPlain(value, depth = 0) {
  if (typeof value === "number") return Math.abs(value) <= Number.MAX_SAFE_INTEGER;
  if (typeof value === "string" || typeof value === "boolean" || value == null) return true;
  const isArray = Array.isArray(value);
  if (!isArray && Object.prototype.toString.call(value) !== "[object Object]") return false;
  if (depth === MAX_PLAIN_DEPTH || typeof value.toJSON === "function") return false;
  for (const member of isArray ? value : Object.values(value)) {
    if (!isPlain(member, depth + 1)) return false;
  }
  return true;
}
function isContainer(value) {
  return typeof value === "object" && value !== null;
}
function parseLiterals(text, { select, revive }) {
  const prefix = randomHex();
  const quoted = text.replace(
    STRING_OR_NUMBER,
    (token) => !token.startsWith('"') && select(token) ? `"${prefix}${token}"` : token
  );
  function reviveAll(value) {
    if (typeof value === "string" && value.startsWith(prefix))
      return revive(value.slice(prefix.length));
    if (isContainer(value)) {
      for (const name of Object.keys(value)) value[name] = reviveAll(value[name]);
    }
    return value;
  }
  return reviveAll(JSON.parse(quoted));
}
function stringify(document, literalSource) {
  if (!literalSource && document !== void 0 && isPlain(document))
    return JSON.stringify(document);
  let prefix = "";
  const text = JSON.stringify(document, function(name, value) {
    const literal = literalSource?.(this, name, value) ?? exactLiteral(value);
    if (literal === void 0) {
      checkSerializable(this[name], value);
      return value;
    }
    prefix ||= randomHex();
    return prefix + literal;
  });
  if (text === void 0)
    throw new TypeError(`A value must be a string, bytes or JSON, got ${typeof document}`);
  return prefix ? text.replace(new RegExp(`"${prefix}([^"]+)"`, "g"), "$1") : text;
}
function exactLiteral(value) {
  if (typeof value === "bigint") return String(value);
  if (Number.isInteger(value) && !Number.isSafeInteger(value)) return Number(value).toExponential();
  return void 0;
}
function checkSerializable(original, value) {
  if (typeof value === "number" && !Number.isFinite(value)) throw cannotHold(String(value));
  if (typeof value !== "object") return;
  if (ArrayBuffer.isView(original)) throw cannotHold(typeName(original));
  if (value === null && typeName(original) === "Date") throw cannotHold("an invalid Date");
  if (!["Object", "Array", "Null"].includes(typeName(value))) throw cannotHold(typeName(value));
}
function cannotHold(what) {
  return new TypeError(
    `JSON cannot hold ${what}; use finite numbers, arrays and plain objects, or put a Uint8Array on its own`
  );
}

// src/entry.js
function encodeValue(value) {
  if (typeof value === "string") return { json: JSON.stringify(value) };
  const bytes = asBytes(value);
  return bytes ? { base64: toBase64(bytes) } : { json: stringify(value) };
}
function decodeValue({ value, valueBase64, contentType }) {
  if (valueBase64 !== void 0) return fromBase64(valueBase64);
  return typeof value === "string" && !mayBeText(contentType) ? toUtf8(value) : value;
}
function readDetached(bytes, { contentType }) {
  if (!mayBeText(contentType)) return bytes;
  const text = fromUtf8([bytes]);
  const isValid = !text.includes("\uFFFD") || toBase64(toUtf8(text)) === toBase64(bytes);
  return isValid ? text : bytes;
}
function mayBeText(contentType) {
  return contentType === void 0 || /^text\//i.test(contentType);
}
var Entry = class {
  /** @param {Json} document */
  constructor(document) {
    const versions = document.siblings ?? [document];
    this.key = document.key;
    this.siblings = versions.map(decodeValue).filter((value) => value !== void 0);
    this.etag = document.etag;
    this.expires = document.expires ? new Date(document.expires) : void 0;
    this.contentType = document.contentType;
    this.timestamp = document.timestamp;
    this.context = document.context;
    this.value = this.siblings[0];
    if (this.siblings.length > 1) forbidValue(this);
  }
};
function forbidValue(entry) {
  const message = `The key "${entry.key}" has ${entry.siblings.length} siblings (conflicting values). Merge the siblings of getEntry(key), and write the result with the entry's context`;
  Object.defineProperty(entry, "value", {
    enumerable: false,
    get() {
      throw new SiblingsError(message);
    }
  });
}

// src/responses.js
var DETACHED_TYPE = "application/vnd.kvorum.detached";
var NEWLINE = 10;
var END_MARKER_BYTES = 256;
var LONGEST_DETACHED_LINE = 1 << 20;
var LineSplitter = class {
  hasDroppedLine = false;
  #limit;
  /**
   * What has arrived of the current line.
   * @type {Uint8Array[]}
   */
  #chunks = [];
  /** Their size, which goes on counting once they are dropped. */
  #length = 0;
  /** @type {Line} */
  #line = { text: "" };
  /** How much of that line's value and end marker has yet to arrive. */
  #missingBytes = 0;
  /** @param {number} limit */
  constructor(limit) {
    this.#limit = limit;
  }
  /** Whether the end marker of the last value is missing so far. */
  get isInValue() {
    return this.#missingBytes > 0;
  }
  /**
   * Returns the lines that the chunk completes.
   * @param {Uint8Array} chunk
   */
  add(chunk) {
    const lines = [];
    for (let start = 0; start < chunk.length; ) {
      const rest = chunk.subarray(start);
      if (this.#missingBytes > END_MARKER_BYTES) start += this.#addToValue(rest);
      else start += this.isInValue ? this.#addToMarker(rest) : this.#addToLine(rest);
      if (this.#length === 0 && !this.isInValue) lines.push(this.#line);
    }
    return lines;
  }
  /** Returns what follows the last complete line. A truncated value makes it empty. */
  end() {
    if (!this.isInValue) this.#endLine();
    return this.isInValue ? { text: "" } : this.#line;
  }
  /**
   * Returns how many of the bytes belong to the line.
   * @param {Uint8Array} bytes
   */
  #addToLine(bytes) {
    const length = bytes.indexOf(NEWLINE) + 1 || bytes.length;
    this.#length += length;
    if (this.#length > Math.max(this.#limit, LONGEST_DETACHED_LINE)) this.#chunks = [];
    else this.#chunks.push(bytes.subarray(0, length));
    if (bytes[length - 1] === NEWLINE) this.#endLine();
    return length;
  }
  #endLine() {
    const text = fromUtf8(this.#chunks);
    const document = parseDocument(text);
    const valueBytes = document?.status === 200 ? document.bytes : void 0;
    if (valueBytes) this.#missingBytes = valueBytes + END_MARKER_BYTES;
    if (this.#length + this.#missingBytes > this.#limit) {
      this.hasDroppedLine = true;
      this.#line = { text: "" };
    } else {
      this.#line = { text, document, value: valueBytes && new Uint8Array(valueBytes) };
    }
    this.#chunks = [];
    this.#length = 0;
  }
  /**
   * Returns how many of the bytes belong to the value.
   * @param {Uint8Array} bytes
   */
  #addToValue(bytes) {
    const missing = this.#missingBytes - END_MARKER_BYTES;
    const part = bytes.subarray(0, missing);
    const { value } = this.#line;
    value?.set(part, value.length - missing);
    this.#missingBytes -= part.length;
    return part.length;
  }
  /**
   * Returns how many of the bytes belong to the end marker.
   * @param {Uint8Array} bytes
   */
  #addToMarker(bytes) {
    const part = bytes.subarray(0, this.#missingBytes);
    const first = END_MARKER_BYTES - this.#missingBytes;
    if (part.every((byte, index) => byte === first + index)) {
      this.#missingBytes -= part.length;
    } else {
      this.#line = { text: "" };
      this.#missingBytes = Infinity;
    }
    return part.length;
  }
};
function documentOf({ text, document, value }, { isFirst }) {
  const own = isFirst ? document : parseDocument(text);
  if (own && value) own.value = readDetached(isFirst ? value : value.slice(), own);
  return own;
}
function parseDocument(text) {
  try {
    return parse(text);
  } catch {
    return void 0;
  }
}
function toResult({ operation, write }, document, text) {
  if (!document) return void 0;
  if (isProblem(document)) {
    if (!write && document.code === "not_found") return {};
    return { error: nodeError(document, { isWrite: Boolean(write) }) };
  }
  const isComplete = !write || /^\d+\.\d+$/.test(document.timestamp);
  return isComplete && document.key === operation?.key ? { document, text } : void 0;
}

// src/attempt.js
var BATCH_HEADERS = {
  "Content-Type": "application/x-ndjson",
  Accept: "application/x-ndjson",
  "X-Kvorum-Buffer": "true"
};
var ACCEPT_DETACHED = `${BATCH_HEADERS.Accept}, ${DETACHED_TYPE}`;
var CHANGED_VALUE = "A proxy has changed a value in the response, probably by re-encoding it as text. Repeat the call, which then asks for values in JSON";
var LARGE_REQUEST_BYTES = 4096;
var FAST_BYTES_PER_MILLI = 2e3;
var SLOW_BYTES_PER_MILLI = 64;
var WINDOW_PER_ITEM = 2;
var OVERDUE_FACTOR = 2.5;
var TIME_PROBE_INTERVAL = 5e3;
var MAX_ABANDONED_ATTEMPTS = 256;
var MAX_ABANDONED_BYTES = 64 * 1024;
var Attempt = class {
  /** @type {Map<Call, KvorumError>} */
  errors = /* @__PURE__ */ new Map();
  /** Whether a node has rejected the request's token. */
  isUnauthenticated = false;
  /** Whether a node or proxy has rejected the request's size. */
  isTooLarge = false;
  /** Whether a result has left a write pending. Reads behind it may then have missed it. */
  hasPendingWrite = false;
  slowUploadTime = 0;
  #cluster;
  #options;
  #exchange;
  #path;
  #ended = new Deferred();
  /** False for a large upload, a queued insert, and for a write without an id, which could undo a later one. */
  #mayOutliveCalls = true;
  #hasWrites = false;
  #hasFailed = false;
  #wasUnresponsive;
  /** @type {'live' | 'batch' | undefined} */
  #pendingProbe;
  /**
   * The calls of each item without a result, by the item's number.
   * @type {Map<number, Call[]>}
   */
  #unanswered = /* @__PURE__ */ new Map();
  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {AttemptOptions} options
   */
  constructor(cluster, options) {
    const [first] = options.calls;
    this.#cluster = cluster;
    this.#options = options;
    this.#exchange = new Exchange(cluster, options.endpoint);
    this.#path = first.path;
    this.endpoint = options.endpoint;
    this.#wasUnresponsive = options.endpoint.isUnresponsive;
    this.authorization = options.headers.Authorization;
    this.isPage = Boolean(first.path);
    this.holdTime = first.queue && !first.write?.isInDoubt ? first.queue.holdTime() : 0;
  }
  get isSent() {
    return this.#exchange.isSent;
  }
  /** An endpoint that hangs up twice in a row is as far out of reach as one that refuses. */
  get hasReachedNode() {
    return this.isSent && !(this.#wasUnresponsive && this.endpoint.isUnresponsive);
  }
  /** @param {number} hedges how many the batch has made, each of which doubles the limit */
  isOverdue(hedges = 0) {
    const limit = OVERDUE_FACTOR * this.endpoint.latencyLimit * 2 ** hedges;
    return this.idleTime() >= limit + this.slowUploadTime + (this.isSent ? this.holdTime : 0);
  }
  idleTime() {
    return now() - this.#exchange.activeAt;
  }
  close() {
    this.#exchange.close();
  }
  unref() {
    this.#exchange.unref();
  }
  /**
   * Counts against the endpoint, once.
   * @param {number} [givenUpAfter]
   */
  recordFailure(givenUpAfter) {
    this.#switchProbe();
    if (!this.#hasFailed) this.endpoint.recordFailure(givenUpAfter);
    this.#hasFailed = true;
  }
  /** Ends an attempt whose callers have given up. Most stay open, to save their connections. */
  async abandon() {
    const cluster = this.#cluster;
    const exchange = this.#exchange;
    if (!(this.holdTime > 0 && this.isSent)) this.recordFailure(this.idleTime());
    const hasRoom = cluster.abandonedAttempts < MAX_ABANDONED_ATTEMPTS;
    if (!hasRoom || !this.#mayOutliveCalls || cluster.signal.aborted || !exchange.unref()) {
      this.close();
    } else if (this.#hasWrites && exchange.isBuffered) {
      this.close();
      const probe = new Exchange(cluster, this.endpoint);
      const ended = Promise.allSettled([probe.probe()]);
      probe.unref();
      await this.#drain(probe, ended);
    } else if (!exchange.isBuffered && this.endpoint.tryReconnect()) {
      this.close();
    } else {
      await this.#drain(exchange, this.#ended.promise);
    }
  }
  /**
   * Closes the exchange once it has ended or is overdue.
   * @param {Exchange} exchange
   * @param {Promise<unknown>} ended
   */
  async #drain(exchange, ended) {
    this.#cluster.abandonedAttempts++;
    const timeout = OVERDUE_FACTOR * this.endpoint.latencyLimit - (now() - exchange.activeAt);
    await wait(ended, timeout, { ref: false });
    this.#cluster.abandonedAttempts--;
    exchange.close();
  }
  async run() {
    try {
      if (this.#needsProbe()) await this.#probe();
      if (this.#exchange.isClosed || this.#options.calls.size === 0) return;
      if (this.#path) await this.#getPage(this.#path);
      else await this.#postItems();
    } catch (error) {
      if (!(error instanceof ConnectionError || error instanceof RejectedError)) throw error;
      if (!this.#exchange.isClosed) this.#failWithoutResponse(error);
    } finally {
      this.#ended.resolve();
    }
  }
  /** A write needs the cluster's time, and would have an unknown outcome at a frozen node. */
  #needsProbe() {
    const { isUnresponsive, isSick, heardAt } = this.endpoint;
    if (this.#cluster.writeIds.knowsTime && !isUnresponsive) return false;
    if (![...this.#options.calls].some((call) => call.write)) return false;
    return isUnresponsive || isSick || now() - heardAt > TIME_PROBE_INTERVAL;
  }
  /** A proxy may drop /health/live, and a mock may throw at an empty batch. So either will do. */
  async #probe() {
    try {
      await this.#sendProbe();
    } catch (error) {
      if (this.#exchange.isClosed || this.#exchange.isUnreachable) throw error;
      this.#switchProbe();
      await this.#sendProbe();
    }
    const { endpoint } = this;
    if (endpoint.isSick && this.#options.alternatives.some((other) => other.isBetterThan(endpoint)))
      throw new ConnectionError("the node is unhealthy");
  }
  async #sendProbe() {
    const { probesByBatch } = this.endpoint;
    this.#pendingProbe = probesByBatch ? "batch" : "live";
    await this.#exchange.probe(
      probesByBatch ? { ...BATCH_HEADERS, ...this.#options.headers } : void 0
    );
    this.#pendingProbe = void 0;
  }
  /** After a probe without a response, the next one is of the other kind. */
  #switchProbe() {
    if (this.#pendingProbe && !this.#exchange.isUnreachable)
      this.endpoint.probesByBatch = this.#pendingProbe === "live";
    this.#pendingProbe = void 0;
  }
  /** @param {string} path */
  async #getPage(path) {
    const [[call]] = this.#assignItems();
    await this.#exchange.send(path, { method: "GET", headers: this.#options.headers });
    const document = parseDocument(await this.#exchange.text());
    if (this.#exchange.status === 200 && Array.isArray(document?.keys))
      this.#report(call, { document: { ...document, isPartial: this.#exchange.isPartial } });
    else this.#failWithResponse(document);
  }
  async #postItems() {
    const calls = this.#assignItems().map(([call]) => call);
    const bytes = calls.reduce((sum, call) => sum + call.bytes, 0);
    const timeout = Math.min(...calls.map((call) => call.deadline.timeout));
    this.slowUploadTime = this.#uploadTime({ bytes, timeout, rate: SLOW_BYTES_PER_MILLI });
    const uploadTime = this.#uploadTime({ bytes, timeout, rate: FAST_BYTES_PER_MILLI });
    const window = this.endpoint.latencyLimit + WINDOW_PER_ITEM * calls.length + uploadTime;
    const body = calls.map((call) => this.#toLine(call, window)).join("");
    this.#hasWrites = calls.some(({ write }) => write);
    this.#mayOutliveCalls = !this.holdTime && bytes <= MAX_ABANDONED_BYTES && calls.every(({ write }) => !write || write.canRepeat);
    const headers = { ...BATCH_HEADERS, ...this.#options.headers, ...calls[0].queue?.headers() };
    if (calls.length > 1) headers["X-Kvorum-Order"] = "any";
    if (this.#cluster.acceptsDetached && !this.#cluster.usesFetch) headers.Accept = ACCEPT_DETACHED;
    const sentAt = now();
    await this.#exchange.send("/kv", { method: "POST", headers, body });
    if (!this.holdTime) {
      if (bytes < LARGE_REQUEST_BYTES) this.endpoint.recordLatency(now() - sentAt);
      else this.#cluster.lastUploadTime = now() - sentAt;
    }
    if (this.#exchange.status !== 200) {
      this.#failWithResponse(parseDocument(await this.#exchange.text()));
      return;
    }
    if (calls.length > 1 || this.#exchange.contentType.startsWith(DETACHED_TYPE)) {
      await this.#receiveLines(calls.length);
    } else {
      const text = await this.#exchange.text();
      this.#receiveLine({ text, document: parseDocument(text) }, 1);
    }
    if (this.#unanswered.size > 0) this.#cluster.acceptsDetached = false;
    this.#failWithResponse(void 0);
  }
  /**
   * Identical reads with no write between them share an item, because a node runs the items of one
   * key in sequence.
   */
  #assignItems() {
    const reads = /* @__PURE__ */ new Map();
    for (const call of this.#options.calls) {
      if (call.write && reads.size > 0) reads.clear();
      const identical = call.write ? void 0 : reads.get(call.operation?.line);
      if (identical) {
        identical.push(call);
      } else {
        const calls = [call];
        this.#unanswered.set(this.#unanswered.size + 1, calls);
        if (!call.write) reads.set(call.operation?.line, calls);
      }
    }
    return [...this.#unanswered.values()];
  }
  /**
   * Buffers hide how long an upload takes. The estimate leaves time for a repeat, unless the
   * network has just been slower.
   * @param {{ bytes: number, rate: number, timeout: number }} upload
   */
  #uploadTime({ bytes, rate, timeout }) {
    const estimate = Math.min(bytes / rate, timeout / 4);
    if (bytes < LARGE_REQUEST_BYTES) return estimate;
    return Math.max(estimate, 2 * this.#cluster.lastUploadTime);
  }
  /**
   * @param {Call} call
   * @param {number} window
   */
  #toLine({ operation, write, deadline }, window) {
    const fields = write?.beginAttempt(this, { window, remaining: deadline.remaining() });
    if (!fields) return `${operation?.line}
`;
    return `${operation?.line.slice(0, -1)},${fields}}
`;
  }
  /**
   * Reports results as they arrive, so that a slow item delays no other. The last result waits for
   * the end of the response, because its caller could not yet reuse the connection.
   * @param {number} count
   */
  async #receiveLines(count) {
    const limit = this.#cluster.settings.maxAnswerBytes;
    const splitter = new LineSplitter(limit);
    let position = 0;
    let lastLine;
    while (true) {
      const chunk = await this.#exchange.readBytes();
      if (chunk === void 0) break;
      for (const line of splitter.add(chunk)) {
        position++;
        if (position < count) this.#receiveLine(line, position);
        else lastLine ??= line;
      }
    }
    this.#receiveLine(lastLine ?? splitter.end(), count);
    if (splitter.isInValue) {
      this.#cluster.acceptsDetached = false;
      throw new ConnectionError(CHANGED_VALUE);
    }
    if (splitter.hasDroppedLine) throw tooLargeError("A response", limit);
  }
  /**
   * @param {import('./responses.js').Line} line
   * @param {number} position
   */
  #receiveLine(line, position) {
    const item = line.document?.item ?? position;
    for (const [index, call] of (this.#unanswered.get(item) ?? []).entries()) {
      const result = toResult(call, documentOf(line, { isFirst: index === 0 }), line.text);
      if (!result) return;
      call.wasAnswered = true;
      this.#report(call, result);
    }
    this.#unanswered.delete(item);
  }
  /** @param {any} document the response's body, if that is JSON */
  #failWithResponse(document) {
    const { status } = this.#exchange;
    this.isUnauthenticated = status === 401 && isProblem(document);
    this.isTooLarge = status === 413;
    this.#failUnanswered(
      (isWrite) => isProblem(document) ? nodeError(document, { isWrite }) : proxyError(status, { isWrite })
    );
  }
  /** @param {Error} error */
  #failWithoutResponse(error) {
    if (!this.isSent && this.#unanswered.size === 0) this.#assignItems();
    this.#failUnanswered((isWrite) => {
      if (isWrite && this.isSent) return new UnknownOutcomeError(error.message);
      return error instanceof RejectedError ? error : new UnavailableError(error.message);
    });
  }
  /** @param {(isWrite: boolean) => KvorumError} createError */
  #failUnanswered(createError) {
    for (const calls of this.#unanswered.values()) {
      for (const call of calls) this.#report(call, { error: createError(Boolean(call.write)) });
    }
  }
  /**
   * @param {Call} call
   * @param {Result} result
   */
  #report(call, result) {
    if (this.#exchange.isClosed) return;
    const { error } = result;
    if (error) this.errors.set(call, error);
    const isOutage = error instanceof UnavailableError || error instanceof UnknownOutcomeError;
    if (isOutage && !REFUSED_ID_CODES.includes(error.code)) this.recordFailure();
    if (!call.isDone) this.#options.onResult(call, result);
  }
};

// src/batch.js
var MAX_OPEN_ATTEMPTS = 3;
var MIN_ATTEMPT_TIME = 500;
var REVIEW_INTERVAL = 50;
var PROBE_INTERVAL = 250;
var Batch = class _Batch {
  servedAt = -Infinity;
  #cluster;
  #listener;
  #pending;
  #policy;
  #requestId;
  #startedAt = now();
  /** @type {Set<Attempt>} */
  #open = /* @__PURE__ */ new Set();
  /**
   * The last failure at each endpoint that was tried.
   * @type {Map<Endpoint, string>}
   */
  #failures = /* @__PURE__ */ new Map();
  #hasRefreshedToken = false;
  /** Whether the last call to leave had timed out, failed or was aborted. */
  #isAbandoned = false;
  /** Ends the wait of a queued insert. */
  #stopSignal;
  #wake = () => {
  };
  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {Call[]} calls only reads, only writes, a pipeline, or one page
   * @param {{ onServed(): void, onOverloaded?(): void, releaseConnection(): void }} listener
   */
  constructor(cluster, calls, listener) {
    this.#cluster = cluster;
    this.#listener = listener;
    this.#pending = new Set(calls);
    this.#stopSignal = calls[0]?.queue?.signal;
    this.#policy = new RetryPolicy(cluster.endpoints, cluster.retryBudget);
    this.#requestId = cluster.nextRequestId();
    for (const call of calls) call.moveTo(this);
  }
  /** The number of calls without a result. */
  get size() {
    return this.#pending.size;
  }
  /** Ends every call, and never rejects. */
  async run() {
    const removeListener = onAbort(this.#stopSignal, () => this.#wake());
    try {
      await this.#attemptUntilDone();
    } catch (error) {
      this.#failAll(error);
    }
    removeListener();
    for (const call of this.#pending) call.giveUp();
    for (const attempt of this.#open) {
      if (this.#isAbandoned) void attempt.abandon();
      else attempt.close();
    }
    this.#listener.releaseConnection();
  }
  /** @param {Call} call */
  remove(call) {
    this.#pending.delete(call);
    this.#isAbandoned = !call.wasServed;
    if (call.wasServed) this.#recordServed();
    if (this.size === 0) this.#wake();
  }
  describeFailure() {
    if (this.#failures.size === 0) return void 0;
    const failures = Array.from(this.#failures, ([{ url }, message2]) => `${url}: ${message2}`);
    const message = `No node could handle the request. ${failures.join("; ")}`;
    return new UnavailableError(message, { requestId: this.#requestId });
  }
  async #attemptUntilDone() {
    this.#cluster.prefetchNames();
    this.#cluster.retryBudget.deposit();
    await this.#awaitToken();
    this.#dropLateCalls(MIN_ATTEMPT_TIME);
    let endpoint = healthiest(this.#cluster.endpoints);
    while (endpoint) {
      const openWindow = Math.max(0, ...this.#writes().map((write) => write.remainingWindow()));
      if (openWindow > 0) await this.#waitFor({ timeout: openWindow });
      if (this.size === 0) return;
      const isFirst = this.#failures.size === 0;
      const attempt = this.#startAttempt(endpoint);
      if (isFirst) this.#cluster.probes.probeUnhealthy();
      endpoint = await this.#supervise(attempt);
    }
  }
  /** @param {Endpoint} endpoint */
  #startAttempt(endpoint) {
    const [oldest] = this.#open;
    if (this.#open.size === MAX_OPEN_ATTEMPTS) this.#close(oldest);
    const attempt = new Attempt(this.#cluster, {
      endpoint,
      alternatives: this.#policy.recordAttempt(endpoint),
      calls: this.#pending,
      headers: { "X-Request-Id": this.#requestId, ...this.#cluster.token.headers() },
      onResult: (call, result) => this.#receive(attempt, call, result)
    });
    this.#open.add(attempt);
    if (!this.#failures.has(endpoint)) this.#failures.set(endpoint, "no response in time");
    attempt.run().then(
      () => this.#close(attempt),
      (error) => this.#failAll(error)
    );
    return attempt;
  }
  /** @param {Attempt} attempt */
  #close(attempt) {
    attempt.close();
    this.#open.delete(attempt);
    this.#wake();
  }
  /**
   * @param {Attempt} attempt
   * @param {Call} call
   * @param {Result} result
   */
  #receive(attempt, call, result) {
    const { error } = result;
    if (error) this.#failures.set(attempt.endpoint, error.message);
    if (wasNotStarted(error)) this.#listener.onOverloaded?.();
    if (isUnrepeatable(error) && this.#open.size > 1) return;
    if (attempt.isUnauthenticated || attempt.isTooLarge) {
      call.write?.recordNotApplied(attempt);
      return;
    }
    if (attempt.hasPendingWrite && !call.write) return;
    call.receive(attempt, result);
    if (!call.isDone && call.write) attempt.hasPendingWrite = true;
  }
  /**
   * Waits until the attempt has ended or needs a hedge. Returns the next attempt's endpoint, if
   * any.
   * @param {Attempt} attempt
   */
  async #supervise(attempt) {
    const hasEnded = () => !this.#open.has(attempt);
    const isStopped = () => attempt.holdTime > 0 && Boolean(this.#stopSignal?.aborted);
    while (true) {
      await this.#waitFor({ condition: () => hasEnded() || isStopped(), timeout: REVIEW_INTERVAL });
      if (this.size === 0) return void 0;
      if (hasEnded()) return this.#recover(attempt);
      if (isStopped()) {
        this.#close(attempt);
        return this.#writes().every((write) => write.canRepeat) ? attempt.endpoint : void 0;
      }
      const target = this.#hedge(attempt);
      if (target) return target;
    }
  }
  /** @param {Attempt} attempt */
  #hedge(attempt) {
    const { endpoint } = attempt;
    if (attempt.idleTime() < endpoint.latencyLimit / 2) return void 0;
    this.#cluster.probes.reviewSilence(endpoint, PROBE_INTERVAL);
    if (this.#writes().some((write) => !write.canRepeat)) {
      if (attempt.isOverdue()) attempt.recordFailure();
      if (endpoint.isUnresponsive) this.#listener.releaseConnection();
      return void 0;
    }
    const hasTime = attempt.holdTime > 0 || [...this.#pending].some(({ deadline }) => deadline.remaining() >= deadline.timeout / 2);
    const target = this.#policy.hedge(attempt, { hasTime });
    if (target) attempt.recordFailure();
    if (target && (!attempt.isSent || attempt.holdTime > 0)) this.#close(attempt);
    return target;
  }
  /**
   * Handles an attempt that has left calls pending. Returns the next attempt's endpoint, if any.
   * @param {Attempt} attempt
   */
  async #recover(attempt) {
    const errors = [...this.#pending].flatMap((call) => attempt.errors.get(call) ?? []);
    if (attempt.isUnauthenticated && await this.#refreshToken(attempt)) return attempt.endpoint;
    const cannotRepeat = errors.length > 0 && errors.every(isUnrepeatable);
    const isFinal = attempt.isUnauthenticated || attempt.isTooLarge || cannotRepeat;
    if (!isFinal) return this.#retry(attempt, errors);
    await this.#waitFor({ condition: () => this.#open.size === 0 });
    if (attempt.isTooLarge && attempt.errors.size > 1) await this.#sendInHalves();
    for (const [call, error] of attempt.errors) call.finish({ error });
    return void 0;
  }
  /**
   * @param {Attempt} attempt
   * @param {KvorumError[]} errors
   */
  async #retry(attempt, errors) {
    const mayHaveMoved2 = !attempt.isSent && this.#cluster.transport.mayHaveMoved?.(attempt.endpoint.url, this.#startedAt);
    const isUndecided = mayHaveMoved2 || this.#open.size > 0 || this.#writes().some((write) => write.isInDoubt);
    if (errors.some(wasNotStarted)) this.#dropLateCalls(Infinity);
    const plan = this.#policy.retry(attempt, { errors, isUndecided });
    if (plan?.delay) {
      await this.#waitFor({ timeout: plan.delay });
      if (this.#open.size === 0) this.#dropLateCalls(attempt.endpoint.latencyLimit);
    }
    return plan?.choose();
  }
  /**
   * Returns whether there is another token to try. The rejected one may have expired just before
   * its refresh.
   * @param {Attempt} attempt
   */
  async #refreshToken(attempt) {
    if (this.#hasRefreshedToken) return false;
    this.#hasRefreshedToken = true;
    await this.#awaitToken();
    return this.#cluster.token.headers().Authorization !== attempt.authorization;
  }
  async #awaitToken() {
    const refresh = this.#cluster.token.prepare(this.#cluster.signal);
    if (!refresh) return;
    let hasSettled = false;
    void Promise.allSettled([refresh]).then(() => {
      hasSettled = true;
      this.#wake();
    });
    await this.#waitFor({ condition: () => hasSettled });
  }
  async #sendInHalves() {
    const half = Math.ceil(this.size / 2);
    const listener = { onServed: () => this.#recordServed(), releaseConnection() {
    } };
    while (this.size > 0) {
      const calls = [...this.#pending].slice(0, half);
      for (const call of calls) this.#pending.delete(call);
      await new _Batch(this.#cluster, calls, listener).run();
    }
  }
  /**
   * An attempt that the deadline cuts off would turn a definite failure into an unknown outcome.
   * @param {number} needed the time that an attempt should have
   */
  #dropLateCalls(needed) {
    for (const call of this.#pending) {
      const isLate = call.deadline.remaining() < Math.min(needed, call.deadline.timeout / 4);
      if (isLate && !call.write?.isInDoubt) call.giveUp();
    }
  }
  /**
   * Waits until the condition holds, the timeout has passed, or no call is left.
   * @param {{ condition?: () => boolean, timeout?: number }} until
   * @returns {Promise<void>}
   */
  #waitFor({ condition, timeout = Infinity }) {
    const ref = this.#keepsProcessAlive();
    if (!ref) for (const attempt of this.#open) attempt.unref();
    return new Promise((resolve3) => {
      const cancelTimer = startTimer(timeout, resolve3, { ref });
      this.#wake = () => {
        if (this.size > 0 && !condition?.()) return;
        cancelTimer();
        resolve3();
      };
      this.#wake();
    });
  }
  #keepsProcessAlive() {
    for (const call of this.#pending) if (call.ref) return true;
    return this.size === 0;
  }
  #writes() {
    return [...this.#pending].map((call) => call.write).filter((write) => write !== void 0);
  }
  #recordServed() {
    this.servedAt = now();
    this.#listener.onServed();
  }
  /** @param {any} error */
  #failAll(error) {
    for (const call of this.#pending) call.finish({ error });
  }
};

// src/ordering.js
var MIN_PIPELINE_BACKLOG = 8;
var MAX_PIPELINE_CALLS = 128;
var MAX_PIPELINE_BYTES = 64 * 1024;
var MAX_CONSECUTIVE_WRITES = 4;
var ADD_LOOKAHEAD = 64;
var KeyQueues = class {
  /** @type {Map<string, KeyQueue>} */
  #queues = /* @__PURE__ */ new Map();
  #outbox;
  #maxWrites;
  /**
   * @param {import('./outbox.js').Outbox} outbox that of the application's calls
   * @param {number} maxWrites how many writes of one key may run at once
   */
  constructor(outbox, maxWrites) {
    this.#outbox = outbox;
    this.#maxWrites = maxWrites;
  }
  /**
   * @param {string} key
   * @param {Call} call
   * @param {Placement} placement
   */
  add(key, call, placement) {
    let queue = this.#queues.get(key);
    if (!queue && (call.write || placement.hasSuccessor)) {
      queue = new KeyQueue(this.#maxWrites, () => this.#queues.delete(key));
      this.#queues.set(key, queue);
      for (const read of this.#outbox.readsOf(key)) queue.add(read, {});
    }
    if (queue) queue.add(call, placement);
    else placement.outbox?.add(call);
  }
  /** @param {string} key */
  runningCalls(key) {
    return this.#queues.get(key)?.running;
  }
};
var KeyQueue = class {
  #progress = new ChainedProgress();
  #maxWrites;
  #onEmpty;
  #nextPosition = 0;
  /**
   * The calls at the head. They precede all that wait.
   * @type {Map<Call, Slot>}
   */
  #running = /* @__PURE__ */ new Map();
  /**
   * A read that passes running writes keeps its place here, ahead of later writes.
   * @type {Map<Call, Slot>}
   */
  #waiting = /* @__PURE__ */ new Map();
  /**
   * @param {number} maxWrites
   * @param {() => void} onEmpty
   */
  constructor(maxWrites, onEmpty) {
    this.#maxWrites = maxWrites;
    this.#onEmpty = onEmpty;
  }
  /** @returns {ReadonlyMap<Call, unknown>} */
  get running() {
    return this.#running;
  }
  get servedAt() {
    return this.#progress.servedAt;
  }
  /**
   * @param {Call} call
   * @param {Placement} placement
   */
  add(call, placement) {
    const slot = {
      placement,
      position: this.#nextPosition++,
      kind: kindOf(call, placement),
      hasPassed: false,
      isFailing: false
    };
    call.onFailedAttempt = () => this.#recordFailedAttempt(call, slot);
    call.onDone = () => {
      if (call.wasServed && !slot.hasPassed) this.#progress.recordServed();
      if (call.write) call.write.afterWindows(() => this.remove(call));
      else this.remove(call);
    };
    if ((this.#waiting.size === 0 || placement.isUrgent) && this.#hasRoomFor(slot)) {
      this.#start(call, slot);
      return;
    }
    this.#waiting.set(call, slot);
    call.moveTo(this);
    if (!call.write && this.#isFailing()) letPass(call, slot);
    if (mayOvertake(call, slot) && this.#hasRoomFor(slot)) this.#overtakeReads();
  }
  /** @param {Call} call */
  remove(call) {
    if (!this.#running.delete(call) && !this.#waiting.delete(call)) return;
    if (this.#waiting.size >= MIN_PIPELINE_BACKLOG && this.#running.size === 0) {
      this.#startPipeline();
    }
    for (const [next, slot] of this.#waiting) {
      if (!this.#hasRoomFor(slot)) break;
      this.#waiting.delete(next);
      this.#start(next, slot);
    }
    if (this.#running.size === 0) this.#onEmpty();
    else this.#overtakeReads();
  }
  /** Starts the adds behind waiting reads, and sends the reads whose earlier writes have ended. */
  #overtakeReads() {
    const [head] = this.#running.values();
    if (head?.kind !== "atomic" || this.#waiting.size === 0) return;
    const oldest = Math.min(...Array.from(this.#running.values(), ({ position }) => position));
    for (const [call, slot] of this.#waiting) {
      if (slot.placement.hasPredecessor || slot.placement.hasSuccessor) return;
      if (call.write) {
        if (!mayOvertake(call, slot) || !this.#hasRoomFor(slot)) return;
        this.#waiting.delete(call);
        this.#start(call, slot);
      } else if (slot.position < oldest) {
        letPass(call, slot);
      }
    }
  }
  #startPipeline() {
    const pipeline = selectPipeline(this.#waiting, this.#maxWrites);
    const isExclusive = pipeline.some(([, { kind }]) => kind === "exclusive");
    for (const [call, slot] of pipeline) {
      call.part = pipeline;
      slot.kind = isExclusive ? "exclusive" : "mixed";
      slot.isPipelined = true;
      this.#waiting.delete(call);
      this.#start(call, slot);
    }
  }
  /** @param {Slot} slot */
  #hasRoomFor({ kind, placement }) {
    const [head] = this.#running.values();
    if (!head || placement.earlierAdd && this.#running.has(placement.earlierAdd)) return true;
    if (head.kind === "exclusive") return false;
    if (placement.isUrgent) return true;
    return kind === head.kind && (kind === "read" || this.#running.size < this.#maxWrites);
  }
  /**
   * @param {Call} call
   * @param {Slot} slot
   */
  #start(call, slot) {
    this.#running.set(call, slot);
    if (call.write) call.write.concurrentCalls = this.#running;
    if (slot.hasPassed) return;
    slot.placement.outbox?.add(call);
    this.#progress.setHead(call.deadline);
  }
  /** A write that has ended, and only waits for its window, says nothing about those behind it. */
  #isFailing() {
    for (const [call, { kind, isFailing }] of this.#running) {
      if (kind === "read") return false;
      if (isFailing) return !call.isDone || !this.#hasWaitingWrite();
    }
    return false;
  }
  #hasWaitingWrite() {
    for (const { write } of this.#waiting.keys()) {
      if (write) return true;
    }
    return false;
  }
  /**
   * @param {Call} call
   * @param {Slot} slot
   */
  #recordFailedAttempt(call, slot) {
    if (!call.write) {
      releaseFromPipeline(call, slot);
      if (!slot.placement.hasSuccessor) this.remove(call);
    } else if (!slot.isFailing) {
      slot.isFailing = true;
      if (slot.isPipelined) {
        for (const [other, itsSlot] of this.#running) releaseFromPipeline(other, itsSlot);
      }
      for (const [waiter, itsSlot] of this.#waiting) letPass(waiter, itsSlot);
    }
  }
};
function releaseFromPipeline(call, slot) {
  if (call.write || !slot.isPipelined || slot.hasPassed) return;
  call.leavePipeline();
  letPass(call, slot);
}
function selectPipeline(waiting, maxWrites) {
  const candidates = [];
  let length = 0;
  let bytes = 0;
  let writes = 0;
  let consecutiveWrites = 0;
  let writeLimit = maxWrites;
  const takesAdds = hasOtherWrites(waiting);
  for (const entry of waiting) {
    const [call, slot] = entry;
    bytes += call.bytes;
    if (call.write) writes++;
    consecutiveWrites = call.write ? consecutiveWrites + 1 : 0;
    if (slot.kind === "exclusive") writeLimit = 1;
    if (writes > writeLimit || consecutiveWrites > MAX_CONSECUTIVE_WRITES) break;
    if (bytes > MAX_PIPELINE_BYTES || candidates.length === MAX_PIPELINE_CALLS) break;
    if (!mayPipeline(call, slot) || call.operation?.isAdd && !takesAdds) break;
    candidates.push(entry);
    if (!call.write && writes > 0) length = candidates.length;
  }
  return candidates.slice(0, length);
}
function hasOtherWrites(waiting) {
  let index = 0;
  for (const { write, operation } of waiting.keys()) {
    if (index > 0 && write && !operation?.isAdd) return true;
    if (++index === ADD_LOOKAHEAD) break;
  }
  return false;
}
function mayOvertake({ operation }, { placement }) {
  return Boolean(operation?.isAdd && placement.outbox?.sharesRequests);
}
function mayPipeline({ part }, { hasPassed, placement }) {
  const { outbox, isUrgent, hasPredecessor, hasSuccessor } = placement;
  if (part || hasPredecessor || hasSuccessor || hasPassed || isUrgent) return false;
  return Boolean(outbox?.sharesRequests);
}
function kindOf({ write, operation }, { hasSuccessor }) {
  if (!write) return "read";
  return operation?.plain || hasSuccessor ? "exclusive" : "atomic";
}
function letPass(call, slot) {
  if (call.write || slot.hasPassed || slot.placement.hasPredecessor) return;
  slot.hasPassed = true;
  slot.placement.outbox?.add(call);
}

// src/backlog.js
var BURST = 3e3;
var STANDSTILL = 2e3;
var SMOOTHING = 8;
var Backlog = class {
  /** The moving average of the time that calls have taken. */
  latency = 0;
  /** The same for what two calls in a row have taken, which a cold start or one pause cannot raise. */
  #lastingLatency = 0;
  #beganAt = -Infinity;
  #movedAt = -Infinity;
  /**
   * @param {number} took
   * @param {number} latencyBefore the latency when the call was sent
   */
  recordServed(took, latencyBefore) {
    this.latency += (took - this.latency) / SMOOTHING;
    this.#lastingLatency += (Math.min(took, latencyBefore) - this.#lastingLatency) / SMOOTHING;
  }
  /** @param {number} time when a call was served while others waited for room */
  recordMove(time) {
    if (time - this.#movedAt > STANDSTILL) this.#beganAt = time;
    this.#movedAt = time;
  }
  /**
   * A call was served while none waited. The backlog ends if that was so ever since the call was sent.
   * In an overload, refusals may empty the queue too, but not for a whole round trip.
   * @param {number} sentAt
   */
  recordEmpty(sentAt) {
    if (sentAt >= this.#movedAt) this.#movedAt = -Infinity;
  }
  /**
   * A node could not start a call in time. The calls that join from now on belong to no burst.
   * @param {number} time
   */
  recordRefusal(time) {
    this.recordMove(time);
    this.#beganAt = Math.min(this.#beganAt, time - BURST);
  }
  /**
   * A call that left at its last moment would waste a node's work, and end in doubt.
   * @param {number} joinedAt
   * @param {number} left what remains of its timeout
   */
  isTooLate(joinedAt, left) {
    return this.#movedAt > joinedAt && left < 2 * this.#lastingLatency;
  }
  /**
   * Whether a call is held up by an overload, and not by a burst or an outage.
   * @param {number} joinedAt
   * @param {number} time
   */
  isOverload(joinedAt, time) {
    return joinedAt - BURST >= this.#beganAt && time - this.#movedAt <= STANDSTILL;
  }
};

// src/outbox.js
var MAX_BATCH_CALLS = 128;
var MAX_BATCH_BYTES = 64 * 1024;
var MIN_CALLS_IN_FLIGHT = 64;
var MIN_CALLS_IN_OVERLOAD = 2;
var MAX_CALLS_IN_FLIGHT = 512;
var TARGET_LATENCY = 400;
var MAX_SKIPPED_CALLS = 256;
var EAGER_REQUESTS = 2;
var LINGER = 2;
var Outbox = class {
  servedAt = -Infinity;
  #cluster;
  #connections;
  /** @type {Set<Call>} */
  #queue = /* @__PURE__ */ new Set();
  /**
   * The queue's reads by key. Only writes need this index, so the first of them builds it.
   * @type {Map<string, Set<Call>> | undefined}
   */
  #reads;
  /** @type {Map<Batch, { isExplicit: boolean }>} */
  #inFlight = /* @__PURE__ */ new Map();
  #callLimit = MIN_CALLS_IN_FLIGHT;
  #backlog = new Backlog();
  /** Whether the last flush has left calls behind. */
  #isBacklogged = false;
  #isFlushScheduled = false;
  /** @type {(() => void) | undefined} */
  #cancelLinger;
  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {number} connections
   */
  constructor(cluster, connections) {
    this.#cluster = cluster;
    this.#connections = connections;
  }
  /** With one connection, applications rely on their calls running one after another. */
  get sharesRequests() {
    return this.#connections > 1;
  }
  /** @param {Call} call */
  add(call) {
    call.moveTo(this);
    call.backlog = this.#backlog;
    this.#queue.add(call);
    this.#index(call);
    this.#scheduleFlush();
  }
  /** @param {Call} call */
  remove(call) {
    this.#queue.delete(call);
    if (this.#queue.size === 0) {
      this.#stopLingering();
      this.#isBacklogged = false;
      this.#reads = void 0;
    } else if (this.#reads && call.operation) {
      const reads = this.#reads.get(call.operation.key);
      if (reads?.delete(call) && reads.size === 0) this.#reads.delete(call.operation.key);
    }
  }
  /**
   * Returns the key's reads that have yet to be sent.
   * @param {string} key
   * @returns {Iterable<Call>}
   */
  readsOf(key) {
    if (!this.#reads) {
      this.#reads = /* @__PURE__ */ new Map();
      for (const call of this.#queue) this.#index(call);
    }
    return this.#reads.get(key) ?? [];
  }
  /** @param {Call} call */
  #index(call) {
    if (!this.#reads || call.write || !call.operation) return;
    const { key } = call.operation;
    this.#reads.set(key, (this.#reads.get(key) ?? /* @__PURE__ */ new Set()).add(call));
  }
  #scheduleFlush() {
    if (this.#isFlushScheduled || this.#queue.size === 0) return;
    this.#isFlushScheduled = true;
    void Promise.resolve().then(() => {
      this.#isFlushScheduled = false;
      if (this.#inFlight.size < EAGER_REQUESTS) this.#flush();
      else this.#linger();
    });
  }
  #flush() {
    this.#stopLingering();
    while (this.#queue.size > 0 && this.#hasCapacity()) {
      if (this.#isBacklogged) this.#refuseLateCalls();
      if (this.#queue.size > 0) this.#send(this.#takeBatch());
    }
    this.#isBacklogged = this.#queue.size > 0;
    this.#linger();
  }
  /** Looks as far into the queue as the next batch can. */
  #refuseLateCalls() {
    let kept = 0;
    for (const call of this.#queue) {
      if (this.#isTooLate(call)) call.giveUp();
      else if (++kept === MAX_BATCH_CALLS + MAX_SKIPPED_CALLS) return;
    }
  }
  /** @param {Call} call */
  #isTooLate({ deadline }) {
    const left = deadline.remaining();
    if (this.#isHalved && left < deadline.timeout / 2) return true;
    return deadline.isStrict && this.#backlog.isTooLate(deadline.startedAt, left);
  }
  get #isHalved() {
    return this.#callLimit < MIN_CALLS_IN_FLIGHT;
  }
  #linger() {
    if (this.#queue.size === 0) return;
    this.#cancelLinger ??= startTimer(LINGER, () => this.#flush(), { ref: false });
  }
  #stopLingering() {
    this.#cancelLinger?.();
    this.#cancelLinger = void 0;
  }
  #hasCapacity() {
    let calls = 0;
    for (const [batch, { isExplicit }] of this.#inFlight) {
      calls += isExplicit ? 1 : batch.size;
    }
    const limit = this.#isHalved ? this.#callLimit : Math.max(this.#callLimit, this.#connections);
    return this.#inFlight.size < this.#connections && calls < limit;
  }
  #takeBatch() {
    const [first] = this.#queue;
    const maxCalls = Math.min(MAX_BATCH_CALLS, this.#callLimit);
    const calls = [];
    const writtenKeys = /* @__PURE__ */ new Set();
    let bytes = 0;
    let skipped = 0;
    for (const call of this.#queue) {
      const fits = first.part || calls.length < maxCalls && bytes + call.bytes <= MAX_BATCH_BYTES;
      const key = call.operation?.key;
      if (call === first || fits && this.#mayShare(first, call) && !writtenKeys.has(key)) {
        this.remove(call);
        call.isQueued = false;
        calls.push(call);
        bytes += call.bytes;
        if (call.write && !call.part) writtenKeys.add(key);
      } else {
        skipped++;
        if (skipped === MAX_SKIPPED_CALLS) break;
      }
    }
    return calls;
  }
  /**
   * @param {Call} first
   * @param {Call} other
   */
  #mayShare(first, other) {
    if (first.part || other.part) return first.part === other.part;
    if (!this.sharesRequests || first.path || other.path) return false;
    return Boolean(first.write) === Boolean(other.write);
  }
  /** @param {Call[]} calls */
  #send(calls) {
    const sentAt = now();
    const { latency } = this.#backlog;
    const batch = new Batch(this.#cluster, calls, {
      onServed: () => this.#recordServed(sentAt, latency),
      onOverloaded: () => {
        this.#callLimit = Math.max(MIN_CALLS_IN_OVERLOAD, Math.floor(this.#callLimit / 2));
        this.#backlog.recordRefusal(now());
      },
      releaseConnection: () => {
        this.#inFlight.delete(batch);
        this.#scheduleFlush();
      }
    });
    this.#inFlight.set(batch, { isExplicit: Boolean(calls[0].part) });
    void batch.run();
  }
  /**
   * @param {number} sentAt
   * @param {number} latencyBefore
   */
  #recordServed(sentAt, latencyBefore) {
    this.servedAt = now();
    this.#backlog.recordServed(this.servedAt - sentAt, latencyBefore);
    if (this.#isBacklogged) this.#backlog.recordMove(this.servedAt);
    else this.#backlog.recordEmpty(sentAt);
    if (this.servedAt - sentAt < TARGET_LATENCY || this.#isHalved) {
      this.#callLimit = Math.min(MAX_CALLS_IN_FLIGHT, this.#callLimit + 1);
    } else {
      this.#callLimit = Math.max(MIN_CALLS_IN_FLIGHT, this.#callLimit - 1);
    }
  }
};

// src/operations.js
var READ_OPTIONS = ["r", "linearizable"];
var EXPIRY_OPTIONS = ["ttl", "expires", "w"];
var ADD_OPTIONS = [...EXPIRY_OPTIONS, "min", "max", "ifPresent"];
var RATE_LIMIT_OPTIONS = ["rate", "per", "burst", "cost", "w"];
var WRITE_OPTIONS = [
  ...EXPIRY_OPTIONS,
  "keepTtl",
  "ifMatch",
  "ifAbsent",
  "ifPresent",
  "context",
  "contentType"
];
var FLAG_FIELDS = /* @__PURE__ */ new Map([
  ["linearizable", { name: "r", value: "linearizable" }],
  ["keepTtl", { name: "ttl", value: "keep" }],
  ["ifAbsent", { name: "ifNoneMatch", value: "*" }],
  ["ifPresent", { name: "ifMatch", value: "*" }]
]);
var ATOMIC_FIELDS = ["ifMatch", "ifNoneMatch", "add", "rate", "take"];
var Operation = class _Operation {
  #value;
  #fields;
  /**
   * @param {'get' | 'put' | 'delete' | 'patch'} op
   * @param {string} key
   * @param {Json} fields
   * @param {EncodedValue} [value]
   */
  constructor(op, key, fields, value) {
    checkType("A key", key, "string");
    this.#value = value;
    this.#fields = fields;
    this.op = op;
    this.key = key;
    this.line = toLine({ op, key, ...fields }, value);
    this.bytes = utf8Length(this.line);
    this.plain = !ATOMIC_FIELDS.some((name) => name in fields);
    this.isAdd = "add" in fields || "rate" in fields;
  }
  /**
   * @param {string} key
   * @param {ReadOptions} [options]
   */
  static get(key, options = {}) {
    return new _Operation("get", key, toFields(options, READ_OPTIONS));
  }
  /**
   * @param {string} key
   * @param {unknown} value
   * @param {WriteOptions} [options]
   */
  static put(key, value, options = {}) {
    return putEncoded(key, encodeValue(value), options);
  }
  /**
   * @param {string} key
   * @param {WriteOptions} [options]
   */
  static delete(key, options = {}) {
    return new _Operation("delete", key, toFields(options, WRITE_OPTIONS));
  }
  /**
   * @param {string} key
   * @param {WriteOptions} [options]
   */
  static expire(key, options = {}) {
    const fields = toFields(options, WRITE_OPTIONS);
    if (!fields.expires) fields.ttl ??= "none";
    return new _Operation("patch", key, fields);
  }
  /**
   * @param {string} key
   * @param {number | bigint} [amount]
   * @param {AddOptions} [options]
   */
  static add(key, amount = 1, options = {}) {
    checkInteger("The amount", amount);
    return new _Operation("patch", key, { add: String(amount), ...toFields(options, ADD_OPTIONS) });
  }
  /**
   * @param {string} key
   * @param {RateLimitOptions} options
   */
  static rateLimit(key, options) {
    const fields = toFields(options, RATE_LIMIT_OPTIONS);
    checkInteger("rate", fields.rate);
    return new _Operation("patch", key, { ...fields, per: `${checkDuration("per", fields.per)}ms` });
  }
  /**
   * @param {string} key
   * @param {WriteOptions} [options]
   */
  static take(key, options = {}) {
    return new _Operation("delete", key, { take: true, ...toFields(options, WRITE_OPTIONS) });
  }
  /**
   * Returns the decision of a rate limit, which may be a refusal. It is undefined if the call has
   * failed, or is of another kind.
   * @param {Result} result
   * @returns {RateLimitDecision | undefined}
   */
  toDecision({ document, error }) {
    if (!("rate" in this.#fields)) return void 0;
    if (error instanceof ConditionFailedError) {
      const { remaining: remaining2, retryAfterMs } = error.problem;
      const resetAfter2 = retryAfterMs + refillTime(this.#fields, this.#fields.cost ?? 1);
      return { allowed: false, remaining: remaining2, retryAfter: retryAfterMs, resetAfter: resetAfter2 };
    }
    if (!document) return void 0;
    const { remaining } = document;
    const resetAfter = refillTime(this.#fields, remaining);
    return { allowed: true, remaining, retryAfter: 0, resetAfter };
  }
  /** Whether a success has an entry. That of a delete has none, and need not stay in memory. */
  get hasEntry() {
    return this.op !== "delete" || Boolean(this.#fields.take);
  }
  /**
   * Returns whether both are adds that have the same effect on a key in either order.
   * @param {Operation} other
   */
  commutesWith(other) {
    const [own, others] = [this.#fields, other.#fields];
    if (!("add" in own && "add" in others) || "min" in own || "max" in own) return false;
    return Object.keys({ ...own, ...others }).every(
      (name) => name === "add" || own[name]?.valueOf() === others[name]?.valueOf()
    );
  }
  /**
   * Returns the entry that was read, written or taken, or throws the result's error.
   * @param {Result} result
   * @returns {Entry | undefined}
   */
  toEntry({ document, error }) {
    if (error) throw error;
    if (!document || !this.hasEntry) return void 0;
    if (!this.#value) return new Entry(document);
    const { json, base64 } = this.#value;
    const { contentType } = this.#fields;
    return new Entry({ value: json && parse(json), valueBase64: base64, contentType, ...document });
  }
};
var Outcome = class {
  #operation;
  #result;
  #decision;
  /**
   * @param {Operation} operation
   * @param {Result} result
   */
  constructor(operation, { document, error }) {
    this.#operation = operation;
    this.#decision = operation.toDecision({ document, error });
    this.#result = this.#decision ? {} : { document: operation.hasEntry ? document : void 0, error };
    this.key = operation.key;
    this.failure = this.#result.error;
    this.succeeded = !this.failure;
  }
  /**
   * The entry that was read, written or taken. It is undefined after a delete, or if there was no
   * value. Reading it throws the failure, if any.
   */
  get entry() {
    return this.#operation.toEntry(this.#result);
  }
  /** The decision of a rate limit. Reading it throws the failure, if any, but a refusal is none. */
  get decision() {
    if (this.#decision) return this.#decision;
    throw this.failure ?? new TypeError("Only a rate limit has a decision; use entry instead");
  }
};
function putEncoded(key, value, options) {
  const fields = toFields(options, WRITE_OPTIONS);
  if (value.base64 !== void 0) fields.contentType ??= "application/octet-stream";
  return new Operation("put", key, fields, value);
}
function refillTime({ rate, per, burst = rate }, tokens) {
  const period = BigInt(parseInt(per));
  return Number(((BigInt(burst) - BigInt(tokens)) * period + BigInt(rate) - 1n) / BigInt(rate));
}
function toLine(fields, value) {
  const head = stringify(fields);
  if (!value) return head;
  const member = value.json ? `"value":${value.json}` : `"valueBase64":"${value.base64}"`;
  return `${head.slice(0, -1)},${member}}`;
}
function toFields(options, known) {
  const fields = {};
  for (const [option, value] of Object.entries(checkOptions(options, known))) {
    const field = toField(option, value);
    if (!field) continue;
    if (field.name in fields && fields[field.name] !== field.value) {
      throw new TypeError(`The option ${option} contradicts another one; set only one of them`);
    }
    fields[field.name] = field.value;
  }
  return fields;
}
function toField(name, value) {
  if (name === "ifMatch" && !value) {
    throw new TypeError(
      "ifMatch has no ETag, which usually means that the key has no value. Use ifAbsent to create the key"
    );
  }
  if (value === void 0 || value === null) return void 0;
  if (FLAG_FIELDS.has(name)) return checkFlag(name, value) ? FLAG_FIELDS.get(name) : void 0;
  if (name === "ttl") return { name, value: `${Math.ceil(checkDuration(name, value))}ms` };
  if (["min", "max", "burst", "cost"].includes(name)) checkInteger(name, value);
  if (name === "expires" && !(typeName(value) === "Date" && Number(value) >= 0)) {
    throw new TypeError(`expires must be a valid Date after 1970, got ${value}`);
  }
  return { name, value };
}
function checkInteger(name, value) {
  if (typeof value === "number" && !Number.isSafeInteger(value)) {
    throw new RangeError(`${name} must be a safe integer or a bigint, got ${value}`);
  }
  if (!/^[+-]?\d+$/.test(String(value)))
    throw new TypeError(`${name} must be an integer, got ${typeName(value)}`);
}

// src/parts.js
var MAX_PART_ITEMS = 256;
var MAX_PART_BYTES = 512 * 1024;
var MAX_OVERLAPPING_PARTS = 4;
var FAILED_LOGIN_STATUSES = [401, 429];
var Item = class {
  /**
   * Is set from its start until its part has ended.
   * @type {Call | undefined}
   */
  call;
  /** @type {Outcome | undefined} */
  outcome;
  /** Whether its batch has an earlier write of its key, and that may not have ended. */
  hasPredecessor = false;
  /**
   * The add to its key that precedes it in its part.
   * @type {Item | undefined}
   */
  earlierAdd;
  /**
   * The items with which it shares a request, unless it was started early.
   * @type {Item[] | undefined}
   */
  part;
  /**
   * Its neighbours among the pending items of its key.
   * @type {Item | undefined}
   */
  previous;
  /** @type {Item | undefined} */
  next;
  #dispatcher;
  #options;
  /**
   * @param {Dispatcher} dispatcher
   * @param {Operation} operation
   * @param {DispatchOptions} options
   */
  constructor(dispatcher, operation, options) {
    this.operation = operation;
    this.#dispatcher = dispatcher;
    this.#options = options;
  }
  /** @param {Item[]} [part] the items to share a request with */
  start(part) {
    if (this.call) return this.call;
    startUpTo(this.previous);
    this.#dispatcher.pendingItems.delete(this);
    this.part = part;
    if (part) this.hasPredecessor = false;
    else this.earlierAdd = void 0;
    this.call = this.#dispatcher.start(this.operation, this.#options, this);
    return this.call;
  }
  /** @param {import('./call.js').Result} result */
  end(result) {
    this.outcome = new Outcome(this.operation, result);
    if (this.call) this.#options.ticket?.detach(this.call);
    this.call = void 0;
  }
};
function startUpTo(last2) {
  if (!last2) return;
  let first = last2;
  while (first.previous) first = first.previous;
  while (!last2.call) {
    const { next } = first;
    first.start();
    first = next ?? last2;
  }
}
var PendingItems = class {
  /** @type {Map<string, Item>} */
  #lastOfKey = /* @__PURE__ */ new Map();
  /** @param {string} key */
  has(key) {
    return this.#lastOfKey.has(key);
  }
  /** @param {Item} item */
  add(item) {
    const { key } = item.operation;
    item.previous = this.#lastOfKey.get(key);
    if (item.previous) item.previous.next = item;
    this.#lastOfKey.set(key, item);
  }
  /** @param {Item} item one that is pending */
  delete(item) {
    const { previous, next, operation } = item;
    if (previous) previous.next = next;
    if (next) next.previous = previous;
    else if (previous) this.#lastOfKey.set(operation.key, previous);
    else this.#lastOfKey.delete(operation.key);
    item.previous = item.next = void 0;
  }
  /** @param {string} key */
  startAll(key) {
    startUpTo(this.#lastOfKey.get(key));
  }
};
async function runBatch(dispatcher, operations, options) {
  const { pendingItems } = dispatcher;
  const items = operations.map((operation) => new Item(dispatcher, operation, options));
  const writtenKeys = /* @__PURE__ */ new Set();
  for (const item of items) {
    const { op, key } = item.operation;
    item.hasPredecessor = writtenKeys.has(key);
    if (op !== "get") writtenKeys.add(key);
    pendingItems.add(item);
  }
  const mayOverlap = items.every((item) => !item.operation.hasEntry && !item.hasPredecessor);
  const connections = Math.max(1, dispatcher.cluster.settings.connections - 1);
  const overlap = mayOverlap ? Math.min(MAX_OVERLAPPING_PARTS, connections) : 1;
  const error = await sendParts(items, overlap);
  const rest = items.filter((item) => !item.outcome);
  for (const item of rest) if (!item.call) pendingItems.delete(item);
  for (const item of rest) item.end(item.call ? await item.call.result : { error });
  return items.map((item) => (
    /** @type {Outcome} */
    item.outcome
  ));
}
async function sendParts(items, overlap) {
  const [first, ...rest] = splitBySize(items).flatMap(splitByKey);
  const unsent = rest.values();
  let error = first && await sendPart(first);
  async function sendRest() {
    for (const part of unsent) {
      if (error) return;
      const partError = await sendPart(part);
      error ??= partError;
    }
  }
  await Promise.all(Array.from({ length: overlap }, sendRest));
  return error;
}
async function sendPart(part) {
  const calls = part.map((item) => item.start(part));
  for (let index = 0; index < part.length; index++) {
    part[index].end(calls[index].finalResult ?? await calls[index].result);
  }
  const error = part[0].outcome?.failure;
  const isInvalid = error instanceof RejectedError && !FAILED_LOGIN_STATUSES.includes(error.status);
  if (!error || isInvalid || calls.some((call) => call.wasAnswered)) return void 0;
  return new UnavailableError(
    `The operation was not sent, because earlier ones in its batch failed: ${error.message}`
  );
}
function splitBySize(items) {
  const groups = [];
  let bytes = 0;
  for (const item of items) {
    const group = groups.at(-1);
    bytes += item.operation.bytes;
    if (group && group.length < MAX_PART_ITEMS && bytes <= MAX_PART_BYTES) {
      group.push(item);
    } else {
      groups.push([item]);
      bytes = item.operation.bytes;
    }
  }
  return groups;
}
function splitByKey(items) {
  const rounds = [];
  const latest2 = /* @__PURE__ */ new Map();
  for (const item of items) {
    const { op, key } = item.operation;
    const earlier = latest2.get(key);
    if (earlier?.item.operation.commutesWith(item.operation)) item.earlierAdd = earlier.item;
    const round = earlier ? earlier.round + (item.earlierAdd ? 0 : 1) : 0;
    latest2.set(key, { item, round });
    rounds[round] ??= { writes: [], reads: [] };
    rounds[round][op === "get" ? "reads" : "writes"].push(item);
  }
  return rounds.flatMap(({ writes, reads }) => [writes, reads]).filter((part) => part.length > 0);
}

// src/settings.js
var SETTINGS = [
  "timeout",
  "token",
  "connections",
  "waitQueue",
  "retryWrites",
  "maxAnswerBytes",
  "fetch",
  "direct"
];
var DEFAULT_CONNECTIONS = 32;
function resolveSettings(settings) {
  const {
    timeout,
    token,
    fetch: fetch2,
    connections = DEFAULT_CONNECTIONS,
    waitQueue = 1e4,
    retryWrites = true,
    maxAnswerBytes = 128 * 1024 * 1024
  } = checkOptions(settings, SETTINGS);
  if (!Number.isInteger(connections) || connections < 1) {
    throw new RangeError(`connections must be an integer, at least 1, got ${connections}`);
  }
  if (fetch2) checkType("fetch", fetch2, "function");
  return {
    timeout: timeout ?? void 0,
    token,
    fetch: fetch2,
    connections,
    waitQueue: checkLimit("waitQueue", waitQueue),
    retryWrites: checkFlag("retryWrites", retryWrites),
    maxAnswerBytes: checkLimit("maxAnswerBytes", maxAnswerBytes)
  };
}

// src/dispatcher.js
var Dispatcher = class {
  #keyQueues;
  #outbox;
  /** Renewals, releases and results of once() use this outbox, so that no burst holds them up. */
  #urgentOutbox;
  #admission;
  #running = 0;
  /**
   * The running work for which close() waits beyond its timeout, and by how much.
   * @type {Map<Promise<unknown>, number>}
   */
  #gracePeriods = /* @__PURE__ */ new Map();
  #drained = new Deferred();
  #intake = new AbortController();
  /** Aborts when the client begins to close. */
  closing = this.#intake.signal;
  pendingItems = new PendingItems();
  /** @param {import('./cluster.js').Cluster} cluster */
  constructor(cluster) {
    this.cluster = cluster;
    const { connections, waitQueue } = cluster.settings;
    this.#admission = new Admission(connections + waitQueue);
    this.#outbox = new Outbox(cluster, connections);
    this.#keyQueues = new KeyQueues(this.#outbox, Math.max(DEFAULT_CONNECTIONS, connections) - 1);
    this.#urgentOutbox = new Outbox(cluster, DEFAULT_CONNECTIONS);
  }
  /**
   * Runs the application's work, unless the client is closing or has too much of it.
   * @template T
   * @param {(ticket: Ticket) => Promise<T>} work
   * @param {string[]} [keys] the distinct keys for which it may have to wait
   */
  async admit(work, keys = []) {
    if (this.closing.aborted) throw closedError();
    const ticket = this.#admission.enter(keys);
    this.#running++;
    try {
      return await work(ticket);
    } finally {
      this.#admission.leave(ticket);
      this.#recordEnd();
    }
  }
  /**
   * Runs work that close() waits for.
   * @template T
   * @param {() => Promise<T>} work
   */
  async track(work) {
    this.#running++;
    try {
      return await work();
    } finally {
      this.#recordEnd();
    }
  }
  /**
   * Has close() wait longer for work that would be costly to cut off.
   * @template T
   * @param {Promise<T>} work
   * @param {number} gracePeriod
   */
  withGracePeriod(work, gracePeriod) {
    this.#gracePeriods.set(work, gracePeriod);
    return work.finally(() => this.#gracePeriods.delete(work));
  }
  #recordEnd() {
    this.#running--;
    if (this.#running === 0 && this.closing.aborted) this.#drained.resolve();
  }
  /**
   * @param {Operation} operation
   * @param {DispatchOptions} options
   * @param {import('./parts.js').Item} [item] the operation's place in an explicit batch
   */
  start(operation, options, item) {
    const call = new Call(this.cluster, { operation, part: item?.part, ref: options.ref }, options);
    const hasPredecessor = item?.hasPredecessor;
    const earlierAdd = item?.earlierAdd?.call;
    if (earlierAdd) call.deadline.isStrict = false;
    options.waiters?.setHead(call.deadline);
    options.ticket?.attach(call);
    const isUrgent = options.urgent;
    const outbox = isUrgent ? this.#urgentOutbox : this.#outbox;
    const hasSuccessor = this.pendingItems.has(operation.key);
    const placement = { outbox, isUrgent, hasPredecessor, hasSuccessor, earlierAdd };
    if (!call.isDone) this.#keyQueues.add(operation.key, call, placement);
    return call;
  }
  /**
   * Runs an operation in the order of its key, and throws if it fails.
   * @param {Operation} operation
   * @param {DispatchOptions} options
   */
  async execute(operation, options) {
    this.pendingItems.startAll(operation.key);
    const result = await (options.queue ? this.#runQueued(operation, options.queue, options) : this.start(operation, options).result);
    const decision = operation.toDecision(result);
    if (decision) return { decision };
    throwIfFailed(result, options);
    return { entry: operation.toEntry(result), text: result.text };
  }
  /**
   * An insert that may wait bypasses the order of its key and the outbox, so that it holds up no
   * other call.
   * @param {Operation} operation
   * @param {import('./queue.js').QueueTerms} queue
   * @param {CallOptions} options
   */
  async #runQueued(operation, queue, options) {
    const call = new Call(this.cluster, { operation, queue }, options);
    if (call.write) call.write.concurrentCalls = this.#keyQueues.runningCalls(operation.key);
    this.cluster.queuedCalls.add(call);
    if (!call.isDone)
      void new Batch(this.cluster, [call], { onServed() {
      }, releaseConnection() {
      } }).run();
    const result = await call.result;
    this.cluster.queuedCalls.delete(call);
    queue.record(result);
    return result;
  }
  /**
   * @param {string} path
   * @param {CallOptions} options
   */
  async getPage(path, options) {
    const call = new Call(this.cluster, { path }, options);
    if (!call.isDone) this.#outbox.add(call);
    const result = await call.result;
    throwIfFailed(result, options);
    return (
      /** @type {Page} */
      result.document
    );
  }
  async close() {
    this.#intake.abort(closedError());
    const { timeout } = this.cluster.settings;
    const deadline = new Deadline(timeout, this.cluster.transport);
    deadline.setQueue(this.#outbox);
    if (this.#running > 0) await deadline.wait(this.#drained.promise);
    if (this.#gracePeriods.size > 0)
      await Promise.all(Array.from(this.#gracePeriods, ([work, period]) => wait(work, period)));
    await this.cluster.close();
  }
};
function throwIfFailed({ error }, { signal }) {
  if (error instanceof UnavailableError && error.code === "aborted") signal?.throwIfAborted();
  if (error) throw error;
}

// src/plan.js
var MAX_BLIND_TTL = 6e4;
var BLIND_TIMEOUT = { min: 1e3, afterWait: 500, max: 2e3 };
var WAIT = { brief: 250, long: 2e3 };
var MAX_INSERTS = 4;
var FIRST_RESERVATION = 3e3;
var TRANSITIONS = {
  insert: { granted: "ACQUIRED", queued: "QUEUED", refused: "REFUSED", failed: "REFUSED" },
  read: { free: "FREE", ours: "OURS", held: "HELD", failed: "FAILED" },
  claim: { granted: "ACQUIRED", refused: "HELD", failed: "FAILED" },
  reserve: {
    granted: "OURS",
    expired: "REFUSED",
    queued: "QUEUED",
    refused: "REFUSED",
    failed: "REFUSED"
  },
  confirm: { granted: "ACQUIRED", refused: "HELD", failed: "FAILED" },
  back_off: { rested: "RESTED" }
};
var AcquisitionPlan = class {
  /** @type {State} */
  state = "START";
  #terms;
  /** Whether any request has failed, so that a write may still arrive. */
  #hasFailed = false;
  /** How many more inserts may ask for the whole lease. Any other step ends their series. */
  #insertsLeft = MAX_INSERTS;
  /** The TTL of the next reservation. */
  #reservation = FIRST_RESERVATION;
  /** @param {Terms} terms */
  constructor(terms) {
    this.#terms = terms;
  }
  /**
   * @param {Circumstances} circumstances
   * @returns {Step}
   */
  next({ left, connections, heldHere }) {
    const ttl = Math.max(this.#terms.ttl, this.#terms.atLeast);
    const mayQueue = left > 0 && connections !== "none";
    const wait2 = Math.min(left, connections === "free" ? WAIT.long : WAIT.brief);
    const reserve = { do: "reserve", wait: wait2, ttl: this.#reservation, if: "absent" };
    const askAgain = mayQueue && !this.#hasFailed ? reserve : { do: "read" };
    const insert = { do: "insert", ttl, if: "absent" };
    const mayInsert = this.#insertsLeft > 0 && !heldHere && mayWriteFirst(this.#terms, left);
    switch (this.state) {
      case "START":
        if (!mayInsert) return { do: "read" };
        return mayQueue && !this.#terms.mayResend ? { ...insert, wait: WAIT.brief } : insert;
      case "FREE":
        return { do: "claim", ttl, if: "absent" };
      case "OURS":
        return { do: "confirm", ttl, if: "match" };
      case "HELD":
        return mayQueue ? reserve : { do: left > 0 ? "back_off" : "give_up" };
      case "QUEUED":
        if (left > 0 && connections !== "free") return { do: "back_off" };
        return mayInsert ? { ...insert, wait: WAIT.brief } : askAgain;
      case "REFUSED":
        return { do: left > 0 ? "back_off" : "read" };
      case "FAILED":
        return { do: left > 0 ? "back_off" : "give_up" };
      case "RESTED":
        return askAgain;
      case "ACQUIRED":
        return { do: "hold" };
    }
  }
  /**
   * @param {Step} step
   * @param {Answer} answer
   */
  record(step, answer) {
    this.state = Reflect.get(TRANSITIONS, step.do)[answer];
    if (answer === "failed") this.#hasFailed = true;
    this.#insertsLeft = step.do === "insert" ? this.#insertsLeft - 1 : 0;
    if (step.do === "reserve" && (answer === "granted" || answer === "expired"))
      this.#reservation = Math.min(2 * this.#reservation, MAX_BLIND_TTL);
  }
};
function mayWriteFirst({ ttl, atLeast, retryWrites, readFirst }, left) {
  return retryWrites && !readFirst && left >= BLIND_TIMEOUT.min && !atLeast && ttl <= MAX_BLIND_TTL;
}
function blindTimeout(left, wait2 = 0) {
  const min = wait2 ? BLIND_TIMEOUT.afterWait : BLIND_TIMEOUT.min;
  return wait2 + Math.max(min, Math.min(left - wait2, BLIND_TIMEOUT.max));
}

// src/queue.js
var QueueTerms = class {
  wasQueued = false;
  #since;
  #until;
  /**
   * @param {number} since when the client began to wait for the key
   * @param {number} wait
   * @param {AbortSignal} signal ends the wait, but not the call, which must learn its outcome
   */
  constructor(since, wait2, signal) {
    this.#since = since;
    this.#until = now() + wait2;
    this.signal = signal;
  }
  /** Returns how long a node may hold an attempt that begins now. */
  holdTime() {
    return this.signal.aborted ? 0 : Math.max(0, Math.ceil(this.#until - now()));
  }
  headers() {
    return {
      "X-Kvorum-Queue-Ms": String(this.holdTime()),
      "X-Kvorum-Waited-Ms": String(Math.floor(now() - this.#since))
    };
  }
  /** @param {import('./call.js').Result} result */
  record({ document, error }) {
    this.wasQueued = (document ?? error?.problem)?.queued === true;
  }
};

// src/acquisition.js
var NotDetachedError = class extends Error {
};
var backoffAfter = (refusal) => ({ initial: 10, max: isOverload(refusal) ? 1e3 : 250 });
var Acquisition = class {
  /**
   * The latest request, which runs on after an abort.
   * @type {Promise<Answer> | undefined}
   */
  request;
  #dispatcher;
  #waiter;
  #backoffs = 0;
  /**
   * What the caller is told if it gives up.
   * @type {unknown}
   */
  #lastError;
  /**
   * Apart from the lease's ETag, which would let a release delete the detached lock.
   * @type {string | undefined}
   */
  #detachedEtag;
  /**
   * @param {import('./dispatcher.js').Dispatcher} dispatcher
   * @param {Waiter} waiter
   */
  constructor(dispatcher, waiter) {
    this.#dispatcher = dispatcher;
    this.#waiter = waiter;
  }
  /**
   * Resolves once the lease has begun.
   * @param {number} since when the client began to wait for the lock
   * @param {() => Omit<Circumstances, 'left'>} observe
   */
  async run(since, observe) {
    const { lease, deadline, signal, readFirst } = this.#waiter;
    const { mayResend } = this.#dispatcher.cluster;
    const plan = new AcquisitionPlan({ ...lease.terms, readFirst, mayResend });
    while (true) {
      signal.throwIfAborted();
      const left = Math.max(0, Math.ceil(deadline - now()));
      const step = plan.next({ ...observe(), left });
      if (step.do === "hold") return;
      if (step.do === "give_up") throw this.#lastError;
      const answer = step.do === "back_off" ? this.#backOff(left) : this.#ask(step, { since, left });
      plan.record(step, await answer);
    }
  }
  /**
   * @param {number} left
   * @returns {Promise<Answer>}
   */
  async #backOff(left) {
    const delay = Math.min(backoff(this.#backoffs++, backoffAfter(this.#lastError)), left);
    await sleep(delay, { signal: this.#waiter.signal });
    return "rested";
  }
  /**
   * @param {Step} step
   * @param {{ since: number, left: number }} times
   * @returns {Promise<Answer>}
   */
  async #ask(step, times) {
    const isBlind = step.do === "insert" || step.do === "reserve";
    const isFirst = !this.request;
    this.request = this.#dispatcher.admit(() => {
      if (step.do === "read") return this.#read();
      return isBlind ? this.#writeBlind(step, times) : this.#write(step);
    });
    await wait(this.request, Infinity, { signal: this.#waiter.signal });
    try {
      return await this.request;
    } catch (error) {
      if (isFirst && wasShed(error)) throw error;
      if (isBlind ? isDeniedLogin(error) : !isTransient(error)) throw error;
      this.#lastError = error;
      return "failed";
    }
  }
  /** @returns {Promise<Answer>} */
  async #read() {
    const { name, lease, signal, detachedId } = this.#waiter;
    const found = await lease.read({ signal });
    if (found && lease.owns(found)) {
      lease.etag = found.etag;
      return "ours";
    }
    if (detachedId) {
      if (found?.value?.id !== detachedId) throw new NotDetachedError();
      this.#detachedEtag = found?.etag;
      return "ours";
    }
    if (!found) return "free";
    this.#lastError = heldError(name, found);
    return "held";
  }
  /**
   * @param {Step} step an insert or a reservation
   * @param {{ since: number, left: number }} times
   * @returns {Promise<Answer>}
   */
  async #writeBlind(step, { since, left }) {
    const { lease, signal } = this.#waiter;
    const queue = step.wait ? new QueueTerms(since, step.wait, signal) : void 0;
    const write = { ttl: step.ttl, queue, timeout: blindTimeout(left, step.wait) };
    if (await (step.do === "reserve" ? lease.reserve(write) : lease.acquire(write)))
      return lease.etag ? "granted" : "expired";
    return queue?.wasQueued ? "queued" : "refused";
  }
  /**
   * @param {Step} step a claim or a confirmation
   * @returns {Promise<Answer>}
   */
  async #write(step) {
    const { name, lease } = this.#waiter;
    const ifMatch = lease.etag ?? this.#detachedEtag;
    const condition = step.if === "match" && { ifMatch, urgent: true };
    if (await lease.acquire({ ttl: step.ttl, ...condition })) return "granted";
    this.#lastError = new LockHeldError(`The lock "${name}" was just acquired by another client`);
    return "refused";
  }
};
function heldError(name, { key, value }) {
  const state = value?.holder ? `is held by ${value.holder}` : `is blocked by another kind of value in "${key}"`;
  const suffix = value?.released ? ", for its minimum hold time" : "";
  return new LockHeldError(`The lock "${name}" ${state}${suffix}`);
}

// src/hash.js
async function sha256Hex(name, text) {
  checkType(name, text, "string");
  if (!crypto.subtle)
    throw new TypeError(`${name} needs crypto.subtle. In a browser, serve the page over HTTPS`);
  const bytes = Uint8Array.from(toUtf8(text));
  return toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)));
}

// src/lease.js
var CHECK_INTERVAL = 500;
var RELEASE_RETRY_DELAY = 1e3;
var MAX_RETRY_DELAY = 500;
var MIN_LEASE = 1e3;
var MAX_RENEWAL_TIMEOUT = 2e3;
var MAX_RELEASE_ATTEMPTS = 3;
var MAX_DETACH_ATTEMPTS = 3;
var hashSecret = (secret) => sha256Hex("A lock's secret", secret);
var Lease = class {
  fencingToken = 0n;
  /** Until when the key stays, even after a release. */
  keptUntil = 0;
  id = randomHex() + randomHex();
  /**
   * That of the last value which is known to be this contender's.
   * @type {string | undefined}
   */
  etag;
  /**
   * Why the last renewal failed, if it did.
   * @type {Error | undefined}
   */
  renewalError;
  /** Whether a release was refused, and no read has shown that the key was held without a break. */
  wasTaken = false;
  #dispatcher;
  #subject;
  #holder;
  /** Whether a write of this contender was or may have been applied. */
  #mayBeWritten = false;
  /**
   * The id of the value with which this contender detaches its lock, once it does.
   * @type {string | undefined}
   */
  #detachedId;
  #expiry = new Expiry(0);
  /**
   * @param {Dispatcher} dispatcher
   * @param {Subject} subject
   * @param {import('./locks.js').LockOptions} options
   */
  constructor(dispatcher, subject, options) {
    const { lease = 2e4, margin = 1e4, atLeast = 0, holder = describeProcess() } = options;
    this.duration = checkDuration("lease", lease, { min: MIN_LEASE });
    this.atLeast = checkDuration("atLeast", atLeast, { min: 0 });
    this.ttl = lease + checkDuration("margin", margin, { min: 0 });
    this.#dispatcher = dispatcher;
    this.#subject = subject;
    this.#holder = String(holder);
  }
  /** @returns {import('./plan.js').Terms} */
  get terms() {
    const { retryWrites } = this.#dispatcher.cluster.settings;
    return { ttl: this.ttl, atLeast: this.atLeast, retryWrites };
  }
  remaining() {
    return this.#expiry.remaining();
  }
  #timeToRenewal() {
    return this.remaining() - this.duration * 2 / 3;
  }
  /**
   * The fields tell a pending entry from the result that replaces it, which has the same id.
   * @param {Entry} entry
   */
  owns({ value }) {
    if (this.#detachedId && value?.id === this.#detachedId) return true;
    const fields = Object.entries({ ...this.#subject.fields, id: this.id });
    return fields.every(([name, expected]) => value?.[name] === expected);
  }
  /**
   * Only a renewal proves that the key was held without a break. A late attempt to acquire it may
   * follow somebody else's turn.
   * @param {Entry} entry
   */
  #wasRenewed(entry) {
    return this.owns(entry) && Boolean(entry.value.renewed);
  }
  /**
   * Makes one attempt, and returns false if another contender was faster. A lease begins only with
   * an acknowledged write, so one of unknown outcome that turns out to stand is made again.
   * @param {Claim} claim
   */
  async acquire(claim) {
    this.#expiry = new Expiry(this.duration);
    const written = await this.#claim(claim);
    if (!written) return false;
    if (!written.etag || !written.timestamp || this.remaining() <= 0) {
      throw new UnavailableError(
        `Acquiring the ${this.#subject.label} took longer than its lease. Increase the lease`
      );
    }
    this.fencingToken = packed(written.timestamp);
    return true;
  }
  /**
   * Like acquire(), but begins no lease. A reservation that leaves no ETag has already expired.
   * @param {Claim} claim
   */
  async reserve(claim) {
    return Boolean(await this.#claim(claim));
  }
  /**
   * It takes no signal, because a release needs the write's result.
   * @param {Claim} claim
   * @returns {Promise<Partial<Entry> | undefined>} what was written, unless the condition failed
   */
  async #claim({ ttl = this.ttl, ifMatch, ...options }) {
    const condition = ifMatch ? { ifMatch } : { ifAbsent: true };
    try {
      const written = await this.#execute(
        this.#put({ renewed: false }, { ...condition, ttl }),
        options
      );
      this.#mayBeWritten = true;
      this.etag = written?.etag;
      return written ?? {};
    } catch (error) {
      if (error instanceof UnknownOutcomeError) this.#mayBeWritten = true;
      if (!(error instanceof ConditionFailedError)) throw error;
      this.etag = void 0;
      return void 0;
    }
  }
  /**
   * Renews the lease until the signal aborts, the lease runs out, or the key is lost.
   * @param {AbortSignal} signal
   * @returns {Promise<string | undefined>} why the key is lost, if it is
   */
  async keepRenewing(signal) {
    while (!signal.aborted && this.#isRenewable()) {
      const dueIn = this.#timeToRenewal();
      const retryDelay = this.renewalError ? Math.min(this.duration / 10, MAX_RETRY_DELAY) : 0;
      try {
        await sleep(Math.max(Math.min(dueIn, CHECK_INTERVAL), retryDelay), { signal, ref: false });
        if (dueIn > CHECK_INTERVAL || !this.#isRenewable()) continue;
        const lossReason = await this.#renew({ signal });
        this.renewalError = void 0;
        if (lossReason) return lossReason;
      } catch (error) {
        this.renewalError = error;
      }
    }
    return void 0;
  }
  /**
   * One step of keepRenewing(), which does not keep the process alive.
   * @returns {Promise<string | undefined>} why the key is lost, if it is
   */
  async renewIfDue() {
    if (this.#timeToRenewal() > CHECK_INTERVAL) return void 0;
    return this.#renew({ ref: false }).catch(() => void 0);
  }
  #isRenewable() {
    return this.#subject.mayLapse || this.remaining() > 0;
  }
  /**
   * Makes one attempt.
   * @param {DispatchOptions} request
   * @returns {Promise<string | undefined>} why the key is lost, if it is
   */
  async #renew(request, { isMissing = false } = {}) {
    const expiry = new Expiry(this.duration);
    const ttl = Math.max(this.ttl, this.keptUntil - now());
    const timeout = Math.min(this.duration / 4, MAX_RENEWAL_TIMEOUT);
    const options = { ...request, timeout, urgent: true };
    try {
      const condition = isMissing ? { ifAbsent: true } : { ifMatch: this.etag };
      const renewal = this.#put({ renewed: true }, { ...condition, ttl });
      const written = await this.#execute(renewal, options);
      if (!written?.etag) return "The lease expired before the node responded";
      this.etag = written.etag;
      if (this.#isRenewable()) this.#expiry = expiry;
      return void 0;
    } catch (error) {
      if (!(error instanceof ConditionFailedError)) throw error;
    }
    const found = await this.read(options);
    if (!found && this.#subject.mayLapse && this.remaining() <= 0)
      return isMissing ? void 0 : this.#renew(request, { isMissing: true });
    if (!found) return "The lock's key no longer exists";
    if (!this.#wasRenewed(found)) return "The lock is now held by another owner";
    this.etag = found.etag;
    return void 0;
  }
  /**
   * Leaves a value whose id is the hash of a new secret, and returns that unless the key was lost.
   * The value counts as this contender's, so a retry writes it again, and release() undoes it.
   * @param {number} ttl
   */
  async detach(ttl) {
    const secret = randomHex() + randomHex();
    const state = { renewed: true, id: await hashSecret(secret), detached: true };
    const write = (ifMatch) => this.#put(state, { ifMatch, ttl: Math.max(ttl, this.keptUntil - now()) });
    this.#detachedId = state.id;
    for (let attempt = 1; ; attempt++) {
      this.wasTaken = false;
      try {
        const isWritten = await this.#replace(write, { urgent: true });
        return isWritten && !this.wasTaken ? secret : void 0;
      } catch (error) {
        if (!isTransient(error) || attempt === MAX_DETACH_ATTEMPTS) throw error;
      }
    }
  }
  /** Logs a failure. In an outage, the attempts go on in the background. */
  async release() {
    const error = await this.#freeUntil(now() + Math.max(this.ttl, this.atLeast));
    if (!error || error.code === "closed") return;
    const prospect = isTransient(error) ? "The client keeps trying" : "It will expire";
    console.warn(
      `kvorum: the ${this.#subject.label} could not be released. ${prospect}. ${error.message}`
    );
  }
  /**
   * Undoes an acquisition that has failed. In an outage, this goes on in the background.
   * @param {unknown} cause
   */
  async abandon(cause) {
    if (!this.#mayBeWritten) return;
    const until = now() + Math.max(this.ttl, this.atLeast, MAX_BLIND_TTL);
    if (cause instanceof UnavailableError && !this.etag) this.#freeLater(until);
    else await this.#freeUntil(until);
  }
  /**
   * Returns the first attempt's failure, if any.
   * @param {number} until when the key has expired anyway
   */
  async #freeUntil(until, { ref = true } = {}) {
    try {
      await this.#replace((ifMatch) => this.#releasing(ifMatch), { urgent: true, ref });
      return void 0;
    } catch (error) {
      if (isTransient(error) && now() < until) this.#freeLater(until);
      return error;
    }
  }
  /**
   * Delays neither close() nor the end of the process.
   * @param {number} until
   */
  #freeLater(until) {
    this.#dispatcher.cluster.schedule(
      RELEASE_RETRY_DELAY,
      () => this.#freeUntil(until, { ref: false })
    );
  }
  /**
   * Makes this contender's last write, if the key is its own. Returns whether it did.
   * @param {(ifMatch: string) => Operation} write
   * @param {DispatchOptions} options
   */
  async #replace(write, options) {
    for (let attempt = 0; attempt < MAX_RELEASE_ATTEMPTS; attempt++) {
      if (this.etag && await wasApplied(this.#execute(write(this.etag), options))) return true;
      this.wasTaken = true;
      const found = await this.read(options);
      if (!found || !this.owns(found)) return false;
      this.wasTaken = !this.#wasRenewed(found);
      this.etag = found.etag;
    }
    return false;
  }
  /** @param {string} ifMatch */
  #releasing(ifMatch) {
    const ttl = this.keptUntil - now();
    if (ttl < 1) return Operation.delete(this.#subject.key, { ifMatch });
    return this.#put({ renewed: true, released: true }, { ifMatch, ttl });
  }
  /**
   * @param {{ renewed: boolean, released?: boolean, id?: string, detached?: boolean }} state
   * @param {import('./operations.js').WriteOptions} options
   */
  #put(state, options) {
    const { key, fields } = this.#subject;
    return Operation.put(key, { ...fields, holder: this.#holder, id: this.id, ...state }, options);
  }
  /** @param {DispatchOptions} options */
  read(options) {
    return this.#execute(Operation.get(this.#subject.key, { linearizable: true }), options);
  }
  /**
   * @param {Operation} operation
   * @param {DispatchOptions} options
   */
  async #execute(operation, options) {
    const { entry } = await this.#dispatcher.execute(operation, options);
    return entry;
  }
};
function describeProcess() {
  const { pid, env } = globalThis.process ?? {};
  if (!pid) return "a web page";
  return env.HOSTNAME ? `process ${pid} on ${env.HOSTNAME}` : `process ${pid}`;
}

// src/lock.js
var MAX_DETACHED_DAYS = 365;
var FencedLock = class {
  #dispatcher;
  #lease;
  #onEnded;
  /** Aborts when the lock is closed or lost. */
  #holding = new AbortController();
  #loss = new AbortController();
  /** @type {Promise<void> | undefined} */
  #release;
  #cancelExpiryCheck = () => {
  };
  #removeCloseListener;
  /**
   * @param {import('./dispatcher.js').Dispatcher} dispatcher
   * @param {string} name
   * @param {import('./lease.js').Lease} lease
   * @param {() => void} onEnded is called when the lock is lost, and after its release
   */
  constructor(dispatcher, name, lease, onEnded) {
    this.name = name;
    this.#dispatcher = dispatcher;
    this.#lease = lease;
    this.#onEnded = onEnded;
    lease.keptUntil = now() + lease.atLeast;
    this.#removeCloseListener = onAbort(
      dispatcher.cluster.signal,
      () => this.#lose("The lock's client was closed")
    );
    this.#watchExpiry();
    void this.#keepRenewing();
  }
  /** The fencing token, which is greater than that of every earlier holder. */
  get token() {
    return this.#lease.fencingToken;
  }
  /** Aborts when the lock is lost, with a LockLostError as its reason. */
  get signal() {
    this.#checkExpiry();
    return this.#loss.signal;
  }
  /** Returns whether the lease is still valid, by the clock alone. Once false, it stays false. */
  isHeld() {
    this.#checkExpiry();
    return !this.#holding.signal.aborted;
  }
  /**
   * Resolves with the reason when the lock is lost, and never after close().
   * @returns {Promise<string>}
   */
  lost() {
    const { signal } = this;
    return new Promise((resolve3) => onAbort(signal, () => resolve3(signal.reason.message)));
  }
  /**
   * Releases the lock. The first call throws LockLostError if the lock was lost. A release that
   * fails is logged, and retried in the background.
   */
  async close() {
    if (this.#release) return this.#release;
    await this.#releaseOnce();
    if (this.#loss.signal.aborted || this.#lease.wasTaken) throw this.#lossError();
  }
  #lossError() {
    const { aborted, reason } = this.#loss.signal;
    return new LockLostError(
      `The lock "${this.name}" was lost before its release, so another holder may have run meanwhile. ` + (aborted ? reason.message : "Its key was deleted or replaced")
    );
  }
  /**
   * Releases the lock after a failed job. It ignores atLeast, so that another process can retry, and
   * throws no LockLostError, which would hide the job's error.
   */
  closeNow() {
    this.#lease.keptUntil = 0;
    return this.#releaseOnce();
  }
  /**
   * Stops holding the lock, but keeps others out. Returns a secret with which any process can call
   * attachLock() once. After a KvorumError, such as LockLostError, the lock is released instead.
   * Either way, close() then does nothing.
   * @param {number} ttl how long the lock waits to be attached; at least the rest of atLeast
   */
  async detach(ttl) {
    if (checkDuration("ttl", ttl) > MAX_DETACHED_DAYS * 864e5)
      throw new RangeError(`ttl must be at most ${MAX_DETACHED_DAYS} days, got ${ttl} ms`);
    if (this.#release) throw new Error(`The lock "${this.name}" was already closed or detached`);
    const secret = this.#detachLease(ttl);
    this.#release = this.#dispatcher.track(() => secret.catch(() => this.#lease.release())).then(this.#onEnded);
    return secret;
  }
  /** @param {number} ttl */
  async #detachLease(ttl) {
    const wasHeld = this.isHeld();
    this.#stopHolding();
    const secret = wasHeld && await this.#lease.detach(ttl);
    if (!secret) throw this.#lossError();
    return secret;
  }
  [Symbol.asyncDispose]() {
    return this.close();
  }
  #releaseOnce() {
    this.#checkExpiry();
    this.#stopHolding();
    this.#release ??= this.#dispatcher.track(() => this.#lease.release()).then(this.#onEnded);
    return this.#release;
  }
  #checkExpiry() {
    if (this.#lease.remaining() > 0) return;
    const { renewalError } = this.#lease;
    const detail = renewalError ? `. Last error: ${renewalError.message}` : "";
    this.#lose(`The lease was not renewed in time${detail}`);
  }
  #watchExpiry() {
    if (!this.isHeld()) return;
    const delay = Math.min(CHECK_INTERVAL, this.#lease.remaining());
    this.#cancelExpiryCheck = startTimer(delay, () => this.#watchExpiry(), { ref: false });
  }
  async #keepRenewing() {
    const lossReason = await this.#lease.keepRenewing(this.#holding.signal);
    if (lossReason) this.#lose(lossReason);
    else this.#checkExpiry();
  }
  #stopHolding() {
    this.#holding.abort();
    this.#cancelExpiryCheck();
    this.#removeCloseListener();
  }
  /**
   * The key stays, because the holder may need the margin to stop its work.
   * @param {string} reason
   */
  #lose(reason) {
    if (this.#holding.signal.aborted) return;
    this.#stopHolding();
    this.#onEnded();
    this.#loss.abort(new LockLostError(reason));
  }
};

// src/mutex.js
var KeyedMutex = class {
  /** @type {Map<string, { waiters: Set<Deferred>, progress: ChainedProgress }>} */
  #queues = /* @__PURE__ */ new Map();
  /**
   * @param {string} key
   * @returns {Turn}
   */
  join(key) {
    const queue = this.#queues.get(key) ?? { waiters: /* @__PURE__ */ new Set(), progress: new ChainedProgress() };
    this.#queues.set(key, queue);
    const waiter = new Deferred();
    queue.waiters.add(waiter);
    if (queue.waiters.size === 1) waiter.resolve();
    return {
      progress: queue.progress,
      ready: waiter.promise,
      hasLeft: () => !queue.waiters.has(waiter),
      leave: () => {
        if (!queue.waiters.delete(waiter)) return;
        const [next] = queue.waiters;
        if (next) next.resolve();
        else this.#queues.delete(key);
      }
    };
  }
};

// src/locks.js
var LOCK_OPTIONS = ["maxWait", "lease", "margin", "atLeast", "holder", "signal"];
var DEFAULT_MAX_WAIT = 1e4;
var MAX_WAITING_INSERTS = { direct: 64, fetch: 2 };
var MAX_PLACES = 1024;
var PLACE_LIFETIME = 1e3;
var Locks = class {
  #dispatcher;
  /** Only the first caller asks, so a backlog takes one place in the queue. */
  #callers = new KeyedMutex();
  /**
   * The places that callers have left, oldest first. One who waits in short steps does not start over.
   * @type {Map<string, { since: number, leftAt: number }>}
   */
  #places = /* @__PURE__ */ new Map();
  /** How many acquisitions are under way. */
  #waiting = 0;
  /** @param {import('./dispatcher.js').Dispatcher} dispatcher */
  constructor(dispatcher) {
    this.#dispatcher = dispatcher;
  }
  /**
   * @param {string} name
   * @param {string} secret
   * @param {LockOptions} options
   */
  async attach(name, secret, options) {
    try {
      const detachedId = await hashSecret(secret);
      const maxWait = options.maxWait ?? DEFAULT_MAX_WAIT;
      return await this.acquire(name, { ...options, maxWait }, { readFirst: true, detachedId });
    } catch (error) {
      if (error instanceof NotDetachedError || error instanceof LockHeldError) return void 0;
      throw error;
    }
  }
  /**
   * @param {string} name
   * @param {LockOptions} options
   * @param {{ readFirst?: boolean, detachedId?: string }} [approach]
   */
  acquire(name, options, { readFirst = false, detachedId } = {}) {
    const dispatcher = this.#dispatcher;
    const maxWait = options.maxWait ?? (options.atLeast ? 0 : DEFAULT_MAX_WAIT);
    const deadline = now() + checkDuration("maxWait", maxWait, { min: 0 });
    checkType("A lock's name", name, "string");
    const subject = { key: `lock:${name}`, label: `lock ${JSON.stringify(name)}` };
    const lease = new Lease(dispatcher, subject, options);
    return withAnySignal(
      [options.signal, dispatcher.closing],
      (signal) => dispatcher.track(
        () => this.#acquireInTurn({ name, lease, deadline, signal, readFirst, detachedId })
      )
    );
  }
  /** @param {import('./acquisition.js').Waiter} waiter */
  async #acquireInTurn(waiter) {
    const { name, lease, deadline, signal } = waiter;
    const turn = this.#callers.join(name);
    const acquisition = new Acquisition(this.#dispatcher, waiter);
    try {
      if (waiter.detachedId) {
        await acquisition.run(now(), () => ({ connections: "none", heldHere: false }));
      } else {
        const heldHere = !await wait(turn.ready, deadline - now(), { signal });
        await this.#run(acquisition, { name, heldHere });
      }
      signal.throwIfAborted();
      return new FencedLock(this.#dispatcher, name, lease, turn.leave);
    } catch (error) {
      void this.#dispatcher.track(async () => {
        await Promise.allSettled([acquisition.request]);
        await lease.abandon(error);
        turn.leave();
      });
      throw error;
    }
  }
  /**
   * @param {Acquisition} acquisition
   * @param {{ name: string, heldHere: boolean }} lock
   */
  async #run(acquisition, { name, heldHere }) {
    const place = this.#places.get(name);
    const since = place && now() < place.leftAt + PLACE_LIFETIME ? place.since : now();
    this.#waiting++;
    try {
      await acquisition.run(since, () => ({ connections: this.#connections(), heldHere }));
      this.#places.delete(name);
    } catch (error) {
      this.#keepPlace(name, since);
      throw error;
    } finally {
      this.#waiting--;
    }
  }
  /**
   * @param {string} name
   * @param {number} since
   */
  #keepPlace(name, since) {
    this.#places.delete(name);
    this.#places.set(name, { since, leftAt: now() });
    const [oldest] = this.#places.keys();
    if (this.#places.size > MAX_PLACES) this.#places.delete(oldest);
  }
  #connections() {
    const { usesFetch, queuedCalls } = this.#dispatcher.cluster;
    const max = usesFetch ? MAX_WAITING_INSERTS.fetch : MAX_WAITING_INSERTS.direct;
    if (queuedCalls.size >= max) return "none";
    return usesFetch || this.#waiting > max ? "scarce" : "free";
  }
};

// src/watch.js
var WATCH_OPTIONS = [
  "state",
  "values",
  "exact",
  "allEvents",
  "since",
  "timeout",
  "signal"
];
var EventParser = class {
  #limit;
  #partialLine = "";
  #endedWithReturn = false;
  /** @type {ServerSentEvent} */
  #event = { name: "", data: "", id: void 0 };
  /** @param {number} limit */
  constructor(limit) {
    this.#limit = limit;
  }
  /**
   * Yields each event that the chunk completes.
   * @param {string} chunk
   */
  *add(chunk) {
    const text = this.#endedWithReturn ? chunk.replace(/^\n/, "") : chunk;
    this.#endedWithReturn = chunk.endsWith("\r");
    const lines = text.split(/\r\n|\n|\r/);
    lines[0] = this.#partialLine + lines[0];
    this.#partialLine = lines.pop() ?? "";
    for (const line of lines) {
      if (line) {
        this.#addField(line);
        continue;
      }
      const event = this.#event;
      this.#event = { name: "", data: "", id: void 0 };
      if (event.data) yield event;
    }
    if (this.#partialLine.length + this.#event.data.length > this.#limit)
      throw tooLargeError("An event", this.#limit);
  }
  /** @param {string} line */
  #addField(line) {
    const [, field, content2] = /^([^:]*):? ?(.*)$/s.exec(line) ?? [];
    if (field === "data") this.#event.data += `${content2}
`;
    if (field === "event") this.#event.name = content2;
    if (field === "id") this.#event.id = content2;
  }
};
function toWatchEvent({ name: type, data, id }) {
  const document = parse(data);
  if (type === "error" && isProblem(document)) throw new RejectedError(document.detail, document);
  switch (type) {
    case "put":
      return toPutEvent(new Entry(document));
    case "delete":
    case "expire":
      return { type, key: document.key, id };
    case "resync":
    case "synced":
      return { type, id };
    case "stale":
      return { type, problem: nodeError(document) };
    default:
      return void 0;
  }
}
function toPutEvent(entry) {
  const { key, siblings } = entry;
  if (siblings.length <= 1) return { type: "put", key, entry, value: entry.value };
  return {
    type: "put",
    key,
    entry,
    get value() {
      return entry.value;
    }
  };
}
var Watch = class {
  #subscription;
  #events;
  /**
   * @param {Subscription} subscription
   * @param {WatchEvent | undefined} first
   * @param {WatchOptions} options
   */
  constructor(subscription, first, options) {
    this.#subscription = subscription;
    this.#events = this.#select(first, options);
  }
  /** @returns {Promise<IteratorResult<WatchEvent<T>, undefined>>} */
  next() {
    return this.#events.next();
  }
  /**
   * Closes the watch at once. A generator would first wait for its next event.
   * @returns {Promise<IteratorResult<WatchEvent<T>, undefined>>}
   */
  return() {
    this.close();
    return this.#events.return(void 0);
  }
  close() {
    this.#subscription.stop();
  }
  /** @returns {AsyncIterableIterator<WatchEvent<T>>} */
  [Symbol.asyncIterator]() {
    return this;
  }
  async [Symbol.asyncDispose]() {
    this.close();
  }
  /**
   * @param {WatchEvent | undefined} first
   * @param {WatchOptions} options
   * @returns {AsyncGenerator<WatchEvent, undefined>}
   */
  async *#select(first, { allEvents, since }) {
    let isResyncing = false;
    for (let event = first; event; event = await this.#subscription.next()) {
      if (event.type === "resync" && (event !== first || since !== void 0)) isResyncing = true;
      const isChange = event.key !== void 0;
      if (allEvents || isChange || isResyncing && event.type !== "stale") yield event;
      if (event.type === "synced") isResyncing = false;
    }
  }
};
function openWatch(subscribe) {
  let subscription;
  let isClosed = false;
  async function open() {
    subscription = subscribe();
    let first;
    try {
      first = await subscription.nextWithinTimeout();
    } catch (error) {
      if (!isClosed) throw error;
    }
    return new Watch(subscription, first, subscription.options);
  }
  function close() {
    isClosed = true;
    subscription?.stop();
  }
  const opening = open();
  opening.catch(() => {
  });
  const iterator = {
    next: () => opening.then((watch) => watch.next()),
    async return() {
      close();
      return { done: true, value: void 0 };
    },
    [Symbol.asyncIterator]: () => iterator
  };
  return Object.assign(opening, {
    close,
    [Symbol.asyncIterator]: () => iterator,
    [Symbol.asyncDispose]: async () => close()
  });
}

// src/subscription.js
var HEARTBEAT_TIMEOUT = 15e3;
var MAX_CONSECUTIVE_STALE = 6;
var REVIEW_INTERVAL2 = 100;
var PROBE_INTERVAL2 = 500;
var RECONNECT_BACKOFF = { initial: 100, max: 2e3 };
var DENIAL_CODES = ["unauthenticated", "forbidden", "too_many_failed_logins"];
var Subscription = class {
  #cluster;
  #prefix;
  #request;
  #lastEventId;
  #clientTimeout;
  #lifetime = new AbortController();
  #events = this.#readFromAnyNode();
  /** @type {KvorumError} */
  #lastProblem;
  #rounds = 0;
  #consecutiveStale = 0;
  #hasRefreshedToken = false;
  /** @type {(() => void) | undefined} */
  #restartTimeout;
  /** @type {string | undefined} */
  #authorization;
  /** Aborts when the watch has ended. The reason is null if it or its client was closed. */
  signal = this.#lifetime.signal;
  /** Whether the watch goes on reconnecting when its token is refused or lacks the right. */
  outlastsDenial = false;
  /**
   * Why the watch was denied, until a node accepts it again.
   * @type {KvorumError | undefined}
   */
  denial;
  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {string} prefix
   * @param {WatchOptions} options
   */
  constructor(cluster, prefix, options) {
    const { exact, state, allEvents, since, signal } = options;
    checkType("A prefix", prefix, "string");
    for (const [name, flag] of Object.entries({ exact, state, allEvents })) checkFlag(name, flag);
    if (exact && !prefix) throw new TypeError("An exact watch needs a key");
    if (since !== void 0 && !/^[!-~]+$/.test(since))
      throw new TypeError("since must be the id of an event");
    this.options = options;
    this.#cluster = cluster;
    this.#lastProblem = cluster.explain(new UnavailableError("No node began the watch in time"));
    this.#prefix = prefix;
    this.#request = toRequest(prefix, options);
    this.#lastEventId = since;
    this.#clientTimeout = cluster.settings.timeout ?? DEFAULT_TIMEOUT;
    const removeCloseListener = onAbort(cluster.signal, () => this.stop());
    const removeAbortListener = onAbort(signal, () => this.stop(signal?.reason));
    onAbort(this.signal, () => {
      removeCloseListener();
      removeAbortListener();
    });
  }
  /** @param {unknown} [error] */
  stop(error = null) {
    this.#lifetime.abort(error);
  }
  /** Returns the next event, or undefined once the watch was closed. */
  async next() {
    try {
      const { value } = await this.#events.next();
      this.signal.throwIfAborted();
      return value ?? void 0;
    } catch (error) {
      this.stop(error);
      if (this.signal.reason) throw this.signal.reason;
      return void 0;
    }
  }
  /** Returns the next event that is not stale. The watch fails if the nodes stall before that. */
  async nextWithinTimeout() {
    const timeout = this.options.timeout ?? this.#clientTimeout;
    const start = () => startTimer(timeout, () => this.stop(this.#lastProblem));
    let cancelTimer = start();
    this.#restartTimeout = () => {
      cancelTimer();
      cancelTimer = start();
    };
    try {
      while (true) {
        const event = await this.next();
        if (!event) throw closedError();
        if (event.type !== "stale") return event;
      }
    } finally {
      cancelTimer();
      this.#restartTimeout = void 0;
    }
  }
  /** @returns {AsyncGenerator<WatchEvent, void>} */
  async *#readFromAnyNode() {
    while (true) {
      let untried = this.#cluster.endpoints;
      while (untried.length > 0) {
        const endpoint = healthiest(untried);
        untried = untried.filter((other) => other !== endpoint);
        try {
          yield* this.#readFrom(endpoint);
        } catch (error) {
          this.signal.throwIfAborted();
          const problem = this.#cluster.explain(toProblem(error, endpoint.url));
          if (!this.#shouldRetry(problem)) throw problem;
          if (this.#consecutiveStale === 0) yield this.#record({ type: "stale", problem });
        }
      }
      await sleep(backoff(this.#rounds++, RECONNECT_BACKOFF), { signal: this.signal });
    }
  }
  /** @param {KvorumError} problem */
  #shouldRetry(problem) {
    if (problem.code === "unauthenticated" && !this.#hasRefreshedToken) {
      this.#cluster.token.invalidate(this.#authorization);
      this.#hasRefreshedToken = true;
      return true;
    }
    if (this.outlastsDenial && DENIAL_CODES.includes(problem.code)) {
      this.denial = problem;
      return true;
    }
    return problem instanceof UnavailableError || problem.code === "too_many_failed_logins";
  }
  /** @param {import('./endpoints.js').Endpoint} endpoint */
  async *#readFrom(endpoint) {
    const exchange = new Exchange(this.#cluster, endpoint, this.signal);
    const parser = new EventParser(this.#cluster.settings.maxAnswerBytes);
    this.#consecutiveStale = 0;
    const health = new WatchHealth(endpoint);
    try {
      await this.#supervise(exchange, health, this.#connect(exchange));
      while (this.#consecutiveStale < MAX_CONSECUTIVE_STALE) {
        const chunk = await this.#supervise(exchange, health, exchange.read());
        if (chunk === void 0) throw new ConnectionError("the node ended the stream");
        for (const parsed of parser.add(chunk)) {
          if (parsed.name === "synced") health.recordSync();
          if (parsed.name === "loading") {
            this.#consecutiveStale = 0;
            this.#restartTimeout?.();
          }
          const event = toWatchEvent(parsed);
          if (event && this.#isWanted(event)) yield this.#record(event);
        }
      }
    } finally {
      exchange.close();
    }
  }
  /** @param {Exchange} exchange */
  async #connect(exchange) {
    const { token } = this.#cluster;
    await token.prepare(this.signal);
    let { path } = this.#request;
    const headers = { ...this.#request.headers, ...token.headers() };
    if (this.#lastEventId) headers["Last-Event-ID"] = this.#lastEventId;
    else if (this.options.state) path += "&state=true";
    this.#authorization = headers.Authorization;
    await exchange.send(path, { method: "GET", headers });
    if (exchange.status === 200 && exchange.contentType.startsWith("text/event-stream")) return;
    const document = parseDocument(await exchange.text());
    throw document && isProblem(document) ? nodeError(document) : proxyError(exchange.status);
  }
  /**
   * Waits for the node, unless it turns unhealthy.
   * @template T
   * @param {Exchange} exchange
   * @param {WatchHealth} health
   * @param {Promise<T>} step
   */
  async #supervise(exchange, health, step) {
    const { probes } = this.#cluster;
    const deadline = now() + (exchange.status ? HEARTBEAT_TIMEOUT : this.#clientTimeout);
    while (true) {
      if (await wait(step, REVIEW_INTERVAL2, { signal: this.signal })) return step;
      probes.reviewSilence(exchange.endpoint, PROBE_INTERVAL2);
      probes.probeUnhealthy();
      if (health.shouldLeave({ isOpen: exchange.status !== 0 }))
        throw new ConnectionError("the node is unhealthy");
      if (now() > deadline)
        throw new ConnectionError(
          "no heartbeat. Check that the node is running, and that no proxy buffers the stream"
        );
    }
  }
  /** @param {WatchEvent} event */
  #isWanted({ key }) {
    return !this.options.exact || key === void 0 || key === this.#prefix;
  }
  /** @param {WatchEvent} event */
  #record(event) {
    const { type, id, problem } = event;
    this.#consecutiveStale = problem ? this.#consecutiveStale + 1 : 0;
    if (problem && (problem.status || !this.#lastProblem.status)) this.#lastProblem = problem;
    if (!problem) this.denial = void 0;
    if (type === "synced") {
      this.#rounds = 0;
      this.#hasRefreshedToken = false;
    }
    this.#lastEventId = id ?? this.#lastEventId;
    return event;
  }
};
function toRequest(prefix, { exact, values }) {
  const encoded = encodeURIComponent(prefix);
  const query = `watch=true&values=${values ?? true}`;
  const headers = { Accept: "*/*" };
  if (!exact || prefix === "." || prefix === "..")
    return { path: `/kv?prefix=${encoded}&${query}`, headers };
  return {
    path: `/kv/${encoded}?${query}`,
    headers: { ...headers, "X-Kvorum-Key-Checksum": crc32Hex(prefix) }
  };
}
function toProblem(error, url) {
  if (error instanceof KvorumError) return error;
  const reason = error instanceof ConnectionError ? error.message : "the response is malformed";
  return new UnavailableError(`The watch on ${url} failed: ${reason}`);
}

// src/mirror.js
var MIRROR_OPTIONS = ["onChange", "onStatus", "maxBytes", "optional", "timeout", "signal"];
var DEFAULT_MAX_BYTES = 256 * 1024 * 1024;
var ENTRY_OVERHEAD_BYTES = 600;
var BYTES_PER_JSON_CHARACTER = 8;
var SYNCED_INTERVAL = 3500;
var IDLE_TIME = 1e3;
var NO_ENTRIES = /* @__PURE__ */ new Map();
var LOADING = "The keys are being loaded";
var LAGGING = `The mirror is over ${HEARTBEAT_TIMEOUT / 1e3} seconds behind. Check for a slow listener`;
var Mirror = class _Mirror {
  #subscription;
  #options;
  #maxBytes;
  /** @type {Map<string, { entry: Entry, bytes: number }>} */
  #entries = /* @__PURE__ */ new Map();
  #bytes = 0;
  /**
   * During a resync, the keys that the node has not sent again.
   * @type {Set<string>}
   */
  #unconfirmed = /* @__PURE__ */ new Set();
  #status = stale(LOADING);
  /** When the node sent the last synced event, which may then have waited behind slow listeners. */
  #syncedAt = 0;
  /** When that event was applied, plus the time spent in listeners since. */
  #idleSince = -Infinity;
  /** Whether the first load is complete. Until then its keys are hidden. */
  #isLoaded = false;
  /** Whether the application has the mirror, so that its listeners are due. */
  #isOpen = false;
  /**
   * What has ended the mirror, unless it was closed or aborted.
   * @type {unknown}
   */
  #failure;
  /**
   * @param {Subscription} subscription
   * @param {MirrorOptions} options
   */
  constructor(subscription, options) {
    if (options.onChange) checkType("onChange", options.onChange, "function");
    if (options.onStatus) checkType("onStatus", options.onStatus, "function");
    this.#subscription = subscription;
    this.#options = options;
    this.#maxBytes = checkLimit("maxBytes", options.maxBytes ?? DEFAULT_MAX_BYTES);
  }
  /**
   * @param {Subscription} subscription
   * @param {MirrorOptions} options
   */
  static async open(subscription, options) {
    try {
      const mirror = new _Mirror(subscription, options);
      while (!mirror.#status.isCurrent) await mirror.#apply(await subscription.nextWithinTimeout());
      void mirror.#keepCurrent();
      return mirror;
    } catch (error) {
      subscription.stop(error);
      throw error;
    }
  }
  /**
   * Returns an empty mirror, which loads its keys as changes once the outage is over.
   * @param {Subscription} subscription
   * @param {MirrorOptions} options
   * @param {Error} outage
   */
  static openEmpty(subscription, options, outage) {
    const mirror = new _Mirror(subscription, options);
    mirror.#status = stale(outage.message);
    void mirror.#keepCurrent();
    return mirror;
  }
  get size() {
    return this.#readable().size;
  }
  /** @param {string} key */
  has(key) {
    return this.#readable().has(key);
  }
  /** @param {string} key */
  get(key) {
    return this.getEntry(key)?.value;
  }
  /**
   * @param {string} key
   * @returns {Entry<T> | undefined}
   */
  getEntry(key) {
    const entry = this.#readable().get(key)?.entry;
    if (!entry) return void 0;
    const siblings = entry.siblings.map((value) => ({ value: copy(value) }));
    return new Entry({ ...entry, siblings });
  }
  /** @returns {IterableIterator<string>} */
  keys() {
    return this.#readable().keys();
  }
  /** @returns {IterableIterator<T>} */
  *values() {
    for (const [, value] of this.entries()) yield value;
  }
  /** @returns {IterableIterator<[string, T]>} */
  *entries() {
    for (const [key, { entry }] of this.#readable()) yield [key, copy(entry.value)];
  }
  [Symbol.iterator]() {
    return this.entries();
  }
  isCurrent() {
    return this.status().isCurrent;
  }
  /** @returns {MirrorStatus} */
  status() {
    const { aborted, reason } = this.#subscription.signal;
    if (aborted)
      return { ...stale(reason?.message ?? "The mirror or its client was closed"), hasEnded: true };
    return this.#status.isCurrent ? this.#statusByLag() : this.#status;
  }
  /** Ends the watch. The keys remain readable. */
  close() {
    this.#subscription.stop();
  }
  async [Symbol.asyncDispose]() {
    this.close();
  }
  #readable() {
    const cause = this.#failure ?? this.#subscription.denial;
    if (cause) throw cause;
    return this.#isLoaded ? this.#entries : NO_ENTRIES;
  }
  #statusByLag() {
    if (now() - this.#syncedAt > HEARTBEAT_TIMEOUT) return stale(LAGGING);
    return { isCurrent: true, hasEnded: false, reason: "" };
  }
  async #keepCurrent() {
    this.#isOpen = true;
    this.#subscription.outlastsDenial = true;
    try {
      while (true) {
        const event = await this.#subscription.next();
        if (!event) return;
        await this.#apply(event);
      }
    } catch (error) {
      this.#subscription.stop(error);
      if (this.#options.signal?.aborted) return;
      this.#failure = error;
      console.warn("kvorum: a mirror has stopped updating.", error);
      await this.#notifyStatus();
    }
  }
  /** @param {import('./watch.js').WatchEvent} event */
  async #apply({ type, key, entry, problem }) {
    if (key !== void 0) {
      await this.#set(key, entry);
      return;
    }
    if (type === "resync") this.#unconfirmed = new Set(this.#entries.keys());
    if (type === "synced") await this.#finishSync();
    const wasCurrent = this.#status.isCurrent;
    this.#status = type === "synced" ? this.#statusByLag() : stale(problem?.message ?? LOADING);
    if (this.#status.isCurrent !== wasCurrent) await this.#notifyStatus();
  }
  async #finishSync() {
    for (const key of this.#unconfirmed) await this.#set(key, void 0);
    if (!this.#isLoaded) await this.#finishLoading();
    const idleTime = now() - this.#idleSince;
    const estimate = Math.min(now(), this.#syncedAt + idleTime + SYNCED_INTERVAL);
    this.#syncedAt = idleTime >= IDLE_TIME ? now() : estimate;
    this.#idleSince = now();
  }
  async #finishLoading() {
    this.#isLoaded = true;
    for (const key of this.#entries.keys()) {
      if (!this.#isOpen || this.#subscription.signal.aborted) return;
      await this.#notifyChange(key);
    }
  }
  /**
   * @param {string} key
   * @param {Entry | undefined} entry
   */
  async #set(key, entry) {
    this.#unconfirmed.delete(key);
    const previous = this.#entries.get(key);
    if (isSame(previous?.entry, entry)) return;
    const bytes = entry ? estimateBytes(entry) : 0;
    this.#bytes += bytes - (previous?.bytes ?? 0);
    if (this.#bytes > this.#maxBytes) {
      const message = `The mirror exceeds its limit of ${this.#maxBytes} bytes. Use a longer prefix, or increase maxBytes`;
      throw new RejectedError(message, { code: "too_large" });
    }
    if (entry) this.#entries.set(key, { entry, bytes });
    else this.#entries.delete(key);
    if (this.#isLoaded) await this.#notifyChange(key);
  }
  /** @param {string} key */
  #notifyChange(key) {
    return this.#notify(() => this.#options.onChange?.(key, this.getEntry(key)));
  }
  #notifyStatus() {
    return this.#notify(() => this.#options.onStatus?.(this.status()));
  }
  /** @param {() => unknown} listener */
  async #notify(listener) {
    if (!this.#isOpen) return;
    const startedAt = now();
    try {
      await listener();
    } catch (error) {
      console.error("kvorum: a mirror's listener failed; the mirror is still running.", error);
    }
    this.#idleSince += now() - startedAt;
  }
};
function stale(reason) {
  return { isCurrent: false, hasEnded: false, reason };
}
function isSame(before, after) {
  if (!before || !after) return before === after;
  return Boolean(after.etag) && after.etag === before.etag && content(after) === content(before);
}
function content({ siblings, expires, contentType }) {
  const values = siblings.map((value) => value instanceof Uint8Array ? toBase64(value) : value);
  return `${expires?.getTime()} ${contentType} ${stringify(values, anyNumber)}`;
}
function estimateBytes({ key, siblings }) {
  let bytes = ENTRY_OVERHEAD_BYTES + key.length;
  for (const value of siblings) {
    const isJson = typeof value !== "string" && !(value instanceof Uint8Array);
    bytes += isJson ? BYTES_PER_JSON_CHARACTER * jsonLength(value) : value.length;
  }
  return bytes;
}
function jsonLength(document) {
  try {
    return JSON.stringify(document).length;
  } catch {
    return stringify(document, anyNumber).length;
  }
}
var anyNumber = (_holder, _name, value) => value === Infinity || value === -Infinity ? "0" : void 0;
function copy(value) {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return value.slice();
  if (Array.isArray(value)) return value.map(copy);
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, copy(member)]));
}

// src/envelope.js
function encodeDone({ id, fingerprint }, result) {
  const head = JSON.stringify({ once: "done", id, fingerprint });
  if (result === void 0) return head;
  const { json, base64 } = encodeValue(result);
  return `${head.slice(0, -1)},${json ? `"result":${json}` : `"resultBase64":"${base64}"`}}`;
}
function decodeResult(entry, fingerprint) {
  if (!entry) return void 0;
  const key = JSON.stringify(entry.key);
  const [value, sibling] = entry.siblings;
  if (sibling !== void 0 || !["pending", "done"].includes(value?.once)) {
    const message = `The key ${key} has a value that once() did not write. Use another key`;
    throw new RejectedError(message, { code: "not_an_idempotency_key" });
  }
  if (fingerprint && value.fingerprint && value.fingerprint !== fingerprint) {
    throw new FingerprintMismatchError(
      `The key ${key} was used with another fingerprint. Use a new key for a new request`
    );
  }
  if (value.once === "pending") return void 0;
  if (typeof value.resultBase64 === "string") return fromBase64(value.resultBase64);
  if ("result" in value) return value.result;
  throw new ResultNotStoredError(
    `The function for ${key} has run, but its result was not stored. Delete the key to run it again`
  );
}

// src/runner.js
var DAY = 864e5;
var MAX_TTL_DAYS = 36500;
var STORE_BACKOFF = { initial: 10, max: 500 };
var MIN_STORE_TIMEOUT = 2e3;
var Runner = class {
  #dispatcher;
  #ttl;
  /** Whether a write of a done entry was attempted. The lease's ETag may then be outdated. */
  #hasAttempted = false;
  /** The JSON of the done entry. After a refusal, it has no result. */
  #done = "";
  /**
   * Why the result can never be stored.
   * @type {{ cause: unknown } | undefined}
   */
  #refusal;
  /** False once the key is lost, or the runner has ended. */
  #isRenewing = false;
  #renewals = new AbortController();
  #ended = new Deferred();
  /** Resolves when the runner sends no further write. */
  ended = this.#ended.promise;
  /**
   * @param {import('./dispatcher.js').Dispatcher} dispatcher
   * @param {string} key
   * @param {import('./once.js').OnceOptions} options with the fingerprint hashed
   */
  constructor(dispatcher, key, options) {
    this.#dispatcher = dispatcher;
    this.#ttl = checkDuration("ttl", options.ttl ?? DAY);
    if (this.#ttl > MAX_TTL_DAYS * DAY)
      throw new RangeError(`ttl must be at most ${MAX_TTL_DAYS} days, got ${this.#ttl} ms`);
    this.key = key;
    this.fingerprint = options.fingerprint;
    const fields = { once: "pending", fingerprint: this.fingerprint };
    const label = `idempotency key ${JSON.stringify(key)}`;
    this.lease = new Lease(dispatcher, { key, label, fields, mayLapse: true }, options);
  }
  /** Whether the lease has run out, and the renewals still try to keep the key or get it back. */
  isLapsed() {
    return this.#isRenewing && this.lease.remaining() <= 0;
  }
  /**
   * Returns the stored result. The lease must have been acquired.
   * @param {() => unknown} work
   * @param {import('./unstored.js').UnstoredResults} unstored
   */
  async run(work, unstored) {
    void this.#keepRenewing();
    let result;
    try {
      result = await work();
    } catch (error) {
      if (reportsLostLock(error)) {
        this.#dropResult(error);
        await Promise.allSettled([this.#finish(void 0, unstored)]);
      } else {
        this.#end();
        await this.lease.release();
      }
      throw error;
    }
    this.#encode(result ?? null);
    return this.#finish(result, unstored);
  }
  /**
   * Writes the done entry, and returns the stored result.
   * @param {unknown} result
   * @param {import('./unstored.js').UnstoredResults} unstored
   */
  async #finish(result, unstored) {
    const returnedAt = now();
    let goesOn = false;
    try {
      return await this.#store(returnedAt + this.lease.ttl);
    } catch (error) {
      const deadline = returnedAt + this.#ttl;
      goesOn = isTransient(error) && now() < deadline && unstored.hasRoom;
      if (goesOn) unstored.add(() => this.#storeInBackground(deadline));
      throw this.#notStored(result, goesOn, error);
    } finally {
      if (goesOn) this.#renewals.abort();
      else this.#end();
    }
  }
  async #keepRenewing() {
    this.#isRenewing = true;
    const signals = [this.#renewals.signal, this.#dispatcher.cluster.signal];
    const lossReason = await withAnySignal(signals, (signal) => this.lease.keepRenewing(signal));
    if (lossReason) this.#isRenewing = false;
  }
  #end() {
    this.#isRenewing = false;
    this.#renewals.abort();
    this.#ended.resolve();
  }
  /** @param {unknown} result */
  #encode(result) {
    try {
      this.#done = encodeDone({ id: this.lease.id, fingerprint: this.fingerprint }, result);
    } catch (error) {
      this.#dropResult(error);
    }
  }
  /**
   * An entry without a result keeps retries from running the function again.
   * @param {unknown} cause
   */
  #dropResult(cause) {
    this.#refusal = { cause };
    this.#done = encodeDone({ id: this.lease.id, fingerprint: this.fingerprint });
  }
  /**
   * @param {unknown} result
   * @param {boolean} goesOn
   * @param {unknown} lastError
   */
  #notStored(result, goesOn, lastError) {
    const { cause } = this.#refusal ?? { cause: lastError };
    const state = goesOn && !this.#refusal ? "has not been stored yet" : "could not be stored";
    const message = `The function for ${JSON.stringify(this.key)} has run, but its result ${state}. Take it from this error's "result". ${Object(cause).message}`;
    return Object.assign(new ResultNotStoredError(message, {}, { cause }), { result });
  }
  /**
   * Makes one attempt, and returns whether it was the last. If not, it also renews the lease.
   * @param {number} deadline
   */
  async #storeInBackground(deadline) {
    const isLast = now() >= deadline;
    try {
      await this.#tryToStore({ isLast, ref: false });
    } catch (error) {
      if (isTransient(error) && !isLast) {
        if (this.#isRenewing && await this.lease.renewIfDue()) this.#isRenewing = false;
        return false;
      }
      const key = JSON.stringify(this.key);
      console.warn(`kvorum: the result for ${key} was not stored. ${error.message}`);
    }
    this.#end();
    return true;
  }
  /** @param {number} deadline */
  async #store(deadline) {
    const { signal } = this.#dispatcher.cluster;
    for (let attempt = 0; ; attempt++) {
      const isLast = now() >= deadline;
      try {
        return await this.#tryToStore({ isLast, ref: true });
      } catch (error) {
        if (!isTransient(error) || isLast) throw error;
      }
      await sleep(backoff(attempt, STORE_BACKOFF), { signal });
    }
  }
  /**
   * An entry without a result throws as it will for retries, unless a result is stored after all.
   * @param {{ isLast: boolean, ref: boolean }} attempt
   */
  async #tryToStore({ isLast, ref }) {
    try {
      return await this.#replacePending(this.#done, { ref });
    } catch (error) {
      const lacksRoom = isLast && error?.code === "memory_full";
      const isRefused = lacksRoom || error instanceof RejectedError;
      if (!isRefused || this.#refusal) throw error;
      this.#dropResult(error);
      return this.#replacePending(this.#done, { ref });
    }
  }
  /**
   * @param {string} json
   * @param {{ ref: boolean }} attempt
   */
  async #replacePending(json, { ref }) {
    const timeout = Math.max(MIN_STORE_TIMEOUT, this.lease.duration / 4);
    const options = { timeout, ref, urgent: true };
    let ifMatch = this.lease.etag;
    if (this.#hasAttempted) {
      const found = await this.lease.read(options);
      const stored = decodeResult(found, this.fingerprint);
      if (stored !== void 0) return stored;
      ifMatch = found?.etag;
    }
    this.#hasAttempted = true;
    const condition = ifMatch ? { ifMatch } : { ifAbsent: true };
    const write = putEncoded(this.key, { json }, { ...condition, ttl: this.#ttl });
    const { entry } = await this.#dispatcher.execute(write, options);
    if (!entry) throw new UnavailableError("The pending entry has just expired");
    return decodeResult(entry, this.fingerprint);
  }
};

// src/unstored.js
var MAX_RESULTS = 1e3;
var MIN_PAUSE = 250;
var MAX_PAUSE = 2e3;
var UnstoredResults = class {
  #signal;
  /** @type {Set<StoreAttempt>} */
  #attempts = /* @__PURE__ */ new Set();
  #isRunning = false;
  /** @param {AbortSignal} signal aborts when the client has closed */
  constructor(signal) {
    this.#signal = signal;
  }
  get hasRoom() {
    return this.#attempts.size < MAX_RESULTS;
  }
  /** @param {StoreAttempt} attempt */
  add(attempt) {
    this.#attempts.add(attempt);
    if (!this.#isRunning) void this.#run();
  }
  async #run() {
    this.#isRunning = true;
    let pause = MIN_PAUSE;
    while (this.#attempts.size > 0) {
      await sleep(pause, { signal: this.#signal, ref: false }).catch(() => {
      });
      const startedAt = now();
      await Promise.all(
        Array.from(this.#attempts, async (attempt) => {
          if (await attempt()) this.#attempts.delete(attempt);
        })
      );
      pause = Math.max(MIN_PAUSE, Math.min(now() - startedAt, MAX_PAUSE));
    }
    this.#isRunning = false;
  }
};

// src/once.js
var ONCE_OPTIONS = [
  "ttl",
  "lease",
  "margin",
  "maxWait",
  "fingerprint",
  "holder",
  "signal"
];
var TAKEOVER_TIME = 1e4;
var POLL_DELAY_PER_KEY = 2;
var Once = class {
  #dispatcher;
  /**
   * Each key's next read, which its callers share. It leaves the map before it is sent, so that
   * nobody gets a value from before their call.
   * @type {Map<string, { due: Deferred, response: Promise<{ text?: string }> }>}
   */
  #polls = /* @__PURE__ */ new Map();
  /**
   * Each key's one attempt to acquire its lease. Many conditional writes would defeat each other.
   * @type {Map<string, Promise<boolean>>}
   */
  #acquisitions = /* @__PURE__ */ new Map();
  /**
   * Each key's latest runner, until it has stopped storing its result.
   * @type {Map<string, Runner>}
   */
  #runners = /* @__PURE__ */ new Map();
  /**
   * How many callers of each key are waiting.
   * @type {Map<string, number>}
   */
  #waiting = /* @__PURE__ */ new Map();
  #unstored;
  /** @param {import('./dispatcher.js').Dispatcher} dispatcher */
  constructor(dispatcher) {
    this.#dispatcher = dispatcher;
    this.#unstored = new UnstoredResults(dispatcher.cluster.signal);
  }
  /**
   * @param {string} key
   * @param {() => unknown} work
   * @param {OnceOptions} options
   */
  async call(key, work, options) {
    const dispatcher = this.#dispatcher;
    const fingerprint = options.fingerprint == null ? void 0 : await sha256Hex("A fingerprint", options.fingerprint);
    const runner = new Runner(dispatcher, key, { ...options, fingerprint });
    const maxWait = options.maxWait ?? runner.lease.ttl + TAKEOVER_TIME;
    const deadline = now() + checkDuration("maxWait", maxWait, { min: 0 });
    return dispatcher.track(async () => {
      const stored = await withAnySignal(
        [options.signal, dispatcher.closing],
        (signal) => this.#awaitResultOrLease(runner, { deadline, signal })
      );
      if (stored !== void 0) return stored;
      try {
        return await dispatcher.withGracePeriod(this.#run(runner, work), runner.lease.ttl);
      } finally {
        this.#polls.get(key)?.due.resolve();
      }
    });
  }
  /**
   * @param {Runner} runner
   * @param {() => unknown} work
   */
  #run(runner, work) {
    const { key } = runner;
    this.#runners.set(key, runner);
    void runner.ended.then(() => this.#runners.get(key) === runner && this.#runners.delete(key));
    return runner.run(work, this.#unstored);
  }
  /**
   * Returns the stored result, or undefined once the runner has the lease.
   * @param {Runner} runner
   * @param {Limits} limits
   */
  async #awaitResultOrLease(runner, limits) {
    const { key, lease } = runner;
    const isAlone = !this.#waiting.has(key) && !this.#runners.has(key);
    this.#waiting.set(key, (this.#waiting.get(key) ?? 0) + 1);
    try {
      if (isAlone && mayWriteFirst(lease.terms, limits.deadline - now())) {
        if (await this.#writeFirst(runner, limits)) return void 0;
      }
      return await this.#poll(runner, limits);
    } catch (error) {
      void this.#dispatcher.track(() => this.#withdraw(runner, error));
      throw error;
    } finally {
      const others = Number(this.#waiting.get(key)) - 1;
      if (others > 0) this.#waiting.set(key, others);
      else this.#waiting.delete(key);
    }
  }
  /**
   * Returns whether the runner got the lease. Otherwise a read tells why not.
   * @param {Runner} runner
   * @param {Limits} limits
   */
  async #writeFirst({ key, lease }, { deadline, signal }) {
    signal.throwIfAborted();
    const write = () => lease.acquire({ timeout: blindTimeout(deadline - now()) }).catch((error) => {
      if (isDeniedLogin(error) || wasShed(error)) throw error;
      return false;
    });
    try {
      return await this.#acquire(key, write, signal);
    } catch (error) {
      if (signal.aborted || !isTransient(error) || wasShed(error)) throw error;
      return false;
    }
  }
  /**
   * @param {Runner} runner
   * @param {Limits} limits
   */
  async #poll(runner, { deadline, signal }) {
    for (let polls = 0, delay = 0; ; polls++) {
      try {
        return await this.#attempt(runner, { delay, signal });
      } catch (error) {
        if (signal.aborted || !isTransient(error) || now() >= deadline) throw error;
        const limits = backoffAfter(error);
        const max = Math.max(limits.max, POLL_DELAY_PER_KEY * this.#polls.size);
        delay = Math.min(backoff(polls, { ...limits, max }), deadline - now());
      }
    }
  }
  /**
   * @param {Runner} runner
   * @param {{ delay: number, signal: AbortSignal }} limits
   */
  async #attempt(runner, { delay, signal }) {
    const { key, lease, fingerprint } = runner;
    let found = await this.#read(key, { delay, signal });
    if (found ? lease.owns(found) : !this.#runners.get(key)?.isLapsed()) {
      const ifMatch = found?.etag;
      if (await this.#acquire(key, () => lease.acquire({ ifMatch }), signal)) return void 0;
      found = await this.#read(key, { delay: 0, signal });
    }
    const stored = decodeResult(found, fingerprint);
    if (stored !== void 0) return stored;
    throw new InProgressError(
      `The function for ${JSON.stringify(key)} is being run by ${found?.value.holder ?? "another caller"}. Try again later, or increase maxWait`
    );
  }
  /**
   * Returns whether the write was made, and got the lease.
   * @param {string} key
   * @param {() => Promise<boolean>} write
   * @param {AbortSignal} signal
   */
  async #acquire(key, write, signal) {
    const rival = this.#acquisitions.get(key);
    const acquisition = rival ?? this.#dispatcher.admit(write).finally(() => this.#acquisitions.delete(key));
    this.#acquisitions.set(key, acquisition);
    await wait(acquisition, Infinity, { signal });
    return await acquisition && !rival;
  }
  /**
   * The last attempt may still succeed, and everybody would wait for a function that nobody runs.
   * @param {Runner} runner
   * @param {unknown} error
   */
  async #withdraw({ key, lease }, error) {
    await Promise.allSettled([this.#acquisitions.get(key)]);
    await lease.abandon(error);
  }
  /**
   * Reads the key after the delay, or sooner if another caller does.
   * @param {string} key
   * @param {{ delay: number, signal: AbortSignal }} limits
   */
  async #read(key, { delay, signal }) {
    signal.throwIfAborted();
    const { due, response } = this.#polls.get(key) ?? this.#planPoll(key);
    try {
      if (delay > 0) await wait(due.promise, delay, { signal });
    } finally {
      due.resolve();
    }
    await wait(response, Infinity, { signal });
    const { text } = await response;
    return text ? new Entry(parse(text)) : void 0;
  }
  /** @param {string} key */
  #planPoll(key) {
    const dispatcher = this.#dispatcher;
    const due = new Deferred();
    const response = due.promise.then(() => {
      this.#polls.delete(key);
      return dispatcher.admit(
        () => dispatcher.execute(Operation.get(key, { linearizable: true }), {})
      );
    });
    response.catch(() => {
    });
    const poll = { due, response };
    this.#polls.set(key, poll);
    return poll;
  }
};

// src/pacing.js
var MAX_KEYS = 1024;
var IDLE_GAP = 50;
var SHORT_GAP = 25;
var MAX_IDLE_CREDIT = 500;
var BUSY_TIME = 200;
var BUSY_WRITES = 4;
var MAX_PAUSE2 = 1e3;
var MAX_RETRY_DELAY2 = 200;
var Pacing = class {
  #winningTime = 0;
  /** Less the idle time, so it is negative while the key is mostly free. */
  #losingTime = 0;
  #writes = 0;
  #lastEndedAt = -Infinity;
  /** The end of the last attempt, or of the pause that it has caused. */
  #idleFrom = -Infinity;
  #pauseUntil = 0;
  /** @param {Span} attempt */
  recordWrite(attempt) {
    const duration = this.#record(attempt);
    this.#winningTime += duration;
    this.#writes++;
    const lost = Math.max(0, this.#losingTime);
    const isContended = lost > 0 || this.#writes >= BUSY_WRITES;
    if (!isContended || this.#winningTime + lost < BUSY_TIME) return;
    const pause = (this.#winningTime / 4 + 4 * lost) * (0.5 + Math.random());
    this.#pauseUntil = attempt.endedAt + Math.min(MAX_PAUSE2, pause);
    this.#winningTime = 0;
    this.#losingTime -= lost;
    this.#writes = 0;
  }
  /**
   * Returns the delay before the retry.
   * @param {Span} attempt
   */
  recordConflict(attempt) {
    const duration = this.#record(attempt);
    this.#losingTime += duration;
    this.#idleFrom += MAX_RETRY_DELAY2;
    return Math.max(1, Math.random() * Math.min(duration, MAX_RETRY_DELAY2));
  }
  /**
   * Returns how long the next attempt has to wait. The pause is too short to fail an update.
   * @param {{ time: number, remaining: number }} update
   */
  takePause({ time, remaining }) {
    const pause = Math.min(this.#pauseUntil - time, remaining / 4);
    this.#pauseUntil = 0;
    if (pause > 0) this.#idleFrom = time + pause;
    return Math.max(0, pause);
  }
  /** @param {Span} attempt */
  #record({ startedAt, endedAt }) {
    if (startedAt - this.#lastEndedAt >= IDLE_GAP) {
      this.#winningTime = 0;
      this.#writes = 0;
    }
    const idleTime = Math.max(0, startedAt - this.#idleFrom - SHORT_GAP);
    this.#losingTime = Math.max(-MAX_IDLE_CREDIT, this.#losingTime - idleTime);
    this.#idleFrom = endedAt;
    this.#lastEndedAt = endedAt;
    return endedAt - startedAt;
  }
};
var PacingCache = class {
  /** @type {Map<string, Pacing>} */
  #byKey = /* @__PURE__ */ new Map();
  /** @param {string} key */
  get(key) {
    const pacing = this.#byKey.get(key) ?? new Pacing();
    this.#byKey.delete(key);
    this.#byKey.set(key, pacing);
    if (this.#byKey.size > MAX_KEYS) {
      const [leastRecent] = this.#byKey.keys();
      this.#byKey.delete(leastRecent);
    }
    return pacing;
  }
};

// src/symbols.js
var ADD_ENTRY = /* @__PURE__ */ Symbol.for("kvorum.addEntry");

// src/transport.js
function isNode() {
  const { node, bun, deno, electron } = globalThis.process?.versions ?? {};
  return Boolean(node) && !bun && !deno && !electron;
}
function fetchTransport(customFetch) {
  return {
    mayResend: !isNode(),
    send(url, request) {
      const controller = new AbortController();
      const response = (customFetch ?? fetch)(url, {
        ...request,
        signal: controller.signal,
        redirect: "manual",
        // With a cache, a browser would hold a probe back until an earlier one has its response.
        cache: "no-store"
      });
      return {
        response: Promise.resolve(response).then(toHttpResponse),
        abort: () => controller.abort()
      };
    }
  };
}
function toHttpResponse({ status, headers, body }) {
  const reader = body?.getReader();
  const decoder = new TextDecoder();
  return {
    status,
    header: (name) => headers.get(name) ?? void 0,
    read: async () => (await reader?.read())?.value,
    decode: (chunk) => decoder.decode(chunk, { stream: true })
  };
}

// src/numbers.js
var DISTINCTIVE_DIGITS = 15;
var VALUE = '"value":';
function significantDigits(literal) {
  return literal.replace(/e.*|\D/gi, "").match(/[1-9](?:\d*[1-9])?/)?.[0] ?? "";
}
function isCanonical(literal) {
  const number = Number(literal);
  return Math.abs(number) <= Number.MAX_SAFE_INTEGER && String(number) === literal;
}
function stringifyIfExact(value, response) {
  try {
    const json = stringify(value);
    const start = response.indexOf(VALUE) + VALUE.length;
    return response.slice(start, start + json.length + 1) === `${json},` ? json : void 0;
  } catch {
    return void 0;
  }
}
var Literal = class {
  /**
   * How the number was recognized in the new document. A path is only a guess within an array,
   * whose elements may have moved.
   * @type {'identity' | 'path' | undefined}
   */
  foundBy;
  isInArray = false;
  /** @param {string} text */
  constructor(text) {
    this.text = text;
    this.value = Number(text);
    this.digits = significantDigits(text);
    this.isRounded = this.digits !== significantDigits(String(this.value));
  }
};
var StoredNumbers = class {
  /** The stored document, with a Literal in place of each number that is followed. */
  #root;
  /**
   * For each object that the application was given, its counterpart below the root.
   * @type {Map<object, any>}
   */
  #byIdentity = /* @__PURE__ */ new Map();
  /**
   * For each object of the new document, its likely counterpart.
   * @type {Map<object, any>}
   */
  #counterparts = /* @__PURE__ */ new Map();
  /** @type {Map<number, Literal[]>} */
  #byValue = /* @__PURE__ */ new Map();
  /**
   * The literals of the numbers that can be recognized wherever they move.
   * @type {Map<number, string>}
   */
  #distinctive = /* @__PURE__ */ new Map();
  /** @type {Set<number>} */
  #unrecognized = /* @__PURE__ */ new Set();
  /**
   * @param {string} response the node's response to the read
   * @param {unknown} value the parsed value, before the application changes it
   */
  constructor(response, value) {
    const stored = parseLiterals(response, {
      select: (text) => !isCanonical(text),
      revive: (text) => isBigInteger(text) ? BigInt(text) : this.#follow(new Literal(text))
    }).value;
    this.#root = this.#index(value, stored, false);
    for (const [number, literals] of this.#byValue) {
      const isLong = significantDigits(String(number)).length >= DISTINCTIVE_DIGITS;
      if (isLong && literals.length > 0 && areEqual(literals))
        this.#distinctive.set(number, literals[0].text);
    }
  }
  /** Returns the stored document in the layout of stringify(). */
  original() {
    return stringify(
      this.#root,
      (_holder, _name, value) => value instanceof Literal ? value.text : void 0
    );
  }
  /**
   * Returns the new document as JSON. Throws rather than guess at digits.
   * @param {unknown} document
   */
  stringify(document) {
    const json = stringify(document, (holder, name, value) => this.#visit(holder, name, value));
    for (const [number, literals] of this.#byValue) {
      if (this.#mayLoseDigits(number, literals)) {
        throw new RangeError(
          `The update was not applied, because it may have moved a number that reads as ${number} but is stored with more digits. Leave that number in its object, or store it as a string`
        );
      }
    }
    return json;
  }
  /** @param {Literal} literal */
  #follow(literal) {
    this.#byValue.set(literal.value, []);
    return literal;
  }
  /**
   * Returns the stored part, with a Literal for each number that is followed.
   * @param {unknown} value
   * @param {any} stored
   * @param {boolean} isInArray
   * @returns {unknown}
   */
  #index(value, stored, isInArray) {
    if (typeof stored === "number" && this.#byValue.has(stored))
      return this.#index(value, new Literal(String(stored)), isInArray);
    if (stored instanceof Literal) {
      stored.isInArray = isInArray;
      this.#byValue.get(stored.value)?.push(stored);
    } else if (isContainer(value)) {
      this.#byIdentity.set(value, stored);
      for (const name of Object.keys(value)) {
        stored[name] = this.#index(value[name], stored[name], isInArray || Array.isArray(value));
      }
    }
    return stored;
  }
  /**
   * @param {object} holder
   * @param {string} name
   * @param {unknown} value
   */
  #visit(holder, name, value) {
    const isRoot = !this.#counterparts.has(holder);
    const stored = isRoot ? this.#root : this.#counterparts.get(holder)?.[name];
    if (isContainer(value)) this.#counterparts.set(value, this.#byIdentity.get(value) ?? stored);
    if (typeof value !== "number" || !this.#byValue.has(value)) return void 0;
    if (stored instanceof Literal && Object.is(stored.value, value)) {
      stored.foundBy = this.#byIdentity.has(holder) && !Array.isArray(holder) ? "identity" : "path";
      return stored.text;
    }
    if (!this.#distinctive.has(value)) this.#unrecognized.add(value);
    return this.#distinctive.get(value);
  }
  /**
   * @param {number} number
   * @param {Literal[]} literals all that read as this number
   */
  #mayLoseDigits(number, literals) {
    const missing = literals.filter((literal) => !literal.foundBy);
    if (this.#unrecognized.has(number) && missing.some((literal) => literal.isRounded)) return true;
    const movable = literals.filter(
      (literal) => literal.isInArray && literal.foundBy !== "identity"
    );
    const wasGuessed = movable.some((literal) => literal.foundBy === "path");
    const mayHaveShifted = this.#unrecognized.has(number) || movable.some((literal) => !literal.foundBy);
    return wasGuessed && mayHaveShifted && !areEqual(movable);
  }
};
function areEqual(literals) {
  return literals.every((literal) => literal.digits === literals[0].digits);
}

// src/update.js
var DELETE = /* @__PURE__ */ Symbol.for("kvorum.DELETE");
var INITIAL_TURN_LIMIT = 200;
var OUTAGE_BACKOFF = { initial: 4, max: 200 };
var Update = class {
  #dispatcher;
  #request;
  #deadline;
  #turn;
  #turnLimit = INITIAL_TURN_LIMIT;
  #outages = 0;
  #refused = new Deferred();
  #extendsDeadlines = true;
  /**
   * @param {import('./dispatcher.js').Dispatcher} dispatcher
   * @param {UpdateRequest} request
   */
  constructor(dispatcher, request) {
    this.#dispatcher = dispatcher;
    this.#request = request;
    const { settings, transport } = dispatcher.cluster;
    this.#deadline = new Deadline(request.timeout ?? settings.timeout, transport);
    this.#turn = request.mutex.join(request.key);
    this.#deadline.setQueue(this.#turn.progress);
    request.ticket.attach({ refuse: () => this.#refused.resolve() });
  }
  /**
   * Returns the new value.
   * @returns {Promise<any>}
   */
  async run() {
    try {
      while (true) {
        await this.#awaitTurn();
        const startedAt = now();
        try {
          return await this.#attempt(startedAt);
        } catch (error) {
          this.#stopExtendingDeadlines();
          await sleep(this.#retryDelay(error, startedAt), { signal: this.#request.signal });
        }
      }
    } finally {
      this.#turn.leave();
    }
  }
  /** The requests of a retry restart no default timeout, or retries could go on for ever. */
  #stopExtendingDeadlines() {
    this.#extendsDeadlines = false;
    this.#deadline.setQueue(void 0);
  }
  async #awaitTurn() {
    const { key, mutex, pacing, signal, ticket } = this.#request;
    const wasOvertaken = this.#turn.hasLeft();
    if (wasOvertaken) {
      this.#turn = mutex.join(key);
      this.#turnLimit *= 2;
      this.#deadline.setQueue(this.#turn.progress);
    }
    const readyOrRefused = Promise.race([this.#turn.ready, this.#refused.promise]);
    const isReady = await this.#deadline.wait(readyOrRefused, { signal });
    if (wasOvertaken) this.#stopExtendingDeadlines();
    if (ticket.refusal) throw ticket.refusal;
    if (!isReady)
      throw new UnavailableError(
        "The update was not applied: it timed out behind this client's other updates of the key"
      );
    const pause = pacing.takePause({ time: now(), remaining: this.#deadline.remaining() });
    if (pause > 0) await sleep(pause, { signal });
  }
  /**
   * Throws unless the error is worth a retry, and there is time for one.
   * @param {unknown} error
   * @param {number} startedAt
   */
  #retryDelay(error, startedAt) {
    if (error instanceof ConditionFailedError) {
      const delay2 = this.#request.pacing.recordConflict({ startedAt, endedAt: now() });
      if (delay2 < this.#deadline.remaining()) return delay2;
      const message = `The update was not applied: other writers kept changing the key for ${this.#deadline.timeout} ms. Increase the timeout, or use a lock`;
      throw new ConditionFailedError(message, error.problem, { cause: error });
    }
    const delay = backoff(this.#outages++, OUTAGE_BACKOFF);
    if (error instanceof UnavailableError && delay < this.#deadline.remaining()) return delay;
    throw error;
  }
  /** @param {number} startedAt */
  async #attempt(startedAt) {
    const { key, pacing } = this.#request;
    const { entry, text = "" } = await this.#execute(Operation.get(key, { linearizable: true }));
    const stored = entry && new StoredValue(entry, text);
    const value = await this.#change(entry?.value);
    const write = stored ? this.#overwrite(stored, value) : this.#create(value);
    if (write) {
      await this.#execute(write);
      pacing.recordWrite({ startedAt, endedAt: now() });
    }
    this.#turn.progress.recordServed();
    return value === DELETE ? void 0 : value;
  }
  /** @param {unknown} value */
  async #change(value) {
    const { change, signal } = this.#request;
    const changed = Promise.resolve(change(value));
    const turnLimit = Math.min(this.#turnLimit, this.#deadline.remaining());
    if (await wait(changed, turnLimit, { signal })) return changed;
    this.#turn.leave();
    this.#stopExtendingDeadlines();
    if (await this.#deadline.wait(changed, { signal })) return changed;
    throw new UnavailableError(
      `The update was not applied: its function did not finish within the timeout of ${this.#deadline.timeout} ms`
    );
  }
  /** @param {unknown} value */
  #create(value) {
    const { key, expiry } = this.#request;
    if (value === void 0 || value === DELETE) return void 0;
    return Operation.put(key, value, { ...expiry, ifAbsent: true });
  }
  /**
   * @param {StoredValue} stored
   * @param {unknown} value
   */
  #overwrite(stored, value) {
    const { key, expiry } = this.#request;
    if (value === void 0)
      throw new TypeError(
        "The function of update() returned nothing. Return the new value, or DELETE"
      );
    if (value === DELETE) return Operation.delete(key, { ifMatch: stored.etag, w: expiry.w });
    const keepTtl = expiry.ttl == null && expiry.expires == null;
    const encoded = stored.encodeSuccessor(value);
    if (keepTtl && stored.equals(encoded)) return void 0;
    const options = { ...expiry, keepTtl, ifMatch: stored.etag };
    if (stored.kind !== "json" && stored.kind === kindOf2(value))
      options.contentType = stored.contentType;
    return putEncoded(key, encoded, options);
  }
  /**
   * Each request gets the whole timeout. With only the last milliseconds, a write would have an
   * unknown outcome.
   * @param {Operation} operation
   */
  #execute(operation) {
    const { timeout, signal, ticket } = this.#request;
    const waiters = this.#extendsDeadlines ? this.#turn.progress : void 0;
    return this.#dispatcher.execute(operation, { timeout, signal, ticket, waiters });
  }
};
var StoredValue = class {
  #numbers;
  /** @type {import('./entry.js').EncodedValue} */
  #encoded;
  /**
   * @param {Entry} entry
   * @param {string} response
   */
  constructor({ value, etag, contentType }, response) {
    this.etag = etag;
    this.contentType = contentType;
    this.kind = kindOf2(value);
    if (this.kind === "json") {
      const json = stringifyIfExact(value, response);
      this.#numbers = json ? void 0 : new StoredNumbers(response, value);
      this.#encoded = { json: json ?? this.#numbers?.original() };
    } else {
      this.#encoded = encodeValue(value);
    }
  }
  /** @param {unknown} value */
  encodeSuccessor(value) {
    if (this.#numbers && kindOf2(value) === "json") return { json: this.#numbers.stringify(value) };
    return encodeValue(value);
  }
  /** @param {import('./entry.js').EncodedValue} other */
  equals({ json, base64 }) {
    return json === this.#encoded.json && base64 === this.#encoded.base64;
  }
};
function kindOf2(value) {
  if (typeof value === "string") return "text";
  return asBytes(value) ? "bytes" : "json";
}

// src/client.js
var PAGE_SIZE = 1e3;
var Kvorum = class {
  #cluster;
  #dispatcher;
  #locks;
  #once;
  #updateMutex = new KeyedMutex();
  #updatePacing = new PacingCache();
  #hasWarnedOfPattern = false;
  /**
   * @param {string | string[]} [endpoints] the nodes, such as 'kv1:8080,kv2:8080'
   * @param {import('./settings.js').Settings} [settings]
   * @param {import('./transport.js').Transport} [transport] only for the entry point in Node
   */
  constructor(endpoints = "localhost:8080", settings = {}, transport = void 0) {
    const urls = parseEndpoints(endpoints, "http");
    const resolved = resolveSettings(settings);
    this.#cluster = new Cluster(urls, resolved, transport ?? fetchTransport(resolved.fetch));
    this.#dispatcher = new Dispatcher(this.#cluster);
    this.#locks = new Locks(this.#dispatcher);
    this.#once = new Once(this.#dispatcher);
  }
  /**
   * Returns the key's value, or undefined if it has none.
   * @template [T=any]
   * @param {string} key
   * @param {ReadOptions & CallOptions} [options]
   * @returns {Promise<MaybeValue<T>>}
   */
  async get(key, options) {
    const entry = await this.getEntry(key, options);
    return entry?.value;
  }
  /**
   * Returns the key's value with its ETag and expiry, or undefined.
   * @template [T=any]
   * @param {string} key
   * @param {ReadOptions & CallOptions} [options]
   * @returns {Promise<Entry<T> | undefined>}
   */
  async getEntry(key, options = {}) {
    const [read, call] = splitOptions(options, READ_OPTIONS);
    return this.#execute(Operation.get(key, read), call);
  }
  /**
   * Writes a value. Throws ConditionFailedError if a condition among the options is not met.
   * @param {string} key
   * @param {unknown} value
   * @param {WriteOptions & CallOptions} [options]
   */
  async put(key, value, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    return (
      /** @type {Entry} */
      await this.#execute(Operation.put(key, value, write), call)
    );
  }
  /**
   * Writes only if the key has no value, and returns whether it did.
   * @param {string} key
   * @param {unknown} value
   * @param {ExpiryOptions & CallOptions} [options]
   */
  async putIfAbsent(key, value, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    return wasApplied(this.#execute(Operation.put(key, value, { ...write, ifAbsent: true }), call));
  }
  /**
   * Writes only if the value still has this ETag, and returns whether it did.
   * @param {string} key
   * @param {string | undefined} etag
   * @param {unknown} value
   * @param {ExpiryOptions & CallOptions} [options]
   */
  async replace(key, etag, value, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    return wasApplied(this.#execute(Operation.put(key, value, { ...write, ifMatch: etag }), call));
  }
  /**
   * Deletes only if the value still has this ETag, and returns whether it did.
   * @param {string} key
   * @param {string | undefined} etag
   * @param {CallOptions} [options]
   */
  async remove(key, etag, options) {
    const [write, call] = splitOptions(options ?? {}, WRITE_OPTIONS);
    return wasApplied(this.#execute(Operation.delete(key, { ...write, ifMatch: etag }), call));
  }
  /**
   * Deletes a key. Deleting a missing key succeeds.
   * @param {string} key
   * @param {WriteOptions & CallOptions} [options]
   */
  async delete(key, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    await this.#execute(Operation.delete(key, write), call);
  }
  /**
   * Sets the expiry to `ttl` or `expires`, or removes it if there is neither. Returns false if the
   * key has no value.
   * @param {string} key
   * @param {WriteOptions & CallOptions} [options]
   */
  async expire(key, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    const entry = await this.#execute(Operation.expire(key, write), call);
    return entry !== void 0;
  }
  /**
   * Adds atomically, and returns the sum: a number, or a bigint beyond the safe integers. Throws
   * ConditionFailedError beyond `min` or `max`, or if `ifPresent` is set and the key is missing.
   * @template {number | bigint} [T=any]
   * @param {string} key
   * @param {number | bigint} [amount]
   * @param {AddOptions & CallOptions} [options]
   * @returns {Promise<T>}
   */
  async add(key, amount = 1, options = {}) {
    return (await this[ADD_ENTRY](key, amount, options)).value;
  }
  /**
   * @param {string} key
   * @param {number | bigint} amount
   * @param {AddOptions & CallOptions} options
   */
  async [ADD_ENTRY](key, amount, options) {
    const [write, call] = splitOptions(options, ADD_OPTIONS);
    return (
      /** @type {Entry} */
      await this.#execute(Operation.add(key, amount, write), call)
    );
  }
  /**
   * Takes `cost` tokens from a bucket that gains `rate` in each period, up to `burst`. A refusal
   * throws nothing, so check `allowed`.
   * @param {string} key
   * @param {RateLimitOptions & CallOptions} options
   */
  async rateLimit(key, options) {
    const [limit, call] = splitOptions(options, RATE_LIMIT_OPTIONS);
    const { decision } = await this.#admit(Operation.rateLimit(key, limit), call);
    return (
      /** @type {RateLimitDecision} */
      decision
    );
  }
  /**
   * Deletes a key and returns its value, which only one caller gets. The others get undefined.
   * @template [T=any]
   * @param {string} key
   * @param {WriteOptions & CallOptions} [options]
   * @returns {Promise<MaybeValue<T>>}
   */
  async take(key, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    const entry = await this.#execute(Operation.take(key, write), call);
    return entry?.value;
  }
  /**
   * Changes a value atomically, and returns the new one. The value keeps its expiry unless the
   * options set one.
   * @template [T=any]
   * @param {string} key
   * @param {(value: MaybeValue<T>) => Replacement<T> | Promise<Replacement<T>>} change returns the
   *   new value or DELETE, and can run several times
   * @param {ExpiryOptions & CallOptions} [options]
   * @returns {Promise<MaybeValue<T>>}
   */
  async update(key, change, options = {}) {
    checkType("The second argument of update()", change, "function");
    const [expiry, call] = splitOptions(options, EXPIRY_OPTIONS);
    return withAnySignal([call.signal, this.#cluster.signal], (signal) => {
      const pacing = this.#updatePacing.get(key);
      const request = { ...call, key, change, expiry, signal, pacing, mutex: this.#updateMutex };
      return this.#dispatcher.admit(
        (ticket) => new Update(this.#dispatcher, { ...request, ticket }).run(),
        [key]
      );
    });
  }
  /**
   * Runs any number of operations, and returns their outcomes in order, also after an abort. A
   * batch is not a transaction, and the timeout is for each of its parts.
   * @param {Iterable<Operation>} operations
   * @param {CallOptions} [options]
   */
  async batch(operations, options = {}) {
    const call = checkOptions(options, CALL_OPTIONS);
    const list = [...operations];
    if (!list.every((operation) => operation instanceof Operation))
      throw new TypeError("A batch takes operations such as Operation.get(key)");
    const keys = [...new Set(list.map(({ key }) => key))];
    return this.#dispatcher.admit(
      (ticket) => runBatch(this.#dispatcher, list, { ...call, ticket }),
      keys
    );
  }
  /**
   * Yields the entries with this prefix in UTF-8 byte order. The timeout is for each page.
   * @template [T=any]
   * @param {string} [prefix]
   * @param {ListOptions} [options]
   * @returns {AsyncIterableIterator<Entry<T>>}
   */
  async *entries(prefix = "", options = {}) {
    for await (const page of this.#pages({ prefix, values: true }, options)) {
      for (const document of page) yield new Entry(document);
    }
  }
  /**
   * Like entries(), without the values.
   * @param {string} [prefix]
   * @param {ListOptions} [options]
   * @returns {AsyncIterableIterator<string>}
   */
  async *keys(prefix = "", options = {}) {
    for await (const page of this.#pages({ prefix, values: false }, options)) {
      for (const { key } of page) yield key;
    }
  }
  /**
   * Watches the keys with this prefix. Iterate over the result at once, or await it to know that
   * the watch has begun.
   * @template [T=any]
   * @param {string} [prefix]
   * @param {WatchOptions} [options]
   * @returns {PendingWatch<T>}
   */
  watch(prefix = "", options = {}) {
    return openWatch(() => this.#subscribe(prefix, checkOptions(options, WATCH_OPTIONS)));
  }
  /**
   * Returns a local copy of the keys with this prefix, once the copy is complete.
   * @template [T=any]
   * @param {string} [prefix]
   * @param {MirrorOptions<T>} [options]
   * @returns {Promise<Mirror<T>>}
   */
  async mirror(prefix = "", options = {}) {
    const { timeout, signal, optional } = checkOptions(options, MIRROR_OPTIONS);
    const isOptional = checkFlag("optional", optional);
    const subscribe = () => this.#subscribe(prefix, { state: true, timeout, signal });
    try {
      const mirror = await Mirror.open(subscribe(), options);
      if (mirror.size === 0) this.#warnIfPattern(prefix);
      return mirror;
    } catch (error) {
      if (!isOptional || !isTransient(error) || signal?.aborted) throw error;
      return Mirror.openEmpty(subscribe(), options, error);
    }
  }
  /**
   * Acquires the lock in the key lock:NAME. Throws LockHeldError if it is still held after
   * `maxWait`.
   * @param {string} name
   * @param {LockOptions} [options]
   */
  async lock(name, options = {}) {
    return this.#locks.acquire(name, checkOptions(options, LOCK_OPTIONS));
  }
  /**
   * Like lock(), but returns undefined if the lock is held, and by default does not wait.
   * @param {string} name
   * @param {LockOptions} [options]
   */
  async tryLock(name, options = {}) {
    const checked = checkOptions(options, LOCK_OPTIONS);
    try {
      const maxWait = checked.maxWait ?? 0;
      return await this.#locks.acquire(name, { ...checked, maxWait }, { readFirst: true });
    } catch (error) {
      if (error instanceof LockHeldError) return void 0;
      throw error;
    }
  }
  /**
   * Becomes the holder of a lock that detach() has left, with a higher fencing token. Returns
   * undefined if the secret is wrong, was used or has expired.
   * @param {string} name
   * @param {string} secret
   * @param {LockOptions} [options] `maxWait` limits only the wait through an outage
   */
  async attachLock(name, secret, options = {}) {
    return this.#locks.attach(name, secret, checkOptions(options, LOCK_OPTIONS));
  }
  /**
   * Runs the work under a lock, and releases the lock afterwards. Throws the work's error, or else
   * LockLostError if the lock was lost meanwhile.
   * @template T
   * @param {string} name
   * @param {(lock: FencedLock) => T | Promise<T>} work
   * @param {LockOptions} [options]
   */
  async withLock(name, work, options) {
    checkType("The second argument of withLock()", work, "function");
    if (typeName(work).endsWith("GeneratorFunction")) {
      throw new TypeError("A generator would run after the release. Use lock() inside it instead");
    }
    const lock = await this.lock(name, options);
    let result;
    try {
      lock.signal.throwIfAborted();
      result = await work(lock);
    } catch (error) {
      await Promise.allSettled([lock.close()]);
      throw error;
    }
    await lock.close();
    return result;
  }
  /**
   * Runs the work once per key, and gives every caller its result as get() would return it, with
   * null for undefined. If the work throws or its process dies, the next caller runs its own.
   * But after a LockLostError, also as a cause, later callers get ResultNotStoredError.
   *
   * Despite its type, the result has been through JSON, even for the first caller: a Date becomes a
   * string, a Buffer a Uint8Array, and an instance of a class a plain object.
   * @template T
   * @param {string} key
   * @param {() => T | PromiseLike<T>} work
   * @param {OnceOptions} [options]
   * @returns {Promise<T>}
   */
  async once(key, work, options = {}) {
    checkType("A key", key, "string");
    checkType("The second argument of once()", work, "function");
    return this.#once.call(key, work, checkOptions(options, ONCE_OPTIONS));
  }
  /**
   * Waits up to the timeout for running calls, ends all watches and mirrors, and closes the
   * connections. Open locks are left to expire, because their work may still be running. A
   * running once() gets its lease and margin on top of the timeout.
   */
  close() {
    return this.#dispatcher.close();
  }
  [Symbol.asyncDispose]() {
    return this.close();
  }
  /**
   * @param {Operation} operation
   * @param {CallOptions} options
   */
  async #execute(operation, options) {
    return (await this.#admit(operation, options)).entry;
  }
  /**
   * @param {Operation} operation
   * @param {CallOptions} options
   */
  #admit(operation, { timeout, signal }) {
    const dispatcher = this.#dispatcher;
    return dispatcher.admit(
      (ticket) => dispatcher.execute(operation, { timeout, signal, ticket }),
      [operation.key]
    );
  }
  /**
   * @param {string} prefix
   * @param {WatchOptions} options
   */
  #subscribe(prefix, options) {
    this.#dispatcher.closing.throwIfAborted();
    return new Subscription(this.#cluster, prefix, options);
  }
  /**
   * @param {{ prefix: string, values: boolean }} query
   * @param {ListOptions} options
   */
  async *#pages(query, options) {
    const [range, call] = splitOptions(options, ["after", "readableOnly"]);
    const readableOnly = checkFlag("readableOnly", range.readableOnly);
    const prefix = toText("A prefix", query.prefix);
    let after = range.after && toText("after", range.after);
    const firstPage = `/kv?prefix=${encodeURIComponent(prefix)}&limit=${PAGE_SIZE}&values=${query.values}`;
    do {
      const path = after ? `${firstPage}&after=${encodeURIComponent(after)}` : firstPage;
      const page = await this.#dispatcher.admit(() => this.#dispatcher.getPage(path, call));
      if (page.isPartial && !readableOnly) throw partialListError(prefix);
      if (!after && page.keys.length === 0) this.#warnIfPattern(prefix);
      yield page.keys;
      after = page.next;
    } while (after);
  }
  /**
   * Keys may contain a star, so a prefix that looks like a pattern of Redis is not an error.
   * @param {string} prefix
   */
  #warnIfPattern(prefix) {
    if (!prefix.includes("*") || this.#hasWarnedOfPattern) return;
    this.#hasWarnedOfPattern = true;
    console.warn(
      `kvorum: no key starts with ${JSON.stringify(prefix)}. A prefix is not a pattern, so leave out the *`
    );
  }
};
function splitOptions(options, known) {
  const { timeout, signal, ...own } = checkOptions(options, [...known, ...CALL_OPTIONS]);
  return [own, { timeout, signal }];
}

// src/node/credentials.js
var import_node_crypto = require("node:crypto");
var import_node_fs = require("node:fs");
var import_promises = require("node:fs/promises");
var import_node_path = require("node:path");
var import_node_tls = require("node:tls");
function fileTokenSupplier(file) {
  const path = (0, import_node_path.resolve)(file);
  const advice = `. Check the file ${path}, and save it as UTF-8`;
  checkToken((0, import_node_fs.readFileSync)(path, "utf8"), advice);
  return async () => checkToken(await (0, import_promises.readFile)(path, "utf8"), advice);
}
function loadSecureContext({ authorities, certificate }) {
  if (authorities === void 0 && certificate === void 0) return void 0;
  const [chain, key] = typeof certificate === "string" ? [certificate, certificate] : certificate ?? [];
  if ([authorities, chain, key].some((path) => path?.includes("-----"))) {
    throw new TypeError("TLS settings name PEM files, not their text");
  }
  try {
    const ca = readOptional(authorities);
    if (ca) new import_node_crypto.X509Certificate(ca);
    return (0, import_node_tls.createSecureContext)({ ca, cert: readOptional(chain), key: readOptional(key) });
  } catch (cause) {
    const message = "authorities and certificate must name PEM files, with an unencrypted key";
    throw new TypeError(`${message}: ${cause}`, { cause });
  }
}
function readOptional(path) {
  return path === void 0 ? void 0 : (0, import_node_fs.readFileSync)(path);
}

// src/node/transport.js
var import_node_http = __toESM(require("node:http"), 1);
var import_node_https = __toESM(require("node:https"), 1);
var import_node_string_decoder = require("node:string_decoder");
var import_node_url = require("node:url");

// src/node/resolver.js
var import_node_dns = __toESM(require("node:dns"), 1);
var import_node_net = __toESM(require("node:net"), 1);
var import_node_process = __toESM(require("node:process"), 1);
var SLOW_LOOKUP = 50;
var SLOW_MEMORY = 3e4;
var MAX_HOSTS = 1024;
var Host = class {
  /** Until when connections do not wait for a lookup at all, because the last one was slow. */
  #slowUntil = 0;
  /** @type {{ answer: Promise<Answer>, isPrompt: Promise<boolean> } | undefined} */
  #pending;
  /**
   * The last addresses. They outlast a failing name server, but not the deletion of the name.
   * @type {Answer | undefined}
   */
  #last;
  /** A slow lookup is followed by an equally long pause, which leaves Node's threads to others. */
  #pausedUntil = 0;
  #lookedUpAt = -Infinity;
  /** When the answer that the latest connection got was looked up. Infinite for a fresh one. */
  confirmedAt = Infinity;
  #name;
  /**
   * @param {string} name
   * @param {dns.LookupOptions} options
   */
  constructor(name, options) {
    this.#name = name;
    this.options = options;
  }
  get isPending() {
    return Boolean(this.#pending);
  }
  /** Whether any lookup has ended, even in a failure. */
  get wasLookedUp() {
    return this.#lookedUpAt > -Infinity;
  }
  async resolve() {
    if (!this.#last || now() >= this.#pausedUntil) {
      const { answer, isPrompt } = this.#pending ??= this.#start();
      if (now() >= this.#slowUntil && await isPrompt || !this.#last) {
        this.confirmedAt = Infinity;
        return answer;
      }
    }
    this.confirmedAt = this.#lookedUpAt;
    return this.#last;
  }
  #start() {
    const startedAt = now();
    const lookup = lookUp(this.#name, this.options);
    const isPrompt = wait(lookup, SLOW_LOOKUP, { ref: false });
    const answer = lookup.then(async (fresh) => {
      const isSlow = !await isPrompt;
      this.#slowUntil = isSlow ? now() + SLOW_MEMORY : 0;
      this.#pausedUntil = isSlow ? now() + (now() - startedAt) : 0;
      this.#pending = void 0;
      this.#lookedUpAt = now();
      if (!fresh.error) this.#last = fresh;
      else if (fresh.error.code === "ENOTFOUND") this.#last = void 0;
      return this.#last ?? fresh;
    });
    return { answer, isPrompt };
  }
};
var hosts = /* @__PURE__ */ new Map();
function resolve2(name, options) {
  let host = hosts.get(name);
  if (!host || host.options.all !== options.all) host = new Host(name, options);
  hosts.delete(name);
  hosts.set(name, host);
  const [leastRecent] = hosts.keys();
  if (hosts.size > MAX_HOSTS) hosts.delete(leastRecent);
  return host.resolve();
}
function prefetch(name) {
  if (import_node_net.default.isIP(name) || hosts.has(name)) return true;
  if ([...hosts.values()].some((host) => host.isPending)) return false;
  const hints = import_node_process.default.platform === "win32" ? 0 : import_node_dns.default.ADDRCONFIG;
  void resolve2(name, import_node_net.default.getDefaultAutoSelectFamily?.() ? { hints, all: true } : { hints });
  return true;
}
function wasLookedUp(name) {
  return hosts.get(name)?.wasLookedUp ?? false;
}
function mayHaveMoved(name, since) {
  return (hosts.get(name)?.confirmedAt ?? Infinity) <= since;
}
function lookUp(name, options) {
  return new Promise((resolve3) => {
    import_node_dns.default.lookup(name, options, (error, found, family) => resolve3({ error, found, family }));
  }).catch((error) => ({ error, found: [] }));
}

// src/node/addresses.js
var MAX_FAILED = 64;
var MAX_FIRST_LOOKUP = 15e3;
var AddressOrder = class {
  /** @type {string[]} each as "address port", the most recent failure last */
  #failed = [];
  /** @type {Map<string, number>} by host, when its first lookup ended or will be overdue */
  #firstLookupEnds = /* @__PURE__ */ new Map();
  /** Returns when a connection last waited for a host's first lookup that was not overdue. */
  resolvedAt() {
    if (this.#firstLookupEnds.size === 0) return -Infinity;
    return Math.min(now(), Math.max(...this.#firstLookupEnds.values()));
  }
  /**
   * @param {string} name
   * @param {import('node:dns').LookupOptions} options
   */
  #resolve(name, options) {
    const answer = resolve2(name, options);
    if (!this.#firstLookupEnds.has(name) && !wasLookedUp(name)) {
      const overdueAt = now() + MAX_FIRST_LOOKUP;
      this.#firstLookupEnds.set(name, overdueAt);
      void answer.then(() => this.#firstLookupEnds.set(name, Math.min(now(), overdueAt)));
    }
    return answer;
  }
  /**
   * @param {unknown} port
   * @returns {import('node:net').LookupFunction}
   */
  lookup(port) {
    const rank = (address) => this.#failed.indexOf(`${address} ${port}`);
    return (hostname, options, callback) => void this.#resolve(hostname, options).then(({ error, found, family }) => {
      const sorted = Array.isArray(found) ? [...found].sort((a, b) => rank(a.address) - rank(b.address)) : found;
      callback(error, sorted, family);
    });
  }
  /**
   * @param {import('node:http').ClientRequest} request the first one on its connection
   * @param {unknown} port
   */
  observe(request, port) {
    request.once(
      "socket",
      (socket) => socket.once("connect", () => {
        const target = `${socket.remoteAddress} ${port}`;
        const others = () => this.#failed.filter((each) => each !== target);
        const demote = () => this.#failed = [...others(), target].slice(-MAX_FAILED);
        request.once("error", demote);
        request.once("response", () => {
          request.off("error", demote);
          this.#failed = others();
        });
      })
    );
  }
};

// src/node/hooks.js
var DISPATCHER = /* @__PURE__ */ Symbol.for("undici.globalDispatcher.1");
var DISPATCHER_V2 = /* @__PURE__ */ Symbol.for("undici.globalDispatcher.2");
var last = { isHooked: false };
function isFetchHooked() {
  const { fetch: fetch2 } = globalThis;
  if (!fetch2) return false;
  let dispatcher = Reflect.get(globalThis, DISPATCHER);
  if (dispatcher?.constructor?.name === "Dispatcher1Wrapper")
    dispatcher = Reflect.get(globalThis, DISPATCHER_V2);
  if (fetch2 !== last.fetch || dispatcher !== last.dispatcher) {
    const isReplaced = !isBuiltIn(fetch2) && !("__nextPatched" in fetch2);
    last = { fetch: fetch2, dispatcher, isHooked: isReplaced || !isDefault(dispatcher) };
  }
  return last.isHooked;
}
var hookedFetch = (url, init) => fetch(url, Object.assign(init, { next: { internal: true } }));
function isBuiltIn(fetch2) {
  return /internal\/deps\/undici|lazyUndici\(\)/.test(Function.prototype.toString.call(fetch2));
}
function isDefault(dispatcher) {
  if (!dispatcher) return true;
  const { constructor, dispatch } = dispatcher;
  if (constructor?.name !== "Agent" || dispatch !== constructor.prototype.dispatch) return false;
  const { options, factory } = Object.fromEntries(
    Object.getOwnPropertySymbols(dispatcher).map((field) => [field.description, dispatcher[field]])
  );
  if (!options || factory?.name !== "defaultFactory") return false;
  return Object.values(options).every((value) => value === void 0 || value === Infinity);
}

// src/node/transport.js
var IDLE_TIMEOUT = 4e3;
var TLS_IDLE_TIMEOUT = 2e4;
var MAX_BUFFERED_CHUNKS = 16;
var createHttpsAgent = (secureContext) => new import_node_https.default.Agent({ keepAlive: true, timeout: TLS_IDLE_TIMEOUT, secureContext });
var httpAgent = new import_node_http.default.Agent({ keepAlive: true, timeout: IDLE_TIMEOUT });
var httpsAgent = createHttpsAgent();
var lastUsers = /* @__PURE__ */ new WeakMap();
var NodeTransport = class {
  mayResend = !isNode();
  #httpsAgent;
  #isDirect;
  #fetch = fetchTransport(hookedFetch);
  /** @type {Set<http.ClientRequest>} */
  #requests = /* @__PURE__ */ new Set();
  #addresses = new AddressOrder();
  /** Most requests go to the URL of the one before, which is then not parsed again. */
  #lastUrl = "";
  /** @type {http.RequestOptions} */
  #lastTarget = {};
  /** @param {{ secureContext?: import('node:tls').SecureContext, isDirect: boolean }} options */
  constructor({ secureContext, isDirect }) {
    this.#isDirect = isDirect;
    this.#httpsAgent = secureContext ? createHttpsAgent(secureContext) : httpsAgent;
  }
  /**
   * @param {string} url
   * @param {HttpRequest} request
   * @returns {PendingRequest}
   */
  send(url, { method, headers, body }) {
    const { protocol, hostname, port, path } = this.#parse(url);
    const client = protocol === "https:" ? import_node_https.default : import_node_http.default;
    const agent = protocol === "https:" ? this.#httpsAgent : httpAgent;
    if (this.usesHook(url)) return this.#fetch.send(url, { method, headers, body });
    const lookup = this.#addresses.lookup(port);
    const request = client.request({ hostname, port, path, method, headers, agent, lookup });
    request.setHeader("User-Agent", "node");
    request.setHeader("Accept-Encoding", "identity");
    this.#requests.add(request);
    request.on("close", () => {
      this.#requests.delete(request);
      if (request.socket) lastUsers.set(request.socket, this);
    });
    if (!request.reusedSocket) this.#addresses.observe(request, port);
    if (!request.reusedSocket && protocol === "https:") freeTlsOnClose(request);
    const response = new Promise((resolve3, reject) => {
      request.on("response", (message) => resolve3(new NodeResponse(message)));
      request.on("error", reject);
    });
    request.end(body);
    return {
      response,
      abort: () => request.destroy(),
      unref: () => unref(request),
      discardConnection: () => idleSockets(agent).find((idle) => idle === request.socket)?.destroy(),
      isBuffered: () => !request.writableFinished
    };
  }
  /**
   * @param {string} url
   * @param {number} since
   */
  mayHaveMoved(url, since) {
    return URL.canParse(url) && mayHaveMoved(new URL(url).hostname, since);
  }
  resolvedAt() {
    return this.#addresses.resolvedAt();
  }
  /** @param {string} url */
  prefetch(url) {
    return !URL.canParse(url) || this.usesHook(url) || prefetch(this.#parse(url).hostname ?? "");
  }
  /** @param {string} url */
  usesHook(url) {
    const hasOwnTls = this.#httpsAgent !== httpsAgent && /^https:/i.test(url);
    return !this.#isDirect && !hasOwnTls && isFetchHooked();
  }
  /** Resolves once all sockets have closed that no other client has taken over. */
  async close() {
    await Promise.all([...this.#requests].map(destroy));
    const idle = [httpAgent, this.#httpsAgent].flatMap(idleSockets);
    await Promise.all(
      idle.filter((socket) => (lastUsers.get(socket) ?? this) === this).map(destroy)
    );
  }
  /** @param {string} url */
  #parse(url) {
    if (url !== this.#lastUrl) {
      this.#lastTarget = (0, import_node_url.urlToHttpOptions)(new URL(url));
      this.#lastUrl = url;
    }
    return this.#lastTarget;
  }
};
function freeTlsOnClose(request) {
  request.once(
    "socket",
    (socket) => socket.once("connect", () => {
      const handle = Reflect.get(socket, "_handle");
      socket.once("close", () => handle?.destroySSL?.());
    })
  );
}
function idleSockets(agent) {
  return Object.values(agent.freeSockets).flatMap((pool) => pool ?? []);
}
function unref(request) {
  if (request.destroyed) return;
  if (request.socket) request.socket.unref();
  else request.once("socket", (socket) => socket.unref());
}
function destroy(stream) {
  return new Promise((resolve3) => stream.once("close", resolve3).destroy());
}
var NodeResponse = class {
  #message;
  /** @type {Uint8Array[]} */
  #chunks = [];
  /** @type {StringDecoder | undefined} */
  #decoder;
  /** @type {Error | undefined} */
  #error;
  /** @type {(value?: unknown) => void} */
  #wakeReader = () => {
  };
  /** @param {http.IncomingMessage} message */
  constructor(message) {
    this.#message = message;
    this.status = message.statusCode ?? 0;
    message.on("data", (chunk) => {
      this.#chunks.push(chunk);
      if (this.#chunks.length >= MAX_BUFFERED_CHUNKS) message.pause();
      this.#wakeReader();
    });
    message.on("end", () => this.#wakeReader());
    message.on("close", () => {
      if (!message.readableEnded) this.#error = new Error("the connection closed");
      this.#wakeReader();
    });
  }
  /** @param {string} name */
  header(name) {
    return this.#message.headers[name]?.toString();
  }
  async read() {
    while (this.#chunks.length === 0 && !this.#message.readableEnded) {
      if (this.#error) throw this.#error;
      this.#message.resume();
      await new Promise((resolve3) => {
        this.#wakeReader = resolve3;
      });
    }
    return this.#chunks.shift();
  }
  /** @param {Uint8Array} chunk */
  decode(chunk) {
    this.#decoder ??= new import_node_string_decoder.StringDecoder();
    return this.#decoder.write(chunk);
  }
};

// src/node.js
var NODE_SETTINGS = [...SETTINGS, "tokenFile", "authorities", "certificate"];
var Kvorum2 = class extends Kvorum {
  /**
   * @param {string | string[]} [endpoints] the nodes, such as 'kv1:8080,kv2:8080'
   * @param {import('./settings.js').Settings & FileSettings} [settings]
   */
  constructor(endpoints = "localhost:8080", settings = {}) {
    const { tokenFile, authorities, certificate, ...portable } = checkOptions(
      settings,
      NODE_SETTINGS
    );
    const secureContext = loadSecureContext({ authorities, certificate });
    if (secureContext && portable.fetch)
      throw new TypeError("Set either fetch, or authorities and certificate");
    const isDirect = checkFlag("direct", portable.direct);
    if (isDirect && portable.fetch) throw new TypeError("Set either fetch or direct");
    if (tokenFile !== void 0) {
      if (portable.token !== void 0) throw new TypeError("Set either token or tokenFile");
      portable.token = fileTokenSupplier(tokenFile);
    }
    const urls = parseEndpoints(endpoints, secureContext ? "https" : "http");
    const usesNodeHttp = secureContext || isNode() && !portable.fetch;
    super(
      urls,
      portable,
      usesNodeHttp ? new NodeTransport({ secureContext, isDirect }) : void 0
    );
  }
};
// Annotate the CommonJS export names for ESM import in node:
0 && (module.exports = {
  ConditionFailedError,
  DELETE,
  Entry,
  FencedLock,
  FingerprintMismatchError,
  InProgressError,
  Kvorum,
  KvorumError,
  LockHeldError,
  LockLostError,
  Mirror,
  Operation,
  Outcome,
  RejectedError,
  ResultNotStoredError,
  SiblingsError,
  UnavailableError,
  UnknownOutcomeError,
  Watch
});
