/** A store for express-session. A method that gets no callback returns a promise. */
export class KvorumStore extends Store {
    /**
     * @param {Kvorum} kv a client, which the application still has to close
     * @param {StoreOptions} [options]
     */
    constructor(kv: Kvorum, options?: StoreOptions);
    /**
     * @param {string} id
     * @param {Callback<SessionData | null>} [callback]
     */
    get(id: string, callback?: Callback<SessionData | null>): Promise<SessionData | null> | undefined;
    /**
     * Saves what the request has changed, unless the session has ended since it was loaded or saved.
     * @param {string} id
     * @param {SessionData} session
     * @param {Callback<void>} [callback]
     */
    set(id: string, session: SessionData, callback?: Callback<void>): Promise<void> | undefined;
    /**
     * @param {string} id
     * @param {SessionData} session
     * @param {Callback<void>} [callback]
     */
    touch(id: string, session: SessionData, callback?: Callback<void>): Promise<void> | undefined;
    /**
     * @param {string} id a session's id, or the one that all() has returned for it
     * @param {Callback<void>} [callback]
     */
    destroy(id: string, callback?: Callback<void>): Promise<void> | undefined;
    /**
     * Ids are not stored, so each session's `id` is a hash, which only destroy() accepts.
     * @param {Callback<(SessionData & { id: string })[]>} [callback]
     */
    all(callback?: Callback<(SessionData & {
        id: string;
    })[]>): Promise<(SessionData & {
        id: string;
    })[]> | undefined;
    /** @param {Callback<number>} [callback] */
    length(callback?: Callback<number>): Promise<number> | undefined;
    /** @param {Callback<void>} [callback] */
    clear(callback?: Callback<void>): Promise<void> | undefined;
    #private;
}
export type StoreOptions = {
    /**
     * applications with the same prefix share their sessions
     */
    prefix?: string | undefined;
    /**
     * how many milliseconds an idle session lasts if its cookie has no expiry
     */
    ttl?: number | undefined;
};
export type Callback<T> = (error: any, result?: T) => void;
import { Store } from 'express-session';
import type { SessionData } from 'express-session';
import type { Kvorum } from './client.js';
