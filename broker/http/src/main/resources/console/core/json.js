/** Indents JSON token by token, so that large numbers keep their precision. Pure. */

const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s"{}[\],:]+/y;
const SPACE = /\s*/y;

/**
 * Returns the text with one member per line, or undefined if it is not a JSON object or array.
 * @param {string} text
 */
export function indentJson(text) {
  if (!/^\s*[{[]/.test(text)) {
    return undefined;
  }
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  /** @type {string[]} */
  const out = [];
  let depth = 0;
  let opened = false;
  const line = () => out.push('\n', '  '.repeat(depth));
  for (let at = 0; at < text.length; ) {
    SPACE.lastIndex = at;
    SPACE.exec(text);
    TOKENS.lastIndex = SPACE.lastIndex;
    const token = TOKENS.exec(text)?.[0];
    if (token === undefined) {
      break;
    }
    at = TOKENS.lastIndex;
    const closes = token === '}' || token === ']';
    if (closes) {
      depth--;
    }
    if (opened !== closes) {
      line();
    }
    out.push(token === ':' ? ': ' : token);
    opened = token === '{' || token === '[';
    if (opened) {
      depth++;
    }
    if (token === ',') {
      line();
    }
  }
  return out.join('');
}
