// One key: its value or its siblings, kept current by a watch, and the forms that change it.
import { moment } from '../ui/format.js';
import { usePolled, useWatch } from '../ui/live.js';
import { Badge, Countdown, Facts, Failure, KeyName, Loading, Notice } from '../ui/parts.js';
import { h, useEffect, useRef, useState } from '../ui/preact.js';
import { href } from '../ui/route.js';
import { Deletion, Editor } from './editor.js';
import { lockState } from './locks.js';
import { rateLimitState } from './rate-limit.js';
import { ABSENT, inspect, read } from './store.js';
import { Value, describe, download } from './value.js';

const WITHOUT_WATCH_MS = 3000;

/** @typedef {import('./store.js').Version} Version */
/** @typedef {import('./store.js').Outcome} Outcome */

/** @param {{name: string}} props */
export function KeyView({ name }) {
  const live = useWatch({ path: 'kv/', key: name }, () => refresh());
  const { data: current, problem, refresh } = usePolled((signal) => read(name, signal), live ? null : WITHOUT_WATCH_MS, []);
  const [form, setForm] = useState(/** @type {{kind: 'edit' | 'delete', from?: Version} | null} */ (null));
  const [outcome, setOutcome] = useState(/** @type {Outcome | null} */ (null));
  // An edited form keeps its text while a refused token hides the value.
  const lastRead = useRef(ABSENT);
  if (current) lastRead.current = current;
  const heading = useRef(/** @type {HTMLHeadingElement | null} */ (null));
  useEffect(() => heading.current?.focus(), []);

  /** @param {typeof form} next */
  function open(next) {
    setOutcome(null);
    setForm(next);
  }

  /** @param {Outcome | null} result */
  function close(result) {
    setForm(null);
    setOutcome(result);
    heading.current?.focus();
  }

  const versions = current?.versions ?? [];
  const hasOneValue = versions.length === 1;
  const { data: inspected } = usePolled((signal) => inspect(name, signal), null, [hasOneValue, form]);
  const reserved = hasOneValue && Boolean(inspected?.reserved);
  const mayReserve = versions.length <= 1 && !reserved;
  const isReadOnly = inspected?.writable === false;
  const edit = form || !inspected?.writable ? null : (/** @type {Version | undefined} */ from) => open({ kind: 'edit', from });
  return h('section', { class: 'card key-view' },
    h('div', { class: 'card-head' },
      h('h2', { ref: heading, tabindex: -1 }, h(KeyName, { text: name })),
      h('span', { class: 'row' },
        isReadOnly && h(Badge, { tone: 'plain' }, 'read-only'),
        live ? h(Badge, { tone: 'good' }, 'live') : !problem && h(Badge, { tone: 'plain' }, `read every ${WITHOUT_WATCH_MS / 1000} s`),
        h('a', { href: href('explain', { key: name }) }, 'Explain this key'))),
    h(Failure, { problem }),
    !current && !problem && h(Loading, { what: 'the value' }),
    outcome && outcome.etag === current?.etag && versions.length <= 1 && h(Notice, { tone: 'good' }, outcome.text),
    current && versions.length === 0 && h('p', { class: 'muted' }, 'This key has no value.'),
    versions.length > 1 && h(Notice, { tone: 'warn' },
      `${versions.length} siblings: these writes did not see each other, so all are kept. Merge them by editing one. What you save replaces them all.`),
    h('div', { class: versions.length > 1 ? 'siblings' : '' },
      versions.map((version) => h(VersionView, { name, version, etag: current?.etag, reserved, edit, remove: hasOneValue && (() => open({ kind: 'delete' })) }))),
    current && edit && versions.length === 0 && h('div', { class: 'row' }, h('button', { class: 'primary', onClick: () => edit(undefined) }, 'Create it')),
    edit && versions.length > 1 && h('div', { class: 'row' }, h('button', { onClick: () => open({ kind: 'delete' }) }, 'Delete all')),
    form?.kind === 'edit' && h(Editor, { name, withheld: !current || !inspected?.writable, current: lastRead.current, mayReserve, refresh, close, from: form.from }),
    current && inspected?.writable && form?.kind === 'delete' && h(Deletion, { name, current, mayReserve, refresh, close }));
}

/** @param {{name: string, version: Version, etag?: string | null, reserved: boolean, edit: ((from: Version) => void) | null, remove: (() => void) | false}} props */
function VersionView({ name, version, etag, reserved, edit, remove }) {
  const lock = version.kind === 'json' && lockState(name, JSON.parse(version.text), version.expires);
  const rateLimit = rateLimitState(version.text);
  const isValue = version.kind !== 'tombstone';
  return h('div', { class: 'version' },
    lock && h(Notice, { tone: 'plain' }, 'This is a lock, ', lock, '. Its holder notices a change only at its next renewal.'),
    rateLimit && h(Notice, { tone: 'plain' }, 'This is a rate limit, ', rateLimit, '.'),
    h(Value, { version }),
    h(Facts, {
      rows: [
        isValue && ['Type', describe(version)],
        ['Timestamp', [moment(version.timestamp), reserved && h('small', null, ' of the last write, or of a later read, as after a restart')]],
        isValue && ['Expires', version.expires ? [h('div', null, version.expires), 'in ', h(Countdown, { until: version.expires })] : 'never'],
        etag ? ['ETag', h('code', null, etag)] : null,
      ],
    }),
    isValue && h('div', { class: 'row' },
      edit && h('button', { class: 'primary', onClick: () => edit(version) }, 'Edit'),
      h('button', { onClick: () => download(name, version) }, 'Download'),
      edit && remove && h('button', { onClick: remove }, 'Delete')));
}
