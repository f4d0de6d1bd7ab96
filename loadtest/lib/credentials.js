// Who a run is, by the variables of the command line. No message here repeats one of their values: it may be a secret.
import { absolute, text } from './env.js';

const token = readToken();

/** @type {Record<string, string>} the header for each request */
export const authorization = token === '' ? {} : { Authorization: `Bearer ${token}` };

// The client certificate, as k6's option of this name takes it.
export const tlsAuth = readCertificate();

function readToken() {
  if (isSet('KVORUM_TOKEN') && isSet('KVORUM_TOKEN_FILE')) {
    throw new Error('Both KVORUM_TOKEN and KVORUM_TOKEN_FILE are set; unset one');
  }
  const name = ['KVORUM_TOKEN', 'KVORUM_TOKEN_FILE'].find(isSet);
  if (name === undefined) {
    return '';
  }
  const found = name === 'KVORUM_TOKEN' ? text(name).trim() : read(name);
  if (!/^[!-~]+$/.test(found)) {
    throw new Error(`${name} must give the token alone: one word of visible ASCII characters`);
  }
  return found;
}

function readCertificate() {
  if (isSet('KVORUM_CERT') !== isSet('KVORUM_KEY')) {
    throw new Error('A client certificate needs both KVORUM_CERT and KVORUM_KEY');
  }
  return isSet('KVORUM_CERT') ? [{ cert: read('KVORUM_CERT'), key: read('KVORUM_KEY') }] : [];
}

function isSet(name) {
  return text(name, '').trim() !== '';
}

function read(name) {
  try {
    return open(absolute(text(name))).trim();
  } catch (_) {
    throw new Error(`${name} must be the path of a file that can be read`);
  }
}
