/**
 * Checks the file now, and returns a function that supplies its token.
 * @param {string} file
 */
export function fileTokenSupplier(file: string): () => Promise<string>;
/** @param {import('../node.js').FileSettings} settings */
export function loadSecureContext({ authorities, certificate }: import("../node.js").FileSettings): import("tls").SecureContext | undefined;
