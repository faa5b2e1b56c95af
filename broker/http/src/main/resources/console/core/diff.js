/** Compares two texts line by line. Pure. */

const CONTEXT_LINES = 3;
const MAX_CELLS = 16_000_000; // 32 MB; a larger change is shown as one replacement

/** @typedef {{ sign: '+' | '-' | ' ', text: string }} Line */

/** @type {(sign: Line['sign'], lines: string[]) => Line[]} */
const marked = (sign, lines) => lines.map((text) => ({ sign, text }));

/**
 * Keeps the longest common subsequence.
 * @type {(before: string[], after: string[]) => Line[]}
 */
function align(before, after) {
  if (before.length * after.length > MAX_CELLS) {
    return [...marked('-', before), ...marked('+', after)];
  }
  // common[i][j] is the length of that subsequence from before[i] and after[j] onward.
  const common = Array.from({ length: before.length + 1 }, () => new Uint16Array(after.length + 1));
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      common[i][j] = before[i] === after[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  /** @type {Line[]} */
  const lines = [];
  let [i, j] = [0, 0];
  while (i < before.length && j < after.length) {
    const sign = before[i] === after[j] ? ' ' : common[i + 1][j] >= common[i][j + 1] ? '-' : '+';
    lines.push({ sign, text: sign === '+' ? after[j] : before[i] });
    i += sign === '+' ? 0 : 1;
    j += sign === '-' ? 0 : 1;
  }
  return [...lines, ...marked('-', before.slice(i)), ...marked('+', after.slice(j))];
}

/** @type {(before: string, after: string) => Line[]} */
export function diffLines(before, after) {
  const [left, right] = [before.split('\n'), after.split('\n')];
  const shorter = Math.min(left.length, right.length);
  let [head, tail] = [0, 0];
  while (head < shorter && left[head] === right[head]) {
    head++;
  }
  while (head + tail < shorter && left.at(-1 - tail) === right.at(-1 - tail)) {
    tail++;
  }
  const changed = align(left.slice(head, left.length - tail), right.slice(head, right.length - tail));
  return [...marked(' ', left.slice(0, head)), ...changed, ...marked(' ', left.slice(left.length - tail))];
}

/**
 * Splits a diff into runs of lines. A run is `distant` if it has several lines, and none is near a change.
 * @type {(lines: Line[]) => { distant: boolean, lines: Line[] }[]}
 */
export function hunks(lines) {
  /** @type {ReturnType<typeof hunks>} */
  const runs = [];
  lines.forEach((line, at) => {
    const distant = lines.slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1).every(({ sign }) => sign === ' ');
    if (runs.at(-1)?.distant !== distant) {
      runs.push({ distant, lines: [] });
    }
    runs[runs.length - 1].lines.push(line);
  });
  return runs.map((run) => ({ ...run, distant: run.distant && run.lines.length > CONTEXT_LINES }));
}
