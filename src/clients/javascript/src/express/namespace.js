import { createHash } from 'node:crypto';
import { checkType, typeName } from '../arguments.js';

const HASH = /^[0-9a-f]{64}$/;
const DELETES_AT_ONCE = 500;

/** The keys of one store. Each is the prefix and a hash. */
export class Namespace {
  #kv;

  /**
   * @param {import('../client.js').Kvorum} kv
   * @param {string} prefix
   * @param {string} store the class that an error message names
   */
  constructor(kv, prefix, store) {
    if (typeof kv?.getEntry !== 'function') {
      throw new TypeError(
        `The first argument must be a client, got ${typeName(kv)}. ` +
          `Write new ${store}(new Kvorum(endpoints), options)`,
      );
    }
    checkType('prefix', prefix, 'string');
    this.#kv = kv;
    this.prefix = prefix;
  }

  /**
   * An id can be as secret as a password, and keys appear in lists, logs and backups.
   * @param {string} id
   */
  nameOf(id) {
    return this.prefix + createHash('sha256').update(id).digest('hex');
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
    await this.#kv.remove(name, '*');
  }

  async clear() {
    const names = await this.names();
    while (names.length > 0) {
      await Promise.all(names.splice(-DELETES_AT_ONCE).map((name) => this.delete(name)));
    }
  }
}
