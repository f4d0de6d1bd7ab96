// One iteration is one operation on one of the VU's own keys. A VU is the only writer of its keys and does one thing at
// a time, so it knows what each of them must hold: that is checked on every read.
import { check } from 'k6';
import exec from 'k6/execution';
import { Counter } from 'k6/metrics';
import { expire } from './expiring.js';
import { contextOf, get, put, remove, valueOf } from './kv.js';
import { listed } from './listing.js';
import { keysPerVu, mix, quorum, targets, valueBytes } from './env.js';

const staleReads = new Counter('kvorum_stale_reads');
const unknownOutcomes = new Counter('kvorum_unknown_outcomes');

const readsSeeWrites = quorum.w + quorum.r > quorum.n;
const padding = 'x'.repeat(valueBytes);

// What this VU knows of its keys: {value, context, certain}. value is null after a delete, undefined before the first
// write; certain is false after a write whose outcome is unknown, until the next write that was acknowledged.
const states = new Map();
let sequence = 0;

export default function iteration({ prefix }) {
  const own = `${prefix}/${exec.vu.idInTest}/`;
  const operation = choose();
  if (operation === 'list') {
    compare(own);
  } else if (operation === 'expire') {
    expire(`${prefix}/expiring/${exec.vu.idInTest}/`, readsSeeWrites);
  } else {
    const key = `${own}${Math.floor(Math.random() * keysPerVu)}`;
    const state = states.get(key) || { value: undefined, context: null, certain: true };
    states.set(key, state);
    ({ put: write, get: read, delete: erase })[operation](key, state);
  }
}

function choose() {
  const operations = Object.keys(mix);
  let ticket = Math.random() * operations.reduce((sum, operation) => sum + mix[operation], 0);
  return operations.find((operation) => (ticket -= mix[operation]) < 0) || 'get';
}

// A list must have each key once that has a value, in order, and no other.
function compare(own) {
  const keys = listed(own);
  if (keys === null || !readsSeeWrites) {
    return;
  }
  const certain = new Set([...states].filter(([, state]) => state.certain).map(([key]) => key));
  const expected = [...certain].filter((key) => typeof states.get(key).value === 'string').sort();
  const found = keys.filter((key) => certain.has(key) || !states.has(key));
  if (!check(found, { 'list has the keys with a value': (f) => f.join() === expected.join() }, { op: 'list' })) {
    staleReads.add(1);
    console.error(`wrong list of ${own}: expected ${expected.length} keys, found ${found.length} (targets ${targets.length})`);
  }
}

function write(key, state) {
  sequence += 1;
  const value = `${exec.vu.idInTest}-${sequence}-${padding}`.slice(0, Math.max(valueBytes, 24));
  const response = put(key, value, state.context);
  const acknowledged = check(response, { 'put answers 200': (r) => r.status === 200 }, { op: 'put' });
  settle(state, response, acknowledged, value);
}

function erase(key, state) {
  const response = remove(key, state.context);
  const acknowledged = check(response, { 'delete answers 200': (r) => r.status === 200 }, { op: 'delete' });
  settle(state, response, acknowledged, null);
}

function settle(state, response, acknowledged, value) {
  if (acknowledged) {
    state.value = value;
    state.context = contextOf(response);
    state.certain = true;
  } else if (response.status !== 503 && response.status !== 507) {
    unknownOutcomes.add(1); // 504, or no answer at all: the write may appear later
    state.certain = false;
  }
}

function read(key, state) {
  const response = get(key);
  const answered = check(response, { 'get answers 200 or 404': (r) => r.status === 200 || r.status === 404 }, { op: 'get' });
  if (!answered || !readsSeeWrites || !state.certain) {
    return;
  }
  const expected = state.value === undefined ? null : state.value;
  const found = response.status === 200 ? valueOf(response) : null;
  if (!check(found, { 'get sees the last acknowledged write': (v) => v === expected }, { op: 'get' })) {
    staleReads.add(1);
    console.error(`stale read of ${key}: expected ${brief(expected)}, found ${brief(found)} (targets ${targets.length})`);
  }
}

function brief(value) {
  return value === null ? 'nothing' : String(value).slice(0, 24);
}
