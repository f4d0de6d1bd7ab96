// What the editor holds, and how that becomes a value without changing what the user did not touch.
import { Problem } from '../node/request.js';
import { indented, isDocument, spacedLike } from './json.js';

const MOST_INDENTED = 100_000;
/** @type {Record<string, string>} */
export const LINE_END_NAMES = { '\n': 'LF', '\r\n': 'CRLF', '\r': 'CR' };

/** @typedef {import('./store.js').Version} Version */
/** @typedef {import('./store.js').Content} Content */

/**
 * @typedef {object} Draft
 * @property {'text' | 'json' | 'file'} format
 * @property {string} text with the line ends of a text area, which are line feeds
 * @property {string} [unindented] the stored document, if it was indented for the editor
 * @property {string} lineEnd with which every line is saved
 * @property {string[]} [pastedLineEnds] which the text area has turned into line feeds
 * @property {string} contentType empty for none
 * @property {Version} [uneditable] the stored value, if a text area cannot hold it
 * @property {File} [file] the one that the user has chosen
 * @property {string} ttl
 */

/**
 * @param {Version} [version] to begin with
 * @returns {Draft}
 */
export function draftOf(version) {
  if (!version) return { format: 'text', text: '', lineEnd: '\n', contentType: '', ttl: '' };
  const { kind, text, contentType = '' } = version;
  const ttl = ttlOf(version);
  const lineEnd = text.includes('\r') ? '\r\n' : '\n';
  const typed = text.replaceAll('\r\n', '\n');
  // A text area would make mixed line ends uniform, so such a text is treated as a file.
  if (kind === 'bytes' || typed.includes('\r') || typed.replaceAll('\n', lineEnd) !== text) {
    return { format: 'file', text: '', lineEnd: '\n', contentType, uneditable: version, ttl };
  }
  return { format: kind === 'json' ? 'json' : 'text', ...readable(typed), lineEnd, contentType, ttl };
}

/**
 * What the expiry field holds to leave the expiry as it is.
 * @param {Version} version
 */
export function ttlOf({ expires }) {
  return expires ? 'keep' : '';
}

/**
 * @param {Draft} draft
 * @param {string} pasted as it came, before the text area took it
 * @returns {Draft}
 */
export function withPastedLineEnds(draft, pasted) {
  return { ...draft, pastedLineEnds: [...new Set([...(draft.pastedLineEnds ?? []), ...(pasted.match(/\r\n?|\n/g) ?? [])])] };
}

/**
 * A pasted line end that saving would change, if there is one.
 * @param {Draft} draft
 */
export function lostLineEnd(draft) {
  const other = draft.pastedLineEnds?.find((lineEnd) => lineEnd !== draft.lineEnd);
  return other && draft.format !== 'file' && withoutIndentation(draft).text.includes('\n') ? other : null;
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
  const { format, text, unindented, lineEnd, uneditable, file } = draft;
  const contentType = draft.contentType.trim() || undefined;
  if (format === 'file') {
    if (file) return fileContent(file, contentType);
    if (!uneditable) throw new Problem({ title: 'No file is chosen', detail: 'Choose one, or enter text' });
    return uneditable.kind === 'json' ? jsonContent(uneditable.text, contentType) : bytesContent(uneditable.bytes, contentType);
  }
  if (uneditable && !text) {
    throw new Problem({ title: 'No text is entered', detail: 'The stored value cannot be edited as text. Enter a new one, or choose File to keep it' });
  }
  if (format === 'text' && unindented && !isOneLine(text) && !isDocument(text)) {
    throw new Problem({ title: 'The text is no longer JSON', detail: 'Its indentation cannot be taken out again. Correct it, or choose Edit as stored' });
  }
  const value = withoutIndentation(draft).text.replaceAll('\n', lineEnd);
  return format === 'json' ? jsonContent(value, contentType) : envelope({ value, contentType });
}

/** @param {File} file */
export function typeOfFile(file) {
  return file.type || 'application/octet-stream';
}

/**
 * @param {File} file
 * @param {string} [type]
 */
async function fileContent(file, type = typeOfFile(file)) {
  // The node would parse a raw JSON body, and keep only the JSON in it. A type that the user entered may not fit into a header.
  if (type === 'application/json' || type !== typeOfFile(file)) return bytesContent(new Uint8Array(await file.arrayBuffer()), type);
  return { body: file, type, raw: true };
}

/**
 * @param {Uint8Array} bytes
 * @param {string} [contentType]
 */
function bytesContent(bytes, contentType) {
  return envelope({ valueBase64: btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')), contentType });
}

/**
 * A document cannot have a content type. So JSON that has one is stored as text, which the node does not check.
 * @param {string} json
 * @param {string} [contentType]
 */
function jsonContent(json, contentType) {
  if (!contentType) return { body: json, type: 'application/json', raw: true };
  try {
    JSON.parse(json);
  } catch (failure) {
    throw new Problem({ title: 'The text is not JSON', detail: `${/** @type {Error} */ (failure).message}. Correct it, or store it as Text` });
  }
  return envelope({ value: json, contentType });
}

/** @param {{value?: string, valueBase64?: string, contentType?: string}} fields */
function envelope(fields) {
  return { body: JSON.stringify(fields), type: 'application/json', raw: false };
}
