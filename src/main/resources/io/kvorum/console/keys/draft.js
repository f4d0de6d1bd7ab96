// What the editor holds, and how that becomes a value without changing what the user did not touch.
import { Problem } from '../node/request.js';
import { indented, isDocument, spacedLike } from './json.js';

const MOST_INDENTED = 100_000;

/** @typedef {import('./store.js').Version} Version */
/** @typedef {import('./store.js').Content} Content */

/**
 * @typedef {object} Draft
 * @property {'text' | 'json' | 'file'} format
 * @property {string} text with the line ends of a text area, which are line feeds
 * @property {string} [unindented] the stored document, if it was indented for the editor
 * @property {string} lineEnd of the stored value
 * @property {string} [contentType] of the stored text
 * @property {Version} [uneditable] the stored value, if a text area cannot hold it
 * @property {File} [file] the one that the user has chosen
 * @property {string} ttl
 */

/**
 * @param {Version} [version] to begin with
 * @returns {Draft}
 */
export function draftOf(version) {
  if (!version) return { format: 'text', text: '', lineEnd: '\n', ttl: '' };
  const { kind, text, contentType, expires } = version;
  const ttl = expires ? 'keep' : '';
  const lineEnd = text.includes('\r') ? '\r\n' : '\n';
  const typed = text.replaceAll('\r\n', '\n');
  // A text area would make mixed line ends uniform, so such a text is treated as a file.
  if (kind === 'bytes' || typed.includes('\r') || typed.replaceAll('\n', lineEnd) !== text) {
    return { format: 'file', text: '', lineEnd: '\n', uneditable: version, ttl };
  }
  return { format: kind === 'json' ? 'json' : 'text', ...readable(typed), lineEnd, contentType, ttl };
}

/** @param {string} text */
function isOneLine(text) {
  return !text.trim().includes('\n');
}

/**
 * Indents a document of one line. One of several lines keeps the layout that its author chose.
 * @param {string} stored
 */
function readable(stored) {
  if (!isOneLine(stored) || !isDocument(stored)) return { text: stored };
  const text = indented(stored, MOST_INDENTED);
  return isOneLine(text) || text.length > MOST_INDENTED ? { text: stored } : { text, unindented: stored };
}

/**
 * Takes the editor's indentation out again, so that the draft is stored as it is shown.
 * @param {Draft} draft
 * @returns {Draft}
 */
export function withoutIndentation({ unindented, ...draft }) {
  const { text } = draft;
  // Invalid JSON stays as it was typed: without its white space, [1 2] would become the valid [12].
  return { ...draft, text: unindented && !isOneLine(text) && isDocument(text) ? spacedLike(text, unindented) : text };
}

/**
 * @param {Draft} draft
 * @returns {Promise<Content>}
 */
export async function contentOf(draft) {
  const { format, text, unindented, lineEnd, contentType, uneditable, file } = draft;
  if (format === 'file') {
    if (file) return fileContent(file);
    if (!uneditable) throw new Problem({ title: 'No file is chosen', detail: 'Choose one, or enter text' });
    return uneditable.kind === 'json' ? jsonContent(uneditable.text) : bytesContent(uneditable.bytes, uneditable.contentType);
  }
  if (uneditable && !text) {
    throw new Problem({ title: 'No text is entered', detail: 'The stored value cannot be edited as text. Enter a new one, or choose File to keep it' });
  }
  if (format === 'text' && unindented && !isOneLine(text) && !isDocument(text)) {
    throw new Problem({ title: 'The text is no longer JSON', detail: 'Its indentation cannot be taken out again. Correct it, or choose Edit as stored' });
  }
  const value = withoutIndentation(draft).text.replaceAll('\n', lineEnd);
  return format === 'json' ? jsonContent(value) : envelope({ value, contentType });
}

/** @param {File} file */
async function fileContent(file) {
  // The node would parse a raw body of this type, and keep only the JSON in it.
  if (file.type === 'application/json') return bytesContent(new Uint8Array(await file.arrayBuffer()), file.type);
  return { body: file, type: file.type || 'application/octet-stream', raw: true };
}

/**
 * @param {Uint8Array} bytes
 * @param {string} [contentType]
 */
function bytesContent(bytes, contentType) {
  return envelope({ valueBase64: btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')), contentType });
}

/** @param {string} json */
function jsonContent(json) {
  return { body: json, type: 'application/json', raw: true };
}

/** @param {{value?: string, valueBase64?: string, contentType?: string}} fields */
function envelope(fields) {
  return { body: JSON.stringify(fields), type: 'application/json', raw: false };
}
