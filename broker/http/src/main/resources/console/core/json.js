/** Indents JSON without reading its values, so that a number of 20 digits keeps them all. Pure. */

const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s"{}[\],:]+/y;
const SPACE = /\s*/y;

/** The text with a line for each member, or undefined when it is no JSON object or list. */
export function indented(text) {
  if (!/^\s*[{[]/.test(text)) {
    return undefined;
  }
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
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
