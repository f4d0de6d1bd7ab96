import { NodeName } from '../ring/picture.js';
import { bytes, number, percent } from '../ui/format.js';
import { Badge } from '../ui/parts.js';
import { h } from '../ui/preact.js';
import { toneOf } from './health.js';

const COLUMNS = ['Node', 'State', 'Share', 'Keys', 'Memory', 'Disk'];

/** @param {{members: import('../node/types.js').Member[], colour: (id: string) => string}} props */
export function Members({ members, colour }) {
  return h('table', { class: 'members' },
    h('thead', null, h('tr', null, COLUMNS.map((column) => h('th', { scope: 'col' }, column)))),
    h('tbody', null, members.map((member) => h(Row, { key: member.id, member, colour }))));
}

/** @param {{member: import('../node/types.js').Member, colour: (id: string) => string}} props */
function Row({ member, colour }) {
  const { diskUsedBytes: disk, diskFreeBytes: free, storage } = member;
  const room = free === null ? null : Math.max(0, free - (storage?.reserveBytes ?? 0));
  // Newer nodes show their part of a move among the tasks.
  const copied = member.tasks ? undefined : member.copied;
  const cells = [
    [h(Badge, { tone: toneOf(member) }, member.state), h('small', null, copied === undefined ? member.version : `${percent(copied)} copied`)],
    percent(member.share),
    member.keys === null ? '–' : number(member.keys),
    storage?.engine === 'disk'
      ? 'records on disk'
      : h(Usage, { label: `Memory of ${member.id}`, used: member.memoryUsedBytes, limit: member.memoryLimitBytes }),
    h(Usage, { label: `Disk of ${member.id}`, used: disk, limit: disk === null || room === null ? null : disk + room }),
  ];
  return h('tr', null,
    h('th', { scope: 'row' }, h(NodeName, { id: member.id, colour }), member.self && h('span', { class: 'self' }, ' serves this page'),
      h('small', null, member.address, member.zone && ` · ${member.zone}`),
      member.quotas?.some(({ full, limitBytes }) => full && limitBytes > 0) && h(Badge, { tone: 'warn' }, 'quota used up')),
    // On a phone the row becomes a block, and each cell shows its column's name.
    cells.map((cell, index) => h('td', { 'data-column': COLUMNS[index + 1] }, cell)));
}

/** @param {{label: string, used: number | null, limit: number | null}} props */
function Usage({ label, used, limit }) {
  if (used === null) return '–';
  return [
    bytes(used),
    limit !== null && h('span', { class: 'limit' }, ` of ${bytes(limit)}`),
    limit !== null && h('progress', { value: used, max: limit, class: used > 0.8 * limit ? 'bad' : '', 'aria-label': label }),
  ];
}
