// What each replica holds, side by side.
import { NodeName } from '../ring/picture.js';
import { bytes, list, moment } from '../ui/format.js';
import { Badge, Countdown, Facts } from '../ui/parts.js';
import { h } from '../ui/preact.js';

/** @typedef {import('../node/types.js').Explanation} Explanation */
/** @typedef {import('../node/types.js').Replica} Replica */

/**
 * @param {Replica} replica
 * @returns {'good' | 'warn' | 'bad'}
 */
export function toneOf({ state }) {
  return state === 'current' ? 'good' : state === 'stale' ? 'warn' : 'bad';
}

/** @param {{explanation: Explanation, colour: (id: string) => string}} props */
export function Replicas({ explanation, colour }) {
  return h('div', { class: 'replicas' }, explanation.replicas.map((replica) =>
    h('section', { key: replica.node, class: `card replica ${toneOf(replica)}`, 'aria-label': `Replica ${replica.node}` },
      h('div', { class: 'card-head' }, h('h2', null, h(NodeName, { id: replica.node, colour })), h(Badge, { tone: toneOf(replica) }, replica.state)),
      replica.record
        ? h(Held, { record: replica.record, merged: explanation.merged })
        : h('p', { class: 'muted' }, replica.state === 'unknown' ? replica.detail : 'It holds nothing of this key.'),
      h(Mend, { replica, explanation }))));
}

/** @param {{replica: Replica, explanation: Explanation}} props */
function Mend({ replica, explanation }) {
  const keepers = explanation.hints.filter((hint) => hint.replica === replica.node).map(({ keeper }) => keeper);
  const text = {
    hint: `A hint waits for it at ${list(keepers)}, and is delivered as soon as this node takes it.`,
    move: 'It is a replica in the next layout. The move copies the key to it.',
    read_repair: 'The next read mends it (read repair). If nobody reads, anti-entropy does.',
  }[replica.mend ?? ''];
  return text && h('p', { class: 'mend' }, text);
}

/** @param {{record: import('../node/types.js').HeldRecord, merged: Explanation['merged']}} props */
function Held({ record, merged }) {
  const hidden = record.siblingCount - record.siblings.length;
  const clock = Object.entries(merged?.clock ?? record.clock).map(([actor, newest]) => {
    const seen = record.clock[actor] ?? 0;
    return h('div', null, h('code', null, `${actor}:${seen}`), seen < newest && h('mark', null, `latest: ${newest}`));
  });
  return [
    record.siblings.map((sibling) => h(Sibling, { sibling })),
    hidden > 0 && h('p', { class: 'muted' }, `It has ${hidden} more siblings.`),
    h(Facts, { rows: [['Clock', clock], record.promise ? ['Promise', h('code', { title: 'Conditional writes have reserved this key' }, record.promise)] : null] }),
  ];
}

/** @param {{sibling: import('../node/types.js').HeldSibling}} props */
function Sibling({ sibling: { kind, etag, timestamp, expires, value } }) {
  return [
    value && value.format !== 'base64'
      ? h('pre', { class: 'value' }, value.preview, value.truncated && h('span', { class: 'muted' }, ` … ${bytes(value.bytes)} in all`))
      : h('pre', { class: 'value muted' }, value ? `${value.contentType ?? 'bytes'}, ${bytes(value.bytes)}` : kind === 'expired' ? 'an expired value' : 'a tombstone: the mark of a delete'),
    h(Facts, {
      rows: [
        ['ETag', h('code', null, etag)],
        ['Timestamp', moment(timestamp)],
        kind === 'value' && expires ? ['Expires', ['in ', h(Countdown, { until: expires })]] : null,
      ],
    }),
  ];
}
