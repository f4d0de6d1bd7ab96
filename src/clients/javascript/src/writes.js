// The sender's side of retryable writes, which internals/retryable-writes.md in the manual explains.
//
// 1. An attempt is *in doubt* until a node refuses it. While one is, the write keeps its id; without an id it is not sent again.
// 2. In doubt, only a success or a refusal with a receipt decides the write. Any other failure speaks for one attempt only.
// 3. The windows of a plain write never overlap, and only its latest attempt's success ends it.
// 4. A write waits for the client's earlier writes to its key, and for the windows that they have left open. So no repeat undoes a later
//    write. Conditional writes, adds and takes cannot undo each other, and share their turn.
// 5. Outside Node, fetch may resend a request by itself, and a response then speaks only for the last copy. So no attempt with an id claims
//    to be the first, and no passing refusal ends its doubt. Nor does it have a window, because nodes exempt plain repeats from quotas.

import { UnavailableError, UnknownOutcomeError } from './errors.js';
import { randomHex } from './json.js';
import { Queues } from './queues.js';
import { after, now } from './time.js';

// A round stores these refusals in a receipt, so that no earlier attempt can still apply.
const VERDICTS = ['precondition_failed', 'not_found', 'not_a_number', 'overflow'];
// These refuse the request itself or its sender, so a copy that fetch sent a moment earlier was refused too.
const OF_EVERY_COPY = [400, 401, 403, 413];
const BAD_TIME = ['id_too_old', 'clock_skew'];
const NO_IDS = ['needs_lww', 'level_not_reached'];
export const REFUSED_ID = [...BAD_TIME, ...NO_IDS];
export const MAX_REFUSED_IDS = 3;

/**
 * A hybrid timestamp as a number: 48 bits of milliseconds, and 16 of a counter.
 * @param {string} timestamp
 */
export function packed(timestamp) {
  const [time, counter] = timestamp.split('.');
  return BigInt(time) << 16n | BigInt(counter);
}

/**
 * Whether a node says that no further attempt can find out the outcome.
 * @param {unknown} result
 */
export const isUnrepeatable = (result) => result instanceof UnknownOutcomeError && result.problem.repeatable === false;

const text = (/** @type {bigint} */ timestamp) => `${timestamp >> 16n}.${String(timestamp & 0xFFFFn).padStart(5, '0')}`;
const latest = (/** @type {bigint[]} */ timestamps) => timestamps.reduce((one, other) => (one > other ? one : other), 0n);
// Bun, Deno and Electron also claim to be Node, but have their own fetch.
const isNode = ({ versions } = globalThis.process ?? {}) => versions?.node && !(versions.bun || versions.deno || versions.electron);

/** The source of one client's ids. Their time is the one that nodes report, carried on by the monotonic clock. */
export class WriteIds {
  knowsTime = false;
  name = '';
  queues = new Queues();
  fetchResends = !isNode();
  #origin = 0;
  #last = 0n;

