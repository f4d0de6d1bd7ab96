// @ts-check
// Do counts add up, and do followers hear them? Some users add to one key and share a rate limit; others follow the count.
import { check } from 'k6';
import exec from 'k6/execution';
import { Counter } from 'k6/metrics';
import { runMillis } from './lib/duration.js';
import { number } from './lib/env.js';
import { add, etagOf, getLinearizable, valueOf, waitForChange } from './lib/kv.js';
import { options as make } from './lib/options.js';
import { summary } from './lib/summary.js';

const millis = runMillis(`${number('SECONDS', 6)}s`);
const LONGEST_WAIT_MILLIS = 2000;
const LIMIT = 10;
const passed = new Counter('kvorum_passed_the_limit');

const counting = make(
  'count',
  { executor: 'constant-vus', vus: number('VUS', 4), duration: `${millis}ms`, exec: 'count' },
  {
    checks: ['rate==1'],
    http_req_failed: ['rate<0.01'],
    kvorum_passed_the_limit: ['count>0', `count<=${LIMIT}`],
    // A run in which nobody was refused, or nobody heard anything, has shown nothing.
    'http_reqs{op:limit,status:412}': ['count>0'],
    'http_reqs{op:wait,status:200}': ['count>0'],
  },
);
const following = { executor: 'per-vu-iterations', vus: number('FOLLOWERS', 8), maxDuration: `${millis + 60_000}ms`, exec: 'follow' };

export const options = { ...counting, scenarios: { ...counting.scenarios, follow: following } };
export { setup, teardown } from './lib/lifecycle.js';
export const handleSummary = summary('follow');

let lastSum = 0;
// What this user's own key held after its last successful add, and how many adds of unknown outcome may still show in it.
let ownSum = 0;
let addsInDoubt = 0;

/** @param {{prefix: string}} run */
export function count({ prefix }) {
  const added = add(`${prefix}/count`, 'add=1', 'add');
  if (added.status === 200) {
    check(valueOf(added), { 'each add yields a higher sum': (sum) => sum > lastSum });
    lastSum = valueOf(added);
  }
  if (add(`${prefix}/limit`, `add=1&max=${LIMIT}&ttl=1d`, 'limit').status === 200) {
    passed.add(1);
  }
  countAlone(`${prefix}/own/${exec.vu.idInTest}`);
}

/**
 * Only a key's single writer can tell that an add was lost, or that its repeat counted again.
 * @param {string} key
 */
function countAlone(key) {
  const added = add(key, 'add=1', 'add');
  if (added.status === 200) {
    const surplus = valueOf(added) - ownSum - 1;
    if (check(surplus, { 'each add counts once': (count) => count >= 0 && count <= addsInDoubt })) {
      addsInDoubt -= surplus;
    }
    ownSum = valueOf(added);
  } else if (added.status === 504) {
    addsInDoubt++;
  }
}

/**
 * Follows until the time is over, and then until it has heard the count of that moment.
 * @param {{prefix: string}} run
 */
export function follow({ prefix }) {
  const key = `${prefix}/count`;
  const end = exec.scenario.startTime + millis;
  /** @type {string | undefined} */
  let etag;
  let heard = 0;
  const hear = (/** @type {number} */ waitMillis) => {
    const answer = waitForChange(key, etag, waitMillis);
    if (answer.status === 200) {
      check(valueOf(answer), { 'each event has a higher count': (sum) => sum > heard });
      [etag, heard] = [etagOf(answer), valueOf(answer)];
    }
    return answer.status === 200;
  };
  for (let left = end - Date.now(); left > 0; left = end - Date.now()) {
    hear(Math.min(left, LONGEST_WAIT_MILLIS));
  }
  const last = valueOf(getLinearizable(key));
  check(heard, { 'no count is made up': (sum) => sum <= last });
  let isChanging = true;
  while (isChanging && heard < last) {
    isChanging = hear(LONGEST_WAIT_MILLIS);
  }
  check(heard, { 'the last count is heard': (sum) => sum >= last });
}
