/** Has new connections try those addresses last at which a request got no response. */
export class AddressOrder {
    /** Returns when a connection last waited for a host's first lookup that was not overdue. */
    resolvedAt(): number;
    /**
     * @param {unknown} port
     * @returns {import('node:net').LookupFunction}
     */
    lookup(port: unknown): import("node:net").LookupFunction;
    /**
     * @param {import('node:http').ClientRequest} request the first one on its connection
     * @param {unknown} port
     */
    observe(request: import("node:http").ClientRequest, port: unknown): void;
    #private;
}
