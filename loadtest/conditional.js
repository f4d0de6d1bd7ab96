// Do conditions hold when users race? They create the same keys, count in the same key and take the same lock.
import { check } from 'k6';
import exec from 'k6/execution';
import { runMillis } from './lib/duration.js';
import { number } from './lib/env.js';
import { etagOf, getLinearizable, putIf, removeIf, valueOf } from './lib/kv.js';
import { options as make } from './lib/options.js';
import { summary } from './lib/summary.js';

const users = number('VUS', 4);
const absent = { 'If-None-Match': '*' };

export const options = make(
  'conditional',
  { executor: 'constant-vus', vus: users, duration: `${runMillis('6s')}ms` },
  {
    checks: ['rate==1'],
    http_req_failed: ['rate<0.01'],
    // A run in which nobody won, or nobody lost, has shown nothing.
    'http_reqs{op:create,status:200}': ['count>0'],
    'http_reqs{op:create,status:412}': ['count>0'],
    'http_reqs{op:replace,status:200}': ['count>0'],
    'http_reqs{op:unlock,status:200}': ['count>0'],
  },
);

export { setup, teardown } from './lib/lifecycle.js';
export const handleSummary = summary('conditional');

// How often this user has counted: surely, and with the writes of unknown outcome.
const counted = { least: 0, most: 0 };

export default function iteration({ prefix }) {
  const user = `user-${exec.vu.idInTest}`;
  create(`${prefix}/names/${exec.vu.iterationInScenario}`, user);
  count(`${prefix}/counts`, user);
  lock(`${prefix}/lock`, user);
}

// All users try each key. Whoever wins stays, and the others are told the winner's ETag.
function create(key, user) {
  const created = putIf(key, { value: user }, absent, 'create');
  const read = getLinearizable(key);
  if (isAnswer(created) && isAnswer(read)) {
    check(read, {
      'only the creator finds its value': (r) => (valueOf(r) === user) === (created.status === 200),
      'all are told the ETag that stands': (r) => etagOf(r) !== undefined && etagOf(r) === etagOf(created),
    });
  }
}

// One document holds a count for each user. A write over a value that its writer has not seen would set another's count back.
function count(key, user) {
  const read = getLinearizable(key);
  if (!isAnswer(read)) {
    return;
  }
  const counts = read.status === 200 ? valueOf(read) : {};
  const own = counts[user] || 0;
  check(own, { 'no count is lost or made up': (n) => n >= counted.least && n <= counted.most });
  const condition = read.status === 200 ? unchanged(read) : absent;
  const written = putIf(key, { value: { ...counts, [user]: own + 1 } }, condition, 'replace');
  if (written.status === 200) {
    counted.least = own + 1;
    const stale = putIf(key, { value: counts }, condition, 'stale');
    check(stale, { 'a condition holds only once': (r) => r.status !== 200 });
  }
  if (written.status !== 412) {
    counted.most = own + 1;
  }
}

// The lease outlasts the requests of a holder. So if its ETag is gone when it lets go, a second user had the lock.
function lock(key, user) {
  const taken = putIf(key, { value: user, ttl: '5m' }, absent, 'lock');
  const read = getLinearizable(key);
  const isHolder = valueOf(read) === user;
  if (taken.status === 200 && isAnswer(read)) {
    check(isHolder, { 'who took the lock holds it': (holds) => holds });
  }
  // A write of unknown outcome may have taken it too.
  if (isHolder) {
    const released = removeIf(key, unchanged(read), 'unlock');
    if (taken.status === 200) {
      check(released, { 'nobody else had the lock meanwhile': (r) => r.status !== 412 });
    }
  }
}

function unchanged(response) {
  return { 'If-Match': etagOf(response) };
}

// Anything else says nothing about the key, and counts as a failed request.
function isAnswer(response) {
  return [200, 404, 412].includes(response.status);
}
