export * from "./index.js";
/** A client of a Kvorum cluster. It connects lazily. Durations are milliseconds. */
export class Kvorum extends PortableKvorum {
    /**
     * @param {string | string[]} [endpoints] the nodes, such as 'kv1:8080,kv2:8080'
     * @param {import('./settings.js').Settings & FileSettings} [settings]
     */
    constructor(endpoints?: string | string[], settings?: import("./settings.js").Settings & FileSettings);
}
export type FileSettings = {
    /**
     * a file with the token, which is read again once a second
     */
    tokenFile?: string | undefined;
    /**
     * a PEM file with the trusted CAs
     */
    authorities?: string | undefined;
    /**
     * a PEM file with the client certificate and
     * its key, or one file for each
     */
    certificate?: string | [string, string] | undefined;
};
import { Kvorum as PortableKvorum } from './client.js';
