/** Parses times that users type. Pure. */
const AGO = /^(\d+(?:\.\d+)?)\s*(s|sec|seconds?|m|min|minutes?|h|hours?|d|days?)(?:\s+ago)?$/;
/** @type {Record<string, number>} */
const UNIT_MS = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const CLOCK = /^(?:(yesterday|today)\s+)?(\d{1,2}):(\d{2})(?::(\d{2})(?:\.(\d{1,3}))?)?$/;
const LOCAL = /^(\d{4})-(\d{2})-(\d{2})(?:[ t](\d{1,2}):(\d{2})(?::(\d{2})(?:\.(\d{1,3}))?)?)?$/;
const ZONED = /^\d{4}-\d{2}-\d{2}[t ]\d{2}:\d{2}.*(z|[+-]\d{2}:?\d{2})$/;

export const TIME_HINT = 'Enter a time such as 14:05, yesterday 14:05, 2026-12-20 14:05 or 15 min ago.';

/** @param {string | undefined} digits */
const toNumber = (digits) => Number(digits ?? 0);

/** @param {string | undefined} fraction */
const toMillis = (fraction) => Number((fraction ?? '').padEnd(3, '0'));

/**
 * Parses "14:05" (its most recent occurrence), "yesterday 14:05", "2026-12-20 14:05", "15 min ago", ISO 8601 or epoch milliseconds.
 * @param {string} input
 * @returns {number | undefined} epoch milliseconds, or undefined if the input is invalid
 */
export function parseTime(input, nowMs = Date.now()) {
  const text = input.trim().toLowerCase();
  const ago = AGO.exec(text);
  if (ago) {
    return Math.round(nowMs - Number(ago[1]) * UNIT_MS[ago[2][0]]);
  }
  if (/^\d{11,15}$/.test(text)) {
    return Number(text);
  }
  const clock = CLOCK.exec(text);
  if (clock) {
    const day = clock[1];
    const [hours, minutes, seconds] = clock.slice(2, 5).map(toNumber);
    if (hours > 23 || minutes > 59 || seconds > 59) {
      return undefined;
    }
    const date = new Date(nowMs);
    date.setHours(hours, minutes, seconds, toMillis(clock[5]));
    if (day === 'yesterday' || (!day && date.getTime() > nowMs)) {
      date.setDate(date.getDate() - 1);
    }
    return date.getTime();
  }
  const local = LOCAL.exec(text);
  if (local) {
    const [year, month, day, hours, minutes, seconds] = local.slice(1, 7).map(toNumber);
    const date = new Date(year, month - 1, day, hours, minutes, seconds, toMillis(local[7]));
    return date.getMonth() === month - 1 && date.getDate() === day ? date.getTime() : undefined;
  }
  const zoned = ZONED.test(text) ? Date.parse(text.toUpperCase().replace(' ', 'T')) : NaN;
  return Number.isNaN(zoned) ? undefined : zoned;
}
