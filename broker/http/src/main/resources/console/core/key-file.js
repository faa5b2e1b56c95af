/**
 * Reads keys by the rules of `braid erase --keys-file`. It runs in the browser, so the file's other columns never reach the broker. A misread key
 * would survive its erasure unnoticed, so ambiguous text is an error. Pure.
 */

const MAX_BYTES = 16 << 20;
const EXACT = 'or select "Each line is exactly one key"';

/** @type {(condition: boolean, problem: string) => void} */
function check(condition, problem) {
  if (!condition) {
    throw new Error(problem);
  }
}

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark.
 * @param {File} file
 */
export async function readText(file) {
  check(file.size <= MAX_BYTES, `${file.name} exceeds 16 MiB. Split the file.`);
  const bytes = new Uint8Array(await file.arrayBuffer());
  const encoding = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[bytes.subarray(0, 2).join()] ?? 'utf-8';
  const text = new TextDecoder(encoding).decode(bytes);
  check(!text.includes('\uFFFD') && !text.includes('\0'), `${file.name} is not valid Unicode text. Save it as UTF-8 text or CSV.`);
  return text;
}

/**
 * Splits CSV as in RFC 4180. Also accepts `="007"`, with which exports preserve leading zeros.
 * @type {(text: string, separators: string) => string[][]}
 */
function rowsOf(text, separators) {
  const cell = new RegExp(`(?: *=?"([^"]*(?:""[^"]*)*)" *|([^\r\n${separators}]*))(?:([${separators}])|\r\n?|\n|$)`, 'gy');
  /** @type {string[][]} */
  const rows = [[]];
  for (const [, quoted, plain, separator] of text.replace(/^sep=.(?=[\r\n])/, '').matchAll(cell)) {
    rows[rows.length - 1].push((quoted?.replaceAll('""', '"') ?? plain).replace(/^[\s\u200B]+|(?<![\s\u200B])[\s\u200B]+$/g, ''));
    if (!separator) {
      rows.push([]);
    }
  }
  return rows;
}

/** @type {(rows: string[][], column: number, width: number, advice: string) => string[]} */
const keysOf = (rows, column, width, advice) =>
  rows.flatMap((row, at) => {
    const key = row[column] ?? '';
    check(!row.slice(width).some(Boolean), `Row ${at + 1} has too many columns. ${advice}.`);
    check(!/^\d(?:[.,]\d+)?e\+\d+$/i.test(key), `Row ${at + 1} has a number that a spreadsheet has rounded. Export the column as text, ${EXACT}.`);
    check(!/^['"‘“„]|[\r\n]/.test(key), `Row ${at + 1} has a quotation mark that may not belong to the key. Remove it, ${EXACT}.`);
    check(key === key.normalize(), `Row ${at + 1} has a decomposed character, which would not match its usual form. Convert the file to Unicode NFC, ${EXACT}.`);
    return key ? [key] : [];
  });

/**
 * Reads the column below a header, which title rows may precede.
 * @type {(text: string, header: string) => string[]}
 */
function readColumn(text, header) {
  /** @param {string} name */
  const isHeader = (name) => name.toLowerCase() === header.toLowerCase();
  for (const separator of ',;\t|') {
    const rows = rowsOf(text, separator);
    const start = rows.findIndex((row) => row.some(isHeader));
    if (start >= 0) {
      const names = rows[start];
      check(names.filter(isHeader).length === 1, `Several columns have the header ${header}. Rename one.`);
      const data = rows.map((row, at) => (at < start || row.join('\n') === names.join('\n') ? [] : row));
      return keysOf(data, names.findIndex(isHeader), names.length, 'Quote the values that contain a separator');
    }
  }
  throw new Error(`No column has the header ${header}.`);
}

/**
 * Quotes the integers first, because parsing would round large ones.
 * @type {(text: string) => string[]}
 */
function readArray(text) {
  let keys;
  try {
    keys = JSON.parse(text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|(-?\d+)/g, (token, integer) => (integer ? `"${integer}"` : token)));
  } catch {
    keys = undefined;
  }
  check(Array.isArray(keys) && keys.every((key) => typeof key === 'string'), `The keys start with [ but are not a JSON array of strings or integers. Correct them, ${EXACT}.`);
  return keys;
}

/** @type {(text: string, options: { column: string, exact: boolean }) => string[]} */
export function parseKeys(text, { column, exact }) {
  if (exact) {
    check(!column, 'A column cannot be combined with exact lines. Clear one of the two.');
    return text.split(/[\r\n]/).filter(Boolean);
  }
  if (column) {
    return readColumn(text, column);
  }
  return /^\s*\[/.test(text) ? readArray(text) : keysOf(rowsOf(text, ',;\t|'), 0, 1, `Enter the header of the keys' column, ${EXACT}`);
}
