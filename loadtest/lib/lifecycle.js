// @ts-check
/* global console, open */
// What k6 runs once before the load, and once after it. It runs the teardown also after a failed threshold or one Ctrl+C.
import exec from 'k6/execution';
import { isAbsolute, targets, text } from './env.js';
import { attempt, field, send, startCounters } from './failover.js';
import { onKey, onPage } from './kv.js';

// Few enough for one batch to end within an attempt's time, even if every key needs a Paxos round.
const PAGE_KEYS = 200;
const MOST_PASSES = 5;

// k6 does not tell scripts its working directory, and PWD is stale unless a shell has started k6. Only Linux has this link.
const WORKING_DIRECTORY = '/proc/self/cwd';

// Only now can a script open files.
const isOutMissing = isSurelyMissing(text('OUT', ''));

/** @param {string} path */
function isSurelyMissing(path) {
  // When a script opens a path, k6 removes each ".." as text, which gives another directory after a link.
  if (path === '' || path.split(/[\\/]/).includes('..')) {
    return false;
  }
  return isAbsolute(path) ? isMissing(path) : !isMissing(WORKING_DIRECTORY) && isMissing(`${WORKING_DIRECTORY}/${path}`);
}

/** @param {string} absolutePath */
function isMissing(absolutePath) {
  try {
    open(absolutePath);
    return false;
  } catch (failure) {
    return /no such file|not a directory|cannot find/.test(String(failure));
  }
}

/** The prefix keeps the keys of different runs apart. */
export function setup() {
  if (isOutMissing) {
    exec.test.abort(`OUT does not exist, and k6 cannot create a directory. Use loadtest/run in place of k6 run, or create ${text('OUT', '')}`);
  }
  const prefix = `load/${Date.now().toString(36)}-${Math.floor(Math.random() * 1e9).toString(36)}`;
  requireCluster(prefix);
  console.info(`The keys of this run are under ${prefix}/`);
  startCounters();
  return { prefix };
}

/**
 * Ends a run that would only fail, before it counts as thousands of failed logins.
 * @param {string} key
 */
function requireCluster(key) {
  const troubles = [];
  for (const target of targets) {
    const { response, trouble } = attempt(target, onKey('GET', key, 'setup'));
    const status = response?.status ?? 0;
    if (/x509|tls:|HTTPS client/.test(trouble)) {
      exec.test.abort(`${target}: ${trouble}. Check the scheme in TARGETS, and the authority in SSL_CERT_FILE`);
    } else if (status === 400) {
      exec.test.abort(`${target}: ${trouble}`);
    } else if ([401, 403, 429].includes(status)) {
      exec.test.abort(`${target}: ${trouble}. Set KVORUM_TOKEN_FILE, for an account that may read and write load/`);
    } else if (status !== 404) {
      troubles.push(`${target}: ${trouble || 'not a Kvorum node'}`);
    }
  }
  if (troubles.length === targets.length) {
    exec.test.abort(`No node serves requests (${troubles.join('; ')}). Run deploy/local-cluster start, or set TARGETS`);
  }
  troubles.forEach((trouble) => console.warn(`The run begins without ${trouble}`));
}

/**
 * Deletes the run's keys. A write that was interrupted can arrive late, so only a pass that finds none is the last.
 * @param {{prefix: string}} run
 */
export function teardown({ prefix }) {
  for (let pass = 0; pass < MOST_PASSES; pass++) {
    if (deleteAll(`${prefix}/`) === 0) {
      return;
    }
  }
  exec.test.fail(`Not all keys could be deleted. When the cluster is back, run: kvorum delete --prefix ${prefix}/`);
}

/**
 * Gives how many keys it found, or null if it could not list them all.
 * @param {string} prefix
 */
function deleteAll(prefix) {
  let found = 0;
  /** @type {string | null} */
  let after = null;
  do {
    const { response } = send(onPage(prefix, after, PAGE_KEYS, 'teardown'));
    if (response.status !== 200) {
      return null;
    }
    /** @type {{key: string}[]} */
    const keys = field(response, 'keys');
    if (keys.length > 0) {
      // Nobody writes these keys any more, so a delete needs no id to be repeated.
      send({ method: 'POST', path: '/kv', body: keys.map(({ key }) => ({ op: 'delete', key })), tags: { name: 'POST /kv', op: 'teardown' } });
    }
    found += keys.length;
    after = field(response, 'next') ?? null;
  } while (after !== null);
  return found;
}