  /**
   * The node read its clock at some moment since `sentAt`, so the estimate moves only as far as is needed to agree with that.
   * @param {number} clusterMillis @param {number} sentAt
   */
  hear(clusterMillis, sentAt) {
    const earliest = clusterMillis - now();
    this.#origin = this.knowsTime ? Math.max(earliest, Math.min(this.#origin, clusterMillis - sentAt)) : earliest;
    this.knowsTime = true;
    // After the cluster's clocks were set back, births could repeat under the old name.
    if (!this.name || Number(this.#last >> 16n) - this.millis() > 1000) [this.name, this.#last] = [randomHex(), 0n];
  }

  millis() {
    return Math.floor(this.#origin + now());
  }

  /** A timestamp that is later than `past`, and than all earlier ones. */
  tick(past = 0n) {
    return this.#last = latest([this.#last + 1n, past + 1n, BigInt(this.millis()) << 16n]);
  }
}

/** One write through all its attempts. It must be ended. A plain write has no condition, and is neither an add nor a take. */
export class Write {
  #ids;
  #plain;
  #deadline;
  #id = '';
  #birth = 0n;
  #refusedIds;
  #begunAt = 0;
  #leastWindow = 0;
  /**
   * The attempts in doubt, oldest first, each with the end of its window or 0.
   * @type {Map<object, bigint>}
   */
  #doubts = new Map();

  /** @param {WriteIds} ids @param {{ key: string, plain: boolean }} operation @param {boolean} retry @param {number} deadline */
  constructor(ids, { key, plain }, retry, deadline) {
    this.#deadline = deadline;
    this.#ids = ids;
    this.#plain = plain && !ids.fetchResends;
    this.#refusedIds = retry ? 0 : MAX_REFUSED_IDS;
    this.turn = ids.queues.join(key, this, !plain);
  }

  inDoubt() {
    return this.#doubts.size > 0;
  }

  canRepeat() {
    return this.#id !== '' || !this.inDoubt();
  }

  /** The time until the last window closes. */
  delay() {
    const closes = latest([...this.#doubts.values()]);
    return closes ? Math.max(0, Number(closes >> 16n) - this.#ids.millis()) : 0;
  }

  /**
   * The fields of an attempt that is about to be sent.
   * @param {object} attempt @param {number} window how long a healthy node may take to get to it
   */
  begin(attempt, window) {
    if (!this.canRepeat()) throw new Error('A write without an id is never repeated. Report this bug');
    const isNew = !this.inDoubt();
    const opens = this.#ids.tick(latest([...this.#doubts.values()]));
    if (isNew) {
      this.#birth = this.#ids.knowsTime && this.#refusedIds < MAX_REFUSED_IDS ? opens : 0n;
      this.#id = this.#birth ? `${text(opens)}-${this.#ids.name}` : '';
    }
    const wanted = Math.max(this.#leastWindow, window * 2 ** Math.min(this.#doubts.size, 2));
    // A window beyond the deadline would only hold up the key's next write.
    const length = Math.max(1, Math.ceil(Math.min(wanted, this.#deadline - now())));
    const closes = this.#plain && this.#id ? ((opens >> 16n) + BigInt(length)) << 16n : 0n;
    this.#doubts.set(attempt, closes);
    this.#begunAt = now();
    if (!this.#id) return undefined;
    let oldest = this.#birth;
    for (const other of /** @type {Set<Write>} */ (this.turn.members)) if (other.#birth && other.#birth < oldest) oldest = other.#birth;
    const first = (isNew && !this.#ids.fetchResends) || undefined;
    return { id: this.#id, done: text(oldest - 1n), first, ...closes > 0n && { window: `${text(opens)}-${text(closes)}` } };
  }

  /** @param {object} attempt */
  refused(attempt) {
    if (!(this.#id && this.#ids.fetchResends)) this.#doubts.delete(attempt);
  }

  /**
   * Returns whether this success ends the write.
   * @param {object} attempt @param {string} timestamp
   */
  succeeded(attempt, timestamp) {
    if (this.#plain && !this.#isLatest(attempt)) return false;
    // A timestamp beyond the window is that of a round, which later writes of the key exceed anyway.
    if (packed(timestamp) < (this.#doubts.get(attempt) ?? 0n)) this.#ids.tick(packed(timestamp));
    this.#doubts.clear();
    return true;
  }

  /**
   * Returns whether this failure ends the write. Its outcome is then unknown if it is still in doubt.
   * @param {object} attempt @param {import('./errors.js').KvorumError} failure
   */
  failed(attempt, failure) {
    const { code } = failure;
    const isLatest = this.#isLatest(attempt);
    if (failure instanceof UnknownOutcomeError) return isLatest && (!this.#id || isUnrepeatable(failure));
    const badTime = this.#id !== '' && BAD_TIME.includes(code);
    if (badTime) {
      this.#refusedIds++;
      this.#leastWindow = Math.min(2000, 2 * (now() - this.#begunAt));
    }
    if (badTime || failure instanceof UnavailableError) {
      this.refused(attempt);
      return false;
    }
    // The refusal of a first attempt leaves no receipt, so a later attempt may still succeed.
    if (!isLatest) return false;
    if (OF_EVERY_COPY.includes(failure.status)) this.#doubts.delete(attempt);
    else this.refused(attempt);
    if (this.#id && !this.inDoubt() && NO_IDS.includes(code)) {
      this.#refusedIds = MAX_REFUSED_IDS;
      return false;
    }
    if (VERDICTS.includes(code)) this.#doubts.clear();
    return true;
  }

  /** @param {object} attempt */
  #isLatest(attempt) {
    return attempt === [...this.#doubts.keys()].at(-1);
  }

  end() {
    const leave = () => {
      this.#ids.tick(latest([...this.#doubts.values()]));
      this.turn.leave();
    };
    if (this.delay()) after(this.delay(), leave, true);
    else leave();
  }
}
