// What a status means, in words.
import { counted, list, nodeNames, percent } from '../ui/format.js';

/** @typedef {import('../node/types.js').Status} Status */
/** @typedef {import('../node/types.js').Member} Member */

/** The states of a node that runs, but on which the cluster cannot rely. */
const SICK = new Map([
  ['isolated', 'is isolated'],
  ['disk-hung', 'has a hung disk'],
  ['directory-replaced', 'has lost its data directory'],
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

/** Up to this many nodes with the same finding get a remark each. */
const MAX_SEPARATE = 3;

/**
 * @param {string} state
 * @param {number} nodes how many are in that state
 */
function inWords(state, nodes) {
  const words = SICK.get(state) ?? `is ${state}`;
  return nodes === 1 ? words : words.replace(/^is/, 'are').replace(/^has/, 'have');
}

/**
 * Groups members by a text, without those that have none.
 * @param {Member[]} members
 * @param {(member: Member) => string | null | undefined} keyOf
 */
function groups(members, keyOf) {
  /** @type {Map<string, Member[]>} */
  const found = new Map();
  for (const member of members) {
    const key = keyOf(member);
    if (key) found.set(key, [...found.get(key) ?? [], member]);
  }
  return [...found];
}

/** @param {Member[]} members */
function names(members) {
  return nodeNames(members.map(({ id }) => id));
}

/**
 * One clause for each zone that is down, and one for the other nodes of each state.
 * @param {Member[]} nodes
 */
function unwellNodes(nodes) {
  const lost = groups(nodes, ({ zone }) => zone).filter(([, inZone]) => inZone.length > 1 && inZone.every(({ state }) => state === 'down'));
  const others = nodes.filter(({ state, zone }) => state !== 'up' && !lost.some(([name]) => name === zone));
  return [
    ...lost.map(([zone, inZone]) => `Zone ${zone} is down (${inZone.length} nodes)`),
    ...groups(others, ({ state }) => state).map(([state, alike]) => `${names(alike)} ${inWords(state, alike.length)}`),
  ];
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
  const unwell = unwellNodes(nodes);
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
 * Whom each member cannot reach, by its own account. That others miss a node which is down goes without saying, unless one reaches it.
 * @param {Status} status
 * @returns {Map<string, string[]>} by the id of the caller
 */
export function missed({ nodes, joining }) {
  const members = [...nodes, ...joining];
  const telling = members.filter(({ unreachable }) => unreachable);
  const downForAll = members.filter(({ id, state }) => state === 'down' && telling.every(({ self, unreachable }) => self || unreachable?.includes(id)));
  return new Map(telling.map(({ id, unreachable }) => [id, (unreachable ?? []).filter((target) => !downForAll.some((down) => down.id === target))]));
}

/**
 * Who cannot reach whom. Members that miss the same nodes share a sentence.
 * @param {Status} status
 */
function cuts(status) {
  const targets = missed(status);
  const alike = groups([...status.nodes, ...status.joining], ({ id }) => targets.get(id)?.toSorted().join(' ')).map(([, callers]) => callers);
  const unlisted = alike.slice(2 * MAX_SEPARATE).flat();
  return [
    ...alike.slice(0, 2 * MAX_SEPARATE).map((callers) => `${names(callers)} cannot reach ${nodeNames(targets.get(callers[0].id) ?? [])}`),
    ...(unlisted.length > 0 ? [`${names(unlisted)} cannot reach some nodes either`] : []),
  ];
}

/**
 * The finding of each member or, if there are many, that of the first with the names of the others.
 * @param {Member[]} alike
 * @param {(member: Member) => string} finding
 */
function eachOrExample(alike, finding) {
  return alike.length > MAX_SEPARATE ? [`${finding(alike[0])} (also affected: ${names(alike.slice(1))})`] : alike.map(finding);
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
    ...groups(members, ({ state, detail }) => detail && state).flatMap(([, alike]) => eachOrExample(alike, ({ detail }) => `${detail}`)),
    ...groups(members, ({ voting }) => voting?.detail).map(([reason, alike]) => `${names(alike)}: ${reason}`),
    ...eachOrExample(members.filter(({ clock }) => clock?.detail), ({ id, clock }) => `${id}: ${clock?.detail}`),
    ...(accounts.size > 1 ? ['Account settings differ between nodes. Give all nodes the same access.accountsFile and jwt settings.'] : []),
    ...status.warnings,
  ];
}
