import { Problem } from '../node/request.js';
import { bytes } from '../ui/format.js';
import { Notice, VERBATIM } from '../ui/parts.js';
import { h, useEffect, useLayoutEffect, useMemo, useRef, useState } from '../ui/preact.js';
import { mayDiscard, useUnsaved } from '../ui/unsaved.js';
import { LINE_END_NAMES, contentOf, draftOf, lostLineEnd, ttlOf, typeOfFile, withPastedLineEnds, withoutIndentation } from './draft.js';
import { ValueField } from './highlight.js';
import { isDocument } from './json.js';
import { remove, write } from './store.js';

/** @typedef {import('./store.js').Read} Read */
/** @typedef {import('./store.js').Outcome} Outcome */
/** @typedef {import('./draft.js').Draft} Draft */

/**
 * @typedef {object} ChangeProps
 * @property {string} name of the key
 * @property {Read} current the key as it is now, which may change while the form is open
 * @property {boolean} mayReserve whether this could be the key's first conditional write
 * @property {() => void} refresh reads the key again
 * @property {(outcome: Outcome | null) => void} close gets null when the user gave up
 */

/**
 * One change of a key, which stays tied to the version that the user saw when it began.
 * @param {ChangeProps} props
 * @param {() => void} [rebased] is called when the user ties the change to the present version instead
 */
function useChange({ current, mayReserve, refresh, close }, rebased) {
  const [base, setBase] = useState(current);
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState(/** @type {Problem | null} */ (null));

  /** @param {(base: Read) => Promise<Outcome>} send */
  async function submit(send) {
    if (busy) return;
    setBusy(true);
    setProblem(null);
    try {
      close(await send(base));
    } catch (failure) {
      if (!(failure instanceof Problem)) throw failure;
      setProblem(failure);
    } finally {
      setBusy(false);
      refresh();
    }
  }

  const changed = !busy && (current.etag ?? current.context) !== (base.etag ?? base.context);
  const rebase = () => { setBase(current); setProblem(null); rebased?.(); };
  const notices = [
    mayReserve && h(Notice, { tone: 'plain' },
      'A change from the console reserves the key. From then on, every read and write of it needs a majority of its replicas, even with ',
      h('code', null, 'r=one'), ' or ', h('code', null, 'w=one'), '. A cluster that keeps siblings reserves no keys.'),
    problem && h(Notice, { tone: 'bad' }, explained(problem, base)),
    changed && h(Notice, { tone: 'warn' },
      h('p', null, 'The key has changed since you began. Its present state is shown above.'),
      h('button', { type: 'button', onClick: rebase }, 'I have seen it, replace that instead')),
  ];
  return { submit, notices, busy, problem };
}

/**
 * @param {Problem} problem
 * @param {Read} base
 */
function explained(problem, base) {
  if (problem.code === 'precondition_failed') {
    return `Nothing was overwritten: ${base.versions.length === 0 ? 'a key of this name already exists' : 'the key is no longer as you saw it'}.`;
  }
  const unknown = problem.outcome === 'unknown' ? ' It is unknown whether the change was applied. Check the stored value before you try again.' : '';
  return `${problem.title} ${problem.message}${unknown}`;
}

/**
 * While `withheld`, the form is shown only if it has an edit that would be lost.
 * @param {ChangeProps & {from?: import('./store.js').Version, withheld: boolean, children?: import('../ui/preact.js').Children}} props
 */
