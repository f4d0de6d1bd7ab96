/** The keys of one store. Each is the prefix and a hash. */
export class Namespace {
    /**
     * @param {import('../client.js').Kvorum} kv
     * @param {string} prefix
     * @param {string} store the class that an error message names
     */
    constructor(kv: import("../client.js").Kvorum, prefix: string, store: string);
    prefix: string;
    /**
     * An id can be as secret as a password, and keys appear in lists, logs and backups.
     * @param {string} id
     */
    nameOf(id: string): string;
    /**
     * Returns undefined for the key of another store, whose prefix may begin with this one.
     * @param {string} name
     */
    hashOf(name: string): string | undefined;
    names(): Promise<string[]>;
    /**
     * With the condition, the client can retry the delete whatever others write meanwhile.
     * @param {string} name
     */
    delete(name: string): Promise<void>;
    clear(): Promise<void>;
    #private;
}
