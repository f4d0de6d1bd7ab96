export * from "./index.js";
/**
 * @typedef {object} FileSettings
 * @property {string} [tokenFile] a file with the token, which is read again once a second
 * @property {string} [authorities] a PEM file with the trusted CAs
 * @property {string | [string, string]} [certificate] a PEM file with the client certificate and its key, or one for each
 */
/** A client of a Kvorum cluster. It connects lazily. */
export class Kvorum extends PortableKvorum {
    /**
     * @param {string | string[]} [endpoints] the nodes, such as 'kv1:8080,kv2:8080'
     * @param {import('./client.js').Settings & FileSettings} [settings]
     */
    constructor(endpoints?: string | string[], { tokenFile, authorities, certificate, ...settings }?: import("./client.js").Settings & FileSettings);
    #private;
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
     * a PEM file with the client certificate and its key, or one for each
     */
    certificate?: string | [string, string] | undefined;
};
import { Kvorum as PortableKvorum } from './client.js';
