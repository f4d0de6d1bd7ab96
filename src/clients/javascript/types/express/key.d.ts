/**
 * A session's key, as one request knows it. Once the request has seen the session, each write names
 * the ETag that it replaces, so none can bring back a session that has ended.
 *
 * The value is JSON as text, which a node takes whatever the session holds.
 */
export class SessionKey {
    /**
     * @param {import('../client.js').Kvorum} kv
     * @param {string} name
     * @param {number} defaultTtl
     */
    constructor(kv: import("../client.js").Kvorum, name: string, defaultTtl: number);
    name: string;
    /** @returns {Promise<Json | undefined>} */
    load(): Promise<Json | undefined>;
    /**
     * @param {Json} session
     * @param {string[]} assigned the items that count as changed even if they have kept their values
     */
    save(session: Json, assigned: string[]): Promise<void>;
    /** @param {Json | undefined} cookie */
    touch(cookie: Json | undefined): Promise<void>;
    #private;
}
import type { Json } from '../errors.js';
