// A key explained, every second. The page neither reads nor watches the key, because either would repair what it is meant to show.
import { read } from '../keys/store.js';
import { Problem, getJson } from '../node/request.js';
import { RingPicture, colours } from '../ring/picture.js';
import { list, visible } from '../ui/format.js';
import { usePolled } from '../ui/live.js';
import { AddressField, Card, Failure, KeyName, Loading, Notice, fieldOf } from '../ui/parts.js';
import { h, useEffect, useRef, useState } from '../ui/preact.js';
import { href } from '../ui/route.js';
import { changes } from './changes.js';
import { Replicas, toneOf } from './replicas.js';
import { Walk } from './walk.js';

const EVERY_MS = 1000;
const MOST_CHANGES = 8;

/** @typedef {import('../node/types.js').Explanation} Explanation */
/** @typedef {{members: {id: string, zone?: string | null}[], tokens: import('../node/types.js').Token[]}} Surroundings */

/** @param {{query: URLSearchParams}} props */
export function ExplainPage({ query }) {
  const key = query.get('key') ?? '';

  /** @param {Event} event */
  function submit(event) {
    event.preventDefault();
    location.hash = href('explain', { key: fieldOf(event, 'key') });
  }

  return [
    h('div', { class: 'title' },
      h('h1', null, 'Explain ', key ? h(KeyName, { text: key }) : 'a key'),
      h('form', { class: 'row', onSubmit: submit },
        h('label', { class: 'grow' }, 'Key', h(AddressField, { id: 'key', text: key, required: true })),
        h('button', { class: 'primary' }, 'Explain'))),
    key
      ? h(Explained, { key, name: key })
      : h(Card, { title: 'Where does a key live?' },
        h('p', null, 'Enter any key, or ', h('a', { href: href('keys') }, 'choose one'), '. You will see which nodes keep it and why, what each of them holds, and whether they agree.'),
        h('p', { class: 'muted' }, 'Then stop a node, write the key, and start the node again: its replica catches up before your eyes.')),
  ];
}

/**
 * The rest of the cluster, which only a token with the right `monitor` may see.
 * @param {AbortSignal} signal
 * @returns {Promise<Surroundings>}
 */
async function loadSurroundings(signal) {
  const { nodes, joining = [] } = await getJson({ path: 'cluster/nodes' }, signal);
  const { tokens } = await getJson({ path: 'cluster/ring' }, signal);
  return { members: [...nodes, ...joining], tokens };
}

/** @param {{name: string}} props */
function Explained({ name }) {
  /** @type {{data: Explanation | null, problem: Problem | null, refresh: () => void}} */
  const { data: explanation, problem, refresh } = usePolled((signal) => getJson({ path: 'cluster/explain/', key: name }, signal), EVERY_MS, []);
  const { data: surroundings } = usePolled(loadSurroundings, 15_000, [explanation?.replicas.map(({ node }) => node).join()]);
  if (!explanation) return problem ? h(Failure, { problem }) : h(Loading, { what: 'the replicas' });

  const { hash, present, next, replicas, agreement } = explanation;
  const met = [...present.tokens, ...(next?.tokens ?? [])].map(({ node, zone }) => ({ id: node, zone }));
  const members = [...new Map([...met, ...(surroundings?.members ?? [])].map((member) => [member.id, member])).values()];
  const colour = colours(members.map(({ id }) => id));
  /** @type {import('../ring/picture.js').RingNode[]} */
  const nodes = members.map((member) => {
    const replica = replicas.find(({ node }) => node === member.id);
    return replica
      ? { ...member, tone: toneOf(replica), mark: String(present.replicas.indexOf(member.id) + 1 || '+'), caption: replica.state }
      : { ...member, tone: 'plain', mark: '', caption: 'no replica', faint: true };
  });
  const tone = explanation.read.outcome === 'unavailable' ? 'bad' : agreement === 'agree' ? 'good' : 'warn';
  return [
    problem ? h(Failure, { problem }, 'What you see below is its last answer.') : h(Notice, { tone },
      h('strong', null, visible(explanation.summary)),
      h(Repair, { explanation, refresh })),
    h('div', { class: `stack ${problem ? 'outdated' : ''}` },
      h(Replicas, { explanation, colour }),
      h('div', { class: 'columns ring-first' },
        h(Card, { title: 'On the ring' },
          h(RingPicture, { label: `The key's replicas on the ring: ${list(present.replicas)}`, nodes, tokens: surroundings?.tokens ?? [], colour, hash })),
        h('div', { class: 'stack' },
          h(Card, { title: 'Why these nodes', aside: h('span', { class: 'muted' }, `clockwise from the key, with N = ${present.n}`) }, h(Walk, { hash, walk: present, colour })),
          next && h(Card, { title: 'After the move', aside: h('span', { class: 'muted' }, `with N = ${next.n}`) }, h(Walk, { hash, walk: next, colour })),
          h(Changes, { explanation })))),
  ];
}

/** @param {{explanation: Explanation, refresh: () => void}} props */
function Repair({ explanation, refresh }) {
  const [failure, setFailure] = useState('');
  const answering = explanation.replicas.filter(({ node, state }) => state !== 'unknown' && explanation.present.replicas.includes(node));
  async function repair() {
    try {
      await read(explanation.key, undefined, { r: String(answering.length) });
      setFailure('');
    } catch (problem) {
      if (!(problem instanceof Problem)) throw problem;
      setFailure(`${problem.title} ${problem.message}`);
    }
    refresh();
  }

  return answering.some(({ state }) => state === 'stale') && [
    h('div', null, h('button', { class: 'primary', onClick: repair }, 'Read it, and watch the repair')),
    failure && h('p', { role: 'alert' }, failure),
  ];
}

/** @param {{explanation: Explanation}} props */
function Changes({ explanation }) {
  const last = useRef(explanation);
  const [log, setLog] = useState(/** @type {{at: string, text: string}[]} */ ([]));
  useEffect(() => {
    const news = changes(last.current, explanation).map((text) => ({ at: explanation.at, text }));
    last.current = explanation;
    if (news.length > 0) setLog((earlier) => [...earlier, ...news].slice(-MOST_CHANGES));
  }, [explanation]);

  return h(Card, { title: 'As it happens', aside: h('a', { href: href('keys', { key: explanation.key }) }, 'Open the value') },
    log.length === 0 && h('p', { class: 'muted' }, 'Nothing has changed yet. This page asks every second, and repairs nothing by itself.'),
    h('div', { role: 'log', class: 'changes' }, log.map(({ at, text }) =>
      h('div', { key: at + text }, h('time', { datetime: at }, new Date(at).toLocaleTimeString('en-GB')), ' ', text))));
}
