import { asBytes } from './bytes.js';
import { Deadline } from './deadline.js';
import { encodeValue } from './entry.js';
import { ConditionFailedError, UnavailableError } from './errors.js';
import { stringifyIfExact, StoredNumbers } from './numbers.js';
import { Operation, putEncoded } from './operations.js';
import { backoff, Deferred, now, sleep, wait } from './time.js';

/** @import { Entry } from './entry.js' */
/** @import { ExpiryOptions, WriteOptions } from './operations.js' */

/** What the function of an update returns to delete the key. */
export const DELETE = Symbol.for('kvorum.DELETE');

/**
 * How long a function may hold up the client's other updates of the key. The limit doubles, so that
 * a slow function finishes too.
 */
const INITIAL_TURN_LIMIT = 200;
const OUTAGE_BACKOFF = { initial: 4, max: 200 };

/**
 * @typedef {object} UpdateRequest
 * @property {string} key
 * @property {(value: any) => unknown} change
 * @property {ExpiryOptions} expiry
 * @property {number} [timeout]
 * @property {AbortSignal} signal
 * @property {import('./admission.js').Ticket} ticket
 * @property {import('./mutex.js').KeyedMutex} mutex keeps a client's updates from defeating each
 *   other
 * @property {import('./pacing.js').Pacing} pacing
 */

/** One update: a read, the application's function and a conditional write, until that succeeds. */
export class Update {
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
    this.#deadline.setQueue(undefined);
  }

  async #awaitTurn() {
    const { key, mutex, pacing, signal, ticket } = this.#request;
    const wasOvertaken = this.#turn.hasLeft();
    if (wasOvertaken) {
      this.#turn = mutex.join(key);
      this.#turnLimit *= 2;
      // The limit doubles, so the default timeout restarts for only a few such waits.
      this.#deadline.setQueue(this.#turn.progress);
    }
    const readyOrRefused = Promise.race([this.#turn.ready, this.#refused.promise]);
    const isReady = await this.#deadline.wait(readyOrRefused, { signal });
    if (wasOvertaken) this.#stopExtendingDeadlines();
    if (ticket.refusal) throw ticket.refusal;
    if (!isReady)
      throw new UnavailableError(
        "The update was not applied: it timed out behind this client's other updates of the key",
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
      const delay = this.#request.pacing.recordConflict({ startedAt, endedAt: now() });
      if (delay < this.#deadline.remaining()) return delay;
      const message =
        `The update was not applied: other writers kept changing the key for ` +
        `${this.#deadline.timeout} ms. Increase the timeout, or use a lock`;
      throw new ConditionFailedError(message, error.problem, { cause: error });
    }
    const delay = backoff(this.#outages++, OUTAGE_BACKOFF);
    if (error instanceof UnavailableError && delay < this.#deadline.remaining()) return delay;
    throw error;
  }

  /** @param {number} startedAt */
  async #attempt(startedAt) {
    const { key, pacing } = this.#request;
    const { entry, text = '' } = await this.#execute(Operation.get(key, { linearizable: true }));
    const stored = entry && new StoredValue(entry, text);
    const value = await this.#change(entry?.value);
    const write = stored ? this.#overwrite(stored, value) : this.#create(value);
    if (write) {
      await this.#execute(write);
      pacing.recordWrite({ startedAt, endedAt: now() });
    }
    this.#turn.progress.recordServed();
    return value === DELETE ? undefined : value;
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
      'The update was not applied: its function did not finish within the timeout ' +
        `of ${this.#deadline.timeout} ms`,
    );
  }

  /** @param {unknown} value */
  #create(value) {
    const { key, expiry } = this.#request;
    if (value === undefined || value === DELETE) return undefined;
    return Operation.put(key, value, { ...expiry, ifAbsent: true });
  }

  /**
   * @param {StoredValue} stored
   * @param {unknown} value
   */
  #overwrite(stored, value) {
    const { key, expiry } = this.#request;
    if (value === undefined)
      throw new TypeError(
        'The function of update() returned nothing. Return the new value, or DELETE',
      );
    if (value === DELETE) return Operation.delete(key, { ifMatch: stored.etag, w: expiry.w });
    const keepTtl = expiry.ttl == null && expiry.expires == null;
    const encoded = stored.encodeSuccessor(value);
    if (keepTtl && stored.equals(encoded)) return undefined;
    /** @type {WriteOptions} */
    const options = { ...expiry, keepTtl, ifMatch: stored.etag };
    if (stored.kind !== 'json' && stored.kind === kindOf(value))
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
    const waiters = this.#extendsDeadlines ? this.#turn.progress : undefined;
    return this.#dispatcher.execute(operation, { timeout, signal, ticket, waiters });
  }
}

/** A snapshot of the value that was read, because the function may change its argument. */
class StoredValue {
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
    this.kind = kindOf(value);
    if (this.kind === 'json') {
      const json = stringifyIfExact(value, response);
      this.#numbers = json ? undefined : new StoredNumbers(response, value);
      this.#encoded = { json: json ?? this.#numbers?.original() };
    } else {
      this.#encoded = encodeValue(value);
    }
  }

  /** @param {unknown} value */
  encodeSuccessor(value) {
    if (this.#numbers && kindOf(value) === 'json') return { json: this.#numbers.stringify(value) };
    return encodeValue(value);
  }

  /** @param {import('./entry.js').EncodedValue} other */
  equals({ json, base64 }) {
    return json === this.#encoded.json && base64 === this.#encoded.base64;
  }
}

/** @param {unknown} value */
function kindOf(value) {
  if (typeof value === 'string') return 'text';
  return asBytes(value) ? 'bytes' : 'json';
}