export function Editor(props) {
  const { submit, notices, busy, problem } = useChange(props, adoptExpiry);
  const [initial, setInitial] = useState(() => draftOf(props.from));
  const wasDocument = useMemo(() => isDocument(initial.text), []);
  const [draft, setDraft] = useState(initial);
  const isEdited = Object.entries(draft).some(([name, value]) => value !== Reflect.get(initial, name));
  useUnsaved(isEdited);
  const isShown = isEdited || !props.withheld;
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  useLayoutEffect(() => /** @type {HTMLElement | null | undefined} */ (form.current?.querySelector('textarea, input'))?.focus(), [isShown]);
  useLayoutEffect(() => { form.current?.scrollIntoView({ block: 'nearest' }); }, [isShown, problem]);
  const change = (/** @type {Partial<Draft>} */ fields) => setDraft((before) => ({ ...before, ...fields }));
  const field = (/** @type {Event} */ event) => /** @type {HTMLInputElement} */ (event.currentTarget);

  /** @param {Event} event */
  function save(event) {
    event.preventDefault();
    submit(async (base) => write(props.name, base, await contentOf(draft), draft.ttl.trim()));
  }

  /** Unless the user has changed the field, it follows the write that is now to be replaced. */
  function adoptExpiry() {
    const values = props.current.versions.filter(({ kind }) => kind !== 'tombstone');
    if (values.length === 0 || draft.ttl !== initial.ttl) return;
    const ttl = ttlOf(values.find(({ expires }) => expires) ?? values[0]);
    setInitial({ ...initial, ttl });
    change({ ttl });
  }

  if (!isShown) return null;
  const fileSize = draft.file?.size ?? draft.uneditable?.bytes.length;
  const fileType = draft.format === 'file' && draft.file && typeOfFile(draft.file);
  const lost = lostLineEnd(draft);
  return h('form', { class: 'editor', ref: form, onSubmit: save },
    props.children,
    draft.format === 'file'
      ? h('label', null, fileSize === undefined ? 'File' : `File (now ${bytes(fileSize)}${fileType ? ` of ${fileType}` : ''})`,
        h('input', { type: 'file', onChange: (event) => change({ file: field(event).files?.[0] }) }))
      : h(ValueField, {
        text: draft.text,
        isJson: draft.format === 'json' || wasDocument,
        readOnly: busy,
        onInput: (event) => change({ text: field(event).value }),
        pasted: (text) => setDraft((before) => withPastedLineEnds(before, text)),
      }),
    lost && h(Notice, { tone: 'warn' },
      h('p', null, `The pasted ${LINE_END_NAMES[lost]} line ends will be saved as ${LINE_END_NAMES[draft.lineEnd]}. Only a file keeps mixed ones.`),
      h('button', { type: 'button', onClick: () => change({ lineEnd: lost }) }, `Save all as ${LINE_END_NAMES[lost]}`)),
    draft.format !== 'file' && draft.unindented && h('div', { class: 'row' },
      h('small', { class: 'grow' }, 'Indented for editing only. The document is stored on one line, with its own spacing.'),
      h('button', { type: 'button', onClick: () => setDraft(withoutIndentation) }, 'Edit as stored')),
    h('div', { class: 'row' },
      h('label', null, 'Store as',
        h('select', { value: draft.format, onChange: (/** @type {Event} */ event) => change({ format: /** @type {Draft['format']} */ (field(event).value) }) },
          h('option', { value: 'text' }, 'Text'), h('option', { value: 'json' }, 'JSON'), h('option', { value: 'file' }, 'File'))),
      h('label', { class: 'grow' }, 'Content type',
        h('input', { value: draft.contentType, placeholder: fileType || 'none', onInput: (event) => change({ contentType: field(event).value }), ...VERBATIM })),
      h('label', { class: 'grow' }, 'Expires after (such as 90s, 7d or keep)',
        h('input', { value: draft.ttl, placeholder: 'never', onInput: (event) => change({ ttl: field(event).value }), ...VERBATIM }))),
    draft.format === 'json' && draft.contentType && h('small', null, 'JSON with a content type is stored as text of that type. Empty the field to store a document.'),
    notices,
    h('div', { class: 'row' },
      h('button', { class: 'primary', 'aria-disabled': busy }, 'Save'),
      h('button', { type: 'button', onClick: () => mayDiscard() && props.close(null) }, 'Cancel')));
}

/** @param {ChangeProps} props */
export function Deletion(props) {
  const { submit, notices, busy } = useChange(props);
  const keep = useRef(/** @type {HTMLButtonElement | null} */ (null));
  useEffect(() => keep.current?.focus(), []);
  return h('div', { class: 'editor' },
    h('p', null, 'Delete this key? That cannot be undone.'),
    notices,
    h('div', { class: 'row' },
      h('button', { class: 'danger', 'aria-disabled': busy, onClick: () => submit((base) => remove(props.name, base)) }, 'Delete it'),
      h('button', { ref: keep, onClick: () => props.close(null) }, 'Keep it')));
}
