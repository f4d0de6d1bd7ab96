export class Runner {
    /**
     * @param {import('./dispatcher.js').Dispatcher} dispatcher
     * @param {string} key
     * @param {import('./once.js').OnceOptions} options with the fingerprint hashed
     */
    constructor(dispatcher: import("./dispatcher.js").Dispatcher, key: string, options: import("./once.js").OnceOptions);
    key: string;
    fingerprint: string | undefined;
    lease: Lease;
    /**
     * Returns the stored result. The lease must have been acquired.
     * @param {() => unknown} work
     */
    run(work: () => unknown): Promise<any>;
    #private;
}
import { Lease } from './lease.js';
