// What a status means, in words.
import { counted, list, percent } from '../ui/format.js';

/** @typedef {import('../node/types.js').Status} Status */
/** @typedef {import('../node/types.js').Member} Member */

/** The states of a node that runs, but on which the cluster cannot rely. */
const SICK = new Map([
  ['isolated', 'is isolated'],
  ['disk-hung', 'has a hung disk'],
  ['disk-slow', 'has a slow disk'],
  ['disk-full', 'has a full disk'],
  ['memory-full', 'has no memory left'],
]);

const FULL = ['disk-full', 'memory-full'];
/** A full or slow node still serves reads and deletes, so it must not look like these. */
const SILENT = ['down', 'isolated', 'disk-hung'];

/** @param {string} state */
function hasFailed(state) {
  return state === 'down' || SICK.has(state);
}

/** @param {string} state */
function inWords(state) {
  return SICK.get(state) ?? `is ${state === 'older-version' ? 'of an older version' : state}`;
}

/**
 * @param {Pick<Member, 'state'>} member
 * @returns {'good' | 'warn' | 'bad'}
 */
export function toneOf({ state }) {
  return state === 'up' ? 'good' : SILENT.includes(state) ? 'bad' : 'warn';
}

/** @param {Pick<Member, 'state'>} member */
export function markOf({ state }) {
  return state === 'up' ? '✓' : SILENT.includes(state) ? '✕' : SICK.has(state) ? '!' : '…';
}

/** @param {Status} status */
function lackOfQuorum({ nodes, withoutQuorum: { read, write } }) {
  const onlyFull = read === 0 && nodes.some(({ state }) => FULL.includes(state)) && !nodes.some(({ state }) => SILENT.includes(state));
  return onlyFull
    ? `${percent(write)} of the keys cannot take new values. Reads and deletes still work.`
    : `${percent(write)} of the keys have no quorum for writes, and ${percent(read)} none for reads.`;
}

/**
 * @param {Status} status
 * @returns {{tone: 'good' | 'warn' | 'bad', text: string}}
 */
export function verdict(status) {
  const { nodes, withoutQuorum } = status;
  const unwell = nodes.filter(({ state }) => state !== 'up').map(({ id, state }) => `${id} ${inWords(state)}`);
  if (withoutQuorum.read > 0 || withoutQuorum.write > 0) {
    const lacking = lackOfQuorum(status);
    return { tone: 'bad', text: unwell.length > 0 ? `${list(unwell)}. ${lacking}` : lacking };
  }
  if (unwell.length > 0) return { tone: 'warn', text: `${list(unwell)}. Every key still has a quorum.` };
  if (cuts(status).length > 0) return { tone: 'warn', text: 'All nodes are up, but not all reach each other.' };
  const allUp = nodes.length === 1 ? 'The only node is up' : `All ${nodes.length} nodes are up`;
  return remarks(status).length > 0 ? { tone: 'warn', text: `${allUp}, but the cluster needs attention.` } : { tone: 'good', text: `${allUp}.` };
}

/**
 * Which failures every kind of request can stand, beyond the members that are down or sick now.
 * @param {Status} status
 */
export function tolerance({ tolerates, nodes }) {
  const kinds = Object.values(tolerates);
  const least = Math.min(...kinds.map((kind) => kind.nodes));
  const noun = nodes.some(({ state }) => hasFailed(state)) ? 'other node' : 'node';
  return least === 0 ? `No ${noun}` : `${counted(least, noun)}${kinds.every(({ zone }) => zone) ? ' or a zone' : ''}`;
}

/**
 * Who cannot reach whom, by each member's own account.
 * @param {Status} status
 */
function cuts({ nodes, joining }) {
  const members = [...nodes, ...joining];
  return members.flatMap((target) => {
    const callers = members.filter(({ unreachable }) => unreachable?.includes(target.id)).map(({ id }) => id);
    return callers.length > 0 ? [`${list(callers)} cannot reach ${target.id}`] : [];
  });
}

/**
 * All that an operator should look at, one sentence each.
 * @param {Status} status
 */
export function remarks(status) {
  const members = [...status.nodes, ...status.joining];
  const accounts = new Set(members.filter(({ epoch }) => epoch !== null).map((member) => member.accounts));
  return [
    ...cuts(status),
    ...members.flatMap(({ detail }) => detail ?? []),
    ...members.flatMap(({ id, voting, clock }) => [voting?.detail, clock?.detail].flatMap((text) => (text ? [`${id}: ${text}`] : []))),
    ...(accounts.size > 1 ? ['Account settings differ between nodes. Give all nodes the same access.accountsFile and jwt settings.'] : []),
    ...status.warnings,
  ];
}
