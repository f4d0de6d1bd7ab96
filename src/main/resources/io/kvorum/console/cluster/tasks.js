import { NodeName } from '../ring/picture.js';
import { bytes, duration, percent } from '../ui/format.js';
import { Badge, Card } from '../ui/parts.js';
import { h } from '../ui/preact.js';
import { isIdle, taskRows } from './task-rows.js';

/** @typedef {import('../node/types.js').Member} Member */
/** @typedef {import('./task-rows.js').Row} Row */

const COLUMNS = ['Task', 'Done', 'State', 'Rate', 'Time left'];

/** @param {{members: Member[], colour: (id: string) => string}} props */
export function Tasks({ members, colour }) {
  const { rows, omitted } = taskRows(members);
  return rows.length === 0 ? null : h(Card, { title: 'Long tasks' },
    h('table', { class: 'members tasks' },
      h('thead', null, h('tr', null, COLUMNS.map((column) => h('th', { scope: 'col' }, column)))),
      h('tbody', null, rows.map((task) => h(TaskRow, { task, colour })))),
    omitted > 0 && h('p', { class: 'muted' }, `${omitted} more are running. Those that are idle or furthest behind are shown.`));
}

/** @param {{task: Row, colour: (id: string) => string}} props */
function TaskRow({ task, colour }) {
  const { node, done, secondsLeft, command } = task;
  const kind = task.kind.replaceAll('_', '-');
  const cells = [
    // Rounding down keeps an unfinished task below 100%.
    done === null ? '–' : [percent(Math.floor(done * 100) / 100), h('progress', { value: done, 'aria-label': `Progress of the ${kind} on ${node}` })],
    h(State, { task }),
    `${bytes(task.bytesPerSecond)}/s`,
    secondsLeft === null ? '–' : duration(secondsLeft * 1000),
  ];
  return h('tr', null,
    h('th', { scope: 'row' }, kind, h('small', null, command ? `from ${command.address}` : h(NodeName, { id: node, colour }))),
    cells.map((cell, index) => h('td', { 'data-column': COLUMNS[index + 1] }, cell)));
}

/** @param {{task: Row}} props */
function State({ task }) {
  return isIdle(task)
    ? h(Badge, { tone: task.stalled ? 'bad' : 'warn' }, `${task.stalled ? 'stalled' : 'idle'} for ${duration(task.idleSeconds * 1000)}`)
    : h(Badge, { tone: 'good' }, task.throttled ? 'throttled' : 'running');
}
