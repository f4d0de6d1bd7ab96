import { backoff, sleep } from '../time.js';
import { expiryOptions, isExpiryCurrent } from './expiry.js';
import { merge } from './merge.js';

/** @import { Entry } from '../entry.js' */
/** @import { Json } from '../errors.js' */

/** An attempt is lost only to another request's save of the same session. */
const MAX_ATTEMPTS = 100;
const CONFLICT_BACKOFF = { initial: 2, max: 100 };

/**
 * A session's key, as one request knows it. Once the request has seen the session, each write names
 * the ETag that it replaces, so none can bring back a session that has ended.
 *
 * The value is JSON as text, which a node takes whatever the session holds.
 */
export class SessionKey {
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
      if (this.#seen || !(await this.#put(session, { ifAbsent: true }))) {
        await this.#update(this.#seen ?? (await this.load()), session, assigned);
      }
      this.#seen = session;
    });
  }

  /** @param {Json | undefined} cookie */
  touch(cookie) {
    return this.#inOrder(async () => {
      const seen = this.#seen ?? (await this.load());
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
    return (this.#lastWrite = this.#lastWrite.then(write, write));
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
          `The session was not saved: other requests changed it ${MAX_ATTEMPTS} times meanwhile. ` +
            'Keep data that changes so often in a key of its own',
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
    } catch (/** @type {any} */ error) {
      if (error.code === 'precondition_failed') return false;
      throw error;
    }
  }

  async #read() {
    this.#entry = await this.#kv.getEntry(this.name, { linearizable: true });
  }

  #stored() {
    return this.#entry && JSON.parse(this.#entry.value);
  }
}
