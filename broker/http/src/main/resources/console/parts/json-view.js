/** Shows indented JSON with colors and folding. It works on the text, so large numbers keep their precision. */
import { button, component, pre, span, useMemo, useState } from '../core/elements.js';

const MAX_LINES = 10_000; // more elements render slowly, so longer JSON stays plain
const TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*"?:?|[^\s"{}[\],:]+)/;

/** @param {string} token */
const kindOf = (token) => (token[0] !== '"' ? 'json-scalar' : token.endsWith('":') ? 'json-name' : 'json-string');

/** @param {string} text */
export const colored = (text) => text.split(TOKEN).map((part, index) => (index % 2 === 0 ? part : span({ class: kindOf(part) }, part)));

/**
 * Maps each line that opens an object or array to the line that closes it.
 * @param {string[]} lines
 */
function closingLines(lines) {
  /** @type {Map<number | undefined, number>} */
  const ends = new Map();
  /** @type {number[]} */
  const open = [];
  lines.forEach((line, index) => {
    if (/[{[]$/.test(line)) {
      open.push(index);
    } else if (/^ *[}\]]/.test(line)) {
      ends.set(open.pop(), index);
    }
  });
  return ends;
}

/** `text` is the result of `indentJson`, or its start. */
export const JsonView = component((/** @type {{ text: string }} */ { text }) => {
  const lines = useMemo(() => text.split('\n'), [text]);
  const ends = useMemo(() => closingLines(lines), [lines]);
  const [folded, setFolded] = useState(/** @type {Record<number, boolean>} */ ({}));
  if (lines.length > MAX_LINES) {
    return pre({ class: 'content', tabIndex: 0 }, text);
  }
  /** @param {number} at */
  const Fold = (at) => button({ type: 'button', class: 'fold', 'aria-label': lines[at].trim(), 'aria-expanded': !folded[at], onClick: () => setFolded({ ...folded, [at]: !folded[at] }) });
  const rows = [];
  for (let at = 0; at < lines.length; at++) {
    const end = ends.get(at) ?? at;
    rows.push(span({ key: at, class: 'json-line' }, end > at && Fold(at), colored(lines[at]), folded[at] && ` … ${lines[end].trim()}`));
    at = folded[at] ? end : at;
  }
  return pre({ class: 'content json', tabIndex: 0 }, rows);
});
