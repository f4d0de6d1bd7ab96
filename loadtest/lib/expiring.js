// Keys that end by themselves. Each is written once: half of them for a second, the others for longer than any run.
import { check } from 'k6';
import { Counter } from 'k6/metrics';
import { field } from './failover.js';
import { get, putExpiring } from './kv.js';
import { skewMillis } from './env.js';

const wrongEnds = new Counter('kvorum_wrong_ends');

const mostOpen = 20;

// What this VU has written and not looked at again: {key, ends}, the oldest first.
const open = [];
let sequence = 0;

// Looks at the oldest key once its end is certain, or writes another one.
export function expire(prefix, readsSeeWrites) {
  const oldest = open[0];
  if (oldest !== undefined && (!oldest.short || Date.now() > oldest.ends + skewMillis)) {
    open.shift();
    look(oldest, readsSeeWrites);
  } else if (open.length < mostOpen) {
    write(prefix);
  }
}

function write(prefix) {
  sequence += 1;
  const short = sequence % 2 === 0;
  const key = `${prefix}${sequence}`;
  const response = putExpiring(key, 'a session', short ? '1s' : '48h');
  const acknowledged = check(response, { 'put with a ttl answers 200': (r) => r.status === 200 }, { op: 'expire' });
  if (acknowledged) {
    open.push({ key, short, ends: Date.parse(field(response, 'expires')) });
  }
}

function look({ key, short }, readsSeeWrites) {
  const response = get(key);
  const answered = check(response, { 'get answers 200 or 404': (r) => r.status === 200 || r.status === 404 }, { op: 'get' });
  if (!answered || (!short && !readsSeeWrites)) {
    return;
  }
  const expected = short ? 404 : 200;
  if (!check(response, { 'a value ends when it should': (r) => r.status === expected }, { op: 'expire' })) {
    wrongEnds.add(1);
    console.error(`${key} should answer ${expected} and answered ${response.status}`);
  }
}
