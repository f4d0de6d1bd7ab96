import { getJson } from '../node/request.js';
import { RingPicture, colours } from '../ring/picture.js';
import { counted, visible } from '../ui/format.js';
import { usePolled } from '../ui/live.js';
import { Card, Failure, Loading, Notice } from '../ui/parts.js';
import { h } from '../ui/preact.js';
import { href } from '../ui/route.js';
import { Commands } from './commands.js';
import { markOf, missed, remarks, tolerance, toneOf, verdict } from './health.js';
import { Members } from './members.js';
import { Plots } from './plots.js';
import { Tasks } from './tasks.js';

const EVERY_MS = 2000;
/** Among more nodes, a line between every two would hide the broken ones. */
const MAX_FULLY_LINKED = 12;

/** @typedef {import('../node/types.js').Status} Status */

/**
 * @param {AbortSignal} signal
 * @returns {Promise<Status & {at: number}>}
 */
async function loadStatus(signal) {
  // The members count when they are asked, however long the answer then waits for a silent one.
  const at = Date.now();
  return { ...await getJson({ path: 'cluster/status' }, signal), at };
}

export function ClusterPage() {
  const { data: status, problem } = usePolled(loadStatus, EVERY_MS, []);
  const failure = h(Failure, { problem },
    problem?.code === 'forbidden' && h('a', { href: href('keys') }, 'Or look at the keys that this token may read.'),
    problem?.code === 'unreachable' && status && h(OtherConsoles, { status }));
  if (!status) return [h('h1', null, 'Cluster'), problem ? failure : h(Loading, { what: 'the members' })];
  const members = [...status.nodes, ...status.joining];
  const colour = colours(members.map(({ id }) => id));
  return [
    h('h1', null, 'Cluster ', h('span', { class: 'muted' }, status.cluster)),
    problem ? failure : h(Verdict, { status }),
    h('div', { class: `stack ${problem ? 'outdated' : ''}` },
      status.move && h(Move, { move: status.move }),
      h(Tasks, { members, colour }),
      h('div', { class: 'columns ring-first' },
        h(Ring, { status, colour }),
        h('div', { class: 'stack' },
          h(Quorums, { status }),
          h(Card, { title: 'Members' }, h(Members, { members, colour })))),
      h(Plots, { sample: status }),
      h(Commands, { status })),
  ];
}

/** @param {{status: Status}} props */
function OtherConsoles({ status }) {
  const others = status.nodes.filter(({ self, address }) => !self && URL.canParse(`http://${address}`));
  return [
    'What you see below is its last answer. ',
    others.length > 0 && 'Every member has a console: ',
    others.map(({ id, address }) => [h('a', { href: `${location.protocol}//${address}/console/` }, id), ' ']),
  ];
}

/** @param {{status: Status}} props */
function Verdict({ status }) {
  const { tone, text } = verdict(status);
  const all = remarks(status);
  return h(Notice, { tone }, h('p', null, h('strong', null, text)), all.length > 0 && h('ul', null, all.map((remark) => h('li', null, visible(remark)))));
}

/** @param {{move: NonNullable<Status['move']>}} props */
function Move({ move }) {
  return h(Card, { title: 'The layout is changing' },
    h('p', null, move.summary),
    h('progress', { 'aria-label': 'Keys copied', ...(move.copied !== null && { value: move.copied }) }),
    move.detail && h('p', { class: 'muted' }, move.detail));
}

/** @param {{status: Status}} props */
function Quorums({ status }) {
  const { n, w, r } = status.layout;
  const figures = [
    [`N = ${n}`, `${n === 1 ? 'copy' : 'copies'} of each key`],
    [`W = ${w}`, `${w === 1 ? 'stores' : 'store'} each write`],
    [`R = ${r}`, `${r === 1 ? 'answers' : 'answer'} each read`],
    [tolerance(status), 'may fail'],
  ];
  return h('ul', { class: 'figures' }, figures.map(([figure, meaning]) => h('li', { class: 'card' }, h('strong', null, figure), ' ', meaning)));
}

/** @param {Status} status */
function links(status) {
  const members = [...status.nodes, ...status.joining];
  const isSmall = members.length <= MAX_FULLY_LINKED;
  const targets = isSmall ? new Map(members.map(({ id, unreachable }) => [id, unreachable])) : missed(status);
  const all = members.flatMap((one, index) => members.slice(0, index).map((other) => ({
    from: one.id,
    to: other.id,
    broken: Boolean(targets.get(one.id)?.includes(other.id) || targets.get(other.id)?.includes(one.id)),
  })));
  return isSmall ? all : all.filter(({ broken }) => broken);
}

/** @param {{status: Status, colour: (id: string) => string}} props */
function Ring({ status, colour }) {
  /** @type {{data: import('../node/types.js').Ring | null}} */
  const { data: ring } = usePolled((signal) => getJson({ path: 'cluster/ring' }, signal), null, [status.epoch]);
  const members = [...status.nodes, ...status.joining];
  const nodes = members.map((member) => ({ ...member, tone: toneOf(member), mark: markOf(member), caption: member.state }));
  return h(Card, { title: 'The ring', aside: h('a', { href: href('explain') }, 'Find a key on it') },
    h(RingPicture, { label: `The ring of ${counted(members.length, 'node')}`, nodes, tokens: ring?.tokens ?? [], colour, links: links(status) }),
    h('p', { class: 'muted' }, 'Each key hashes to a point on the ring. ',
      status.layout.n === 1 ? 'The next node clockwise keeps it. ' : `The next ${status.layout.n} nodes clockwise${status.layout.zones ? ', spread over the zones,' : ''} keep it. `,
      'There is no leader: any node takes any request.'));
}
