// Credentials that come from files.

import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { createSecureContext } from 'node:tls';
import { checkToken } from '../token.js';

/**
 * Checks the file now, and returns a function that supplies its token.
 * @param {string} file
 */
export function fileTokenSupplier(file) {
  const path = resolve(file);
  const advice = `. Check the file ${path}, and save it as UTF-8`;
  checkToken(readFileSync(path, 'utf8'), advice);
  return async () => checkToken(await readFile(path, 'utf8'), advice);
}

/** @param {import('../node.js').FileSettings} settings */
export function loadSecureContext({ authorities, certificate }) {
  if (authorities === undefined && certificate === undefined) return undefined;
  const [chain, key] =
    typeof certificate === 'string' ? [certificate, certificate] : (certificate ?? []);
  // The error for a missing file would quote the private key.
  if ([authorities, chain, key].some((path) => path?.includes('-----'))) {
    throw new TypeError('TLS settings name PEM files, not their text');
  }
  try {
    const ca = readOptional(authorities);
    // Node would accept any file as a list of CAs.
    if (ca) new X509Certificate(ca);
    return createSecureContext({ ca, cert: readOptional(chain), key: readOptional(key) });
  } catch (cause) {
    const message = 'authorities and certificate must name PEM files, with an unencrypted key';
    throw new TypeError(`${message}: ${cause}`, { cause });
  }
}

/** @param {string | undefined} path */
function readOptional(path) {
  return path === undefined ? undefined : readFileSync(path);
}
