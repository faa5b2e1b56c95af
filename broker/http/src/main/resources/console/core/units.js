/** Formats configuration values as text such as "7 days" or "1 GiB". Only the node parses such text. Pure. */
import { bytes, duration } from './format.js';

/** @type {[name: string, size: number][]} */
const TIMES = [['day', 86_400_000], ['hour', 3_600_000], ['minute', 60_000], ['second', 1000]];

/** @type {Record<string, number>} */
const TIME_SUFFIXES = { ms: 1, seconds: 1000, minutes: 60_000, hours: 3_600_000 };

const UNLIMITED = 2 ** 63 - 2 ** 12; // Long.MAX_VALUE, with a margin for rounding

/**
 * Derives the unit of a setting or quota from its key.
 * @param {string} key
 * @returns {{ kind: 'time', ms: number } | { kind: 'size', per: string } | undefined}
 */
function unitOf(key) {
  if (/bytes\.per\.second$|byte_rate$|throttled\.rate$/.test(key)) {
    return { kind: 'size', per: '/s' };
  }
  if (/[._]bytes(\.|$)|(buffer|receive)\.size$/.test(key)) {
    return { kind: 'size', per: '' };
  }
  const suffix = /\.(ms|seconds|minutes|hours)$/.exec(key)?.[1];
  return suffix ? { kind: 'time', ms: TIME_SUFFIXES[suffix] } : undefined;
}

/** @param {number} ms */
function timeText(ms) {
  const [name, size] = TIMES.find(([, step]) => ms >= step && ms % step === 0 && ms / step < 1000) ?? [];
  return size ? `${ms / size} ${name}${ms === size ? '' : 's'}` : duration(ms);
}

/**
 * Formats a value with its unit. Returns undefined if the key has no known unit or the value has a special meaning.
 * @param {string} key
 * @param {string | number | null} value
 */
export function withUnit(key, value) {
  const unit = unitOf(key);
  const number = value === null || value === '' ? NaN : Number(value);
  if (!unit || Number.isNaN(number)) {
    return undefined;
  }
  if (number >= UNLIMITED || (number === -1 && /^(log\.)?retention\./.test(key))) {
    return 'Unlimited';
  }
  if (number <= 0) {
    return undefined;
  }
  return unit.kind === 'time' ? timeText(number * unit.ms) : bytes(number).replace('.0 ', ' ') + unit.per;
}
