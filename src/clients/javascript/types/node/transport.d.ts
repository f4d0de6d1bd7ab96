export class NodeTransport {
    /** @param {import('node:tls').SecureContext} [secureContext] */
    constructor(secureContext?: import("node:tls").SecureContext);
    mayResend: boolean;
    /**
     * @param {string} url
     * @param {HttpRequest} request
     * @returns {PendingRequest}
     */
    send(url: string, { method, headers, body }: HttpRequest): PendingRequest;
    /** Resolves once all sockets have closed that no other client has taken over. */
    close(): Promise<void>;
    #private;
}
import type { HttpRequest } from '../transport.js';
import type { PendingRequest } from '../transport.js';
