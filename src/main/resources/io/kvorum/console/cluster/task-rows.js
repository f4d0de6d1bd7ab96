// Which long tasks get a row.

/** @typedef {import('../node/types.js').Member} Member */
/** @typedef {import('../node/types.js').Task & {node: string}} Row */

/** Shorter pauses are normal between two steps. */
const NOTABLE_IDLE_SECONDS = 30;
const MAX_OF_A_KIND = 6;
const EXAMPLES = 3;

/** @param {Row} task */
export function isIdle(task) {
  return task.idleSeconds >= NOTABLE_IDLE_SECONDS;
}

/**
 * The tasks to show, by kind. Of many of a kind, only those that are idle or furthest behind.
 * @param {Member[]} members
 */
export function taskRows(members) {
  const all = members.flatMap(({ id, tasks }) => (tasks ?? []).map((task) => ({ ...task, node: id })));
  const rows = [...new Set(all.map(({ kind }) => kind))].flatMap((kind) => {
    const alike = all.filter((task) => task.kind === kind);
    return alike.length <= MAX_OF_A_KIND
      ? alike
      : alike.sort((a, b) => Number(isIdle(b)) - Number(isIdle(a)) || (a.done ?? 0) - (b.done ?? 0)).slice(0, EXAMPLES);
  });
  return { rows, omitted: all.length - rows.length };
}
