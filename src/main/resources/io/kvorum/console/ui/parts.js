// What all pages are built of.
import { nodeTime } from '../node/request.js';
import { duration, visible } from './format.js';
import { h, useEffect, useLayoutEffect, useRef, useState } from './preact.js';

/** @typedef {import('./preact.js').Children} Children */
/** @typedef {'good' | 'warn' | 'bad' | 'plain'} Tone */

/** @param {{title: Children, aside?: Children, class?: string, children?: Children}} props */
export function Card(props) {
  return h('section', { class: `card ${props.class ?? ''}` }, h('div', { class: 'card-head' }, h('h2', null, props.title), props.aside), props.children);
}

/** @param {{tone: Tone, children?: Children}} props */
export function Badge({ tone, children }) {
  return h('span', { class: `badge ${tone}` }, children);
}

/** @param {{tone: Tone, children?: Children}} props */
export function Notice({ tone, children }) {
  return h('div', { class: `notice ${tone}`, role: tone === 'bad' ? 'alert' : 'status' }, children);
}

/** @param {{what: string}} props */
export function Loading({ what }) {
  return h('p', { class: 'muted', role: 'status' }, `Asking the node for ${what}…`);
}

/** @param {{text: string}} props */
export function KeyName({ text }) {
  return h('bdi', { class: 'key-name' }, visible(text));
}

/** @param {{rows: ([string, Children] | null | false)[]}} props */
export function Facts({ rows }) {
  return h('dl', { class: 'facts' }, rows.map((row) => row && [h('dt', null, row[0]), h('dd', null, row[1])]));
}

/** @param {{children?: Children}} props */
export function Command({ children }) {
  return h('code', { class: 'command' }, children);
}

/**
 * Counts down by the node's clock.
 * @param {{until: string}} props
 */
export function Countdown({ until }) {
  const [now, setNow] = useState(nodeTime);
  useEffect(() => {
    const timer = setInterval(() => setNow(nodeTime()), 1000);
    return () => clearInterval(timer);
  }, []);
  return h('time', { datetime: until, title: until }, duration(Date.parse(until) - now));
}

/**
 * Says what went wrong, and what to do about it.
 * @param {{problem: import('../node/request.js').Problem | null, children?: Children}} props
 */
export function Failure({ problem, children }) {
  if (!problem) return null;
  if (problem.status === 401) return h('p', { class: 'muted' }, 'This needs a token. Enter one above.');
  const advice = problem.code === 'forbidden' ? 'Use a token that has this right.' : problem.retryable && 'The console keeps trying.';
  return h(Notice, { tone: 'bad' }, h('p', null, h('strong', null, problem.title), ' ', problem.message), h('p', null, advice, ' ', children));
}

/**
 * The text of a form's field.
 * @param {Event} submit
 * @param {string} id
 */
export function fieldOf(submit, id) {
  const form = /** @type {HTMLFormElement} */ (submit.currentTarget);
  return /** @type {HTMLInputElement} */ (form.elements.namedItem(id)).value;
}

/**
 * A field for a parameter of the page's address. It follows the address, and keeps its focus meanwhile.
 * @param {{id: string, text: string, placeholder?: string, required?: boolean}} props
 */
export function AddressField({ text, ...attributes }) {
  const field = useRef(/** @type {HTMLInputElement | null} */ (null));
  useLayoutEffect(() => { if (field.current) field.current.value = text; }, [text]);
  return h('input', { ref: field, ...attributes, ...VERBATIM });
}

/** Phones would otherwise correct keys and values as if they were prose. */
export const VERBATIM = /** @type {const} */ ({ autocomplete: 'off', autocapitalize: 'off', spellcheck: false });
