/** Reads times as people write them. Pure. */
const AGO = /^(\d+(?:\.\d+)?)\s*(s|sec|seconds?|m|min|minutes?|h|hours?|d|days?)(?:\s+ago)?$/;
const MS = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const CLOCK = /^(?:(yesterday|today)\s+)?(\d{1,2}):(\d{2})(?::(\d{2})(?:\.(\d{1,3}))?)?$/;
const LOCAL = /^(\d{4})-(\d{2})-(\d{2})(?:[ t](\d{1,2}):(\d{2})(?::(\d{2})(?:\.(\d{1,3}))?)?)?$/;
const ZONED = /^\d{4}-\d{2}-\d{2}[t ]\d{2}:\d{2}.*(z|[+-]\d{2}:?\d{2})$/;

const fraction = (digits) => Number((digits ?? '').padEnd(3, '0'));

/**
 * "14:05" (the last time that it was so late), "yesterday 14:05", "2026-12-20 14:05", "15 min ago", a time of ISO 8601, or milliseconds since 1970.
 * Gives milliseconds since 1970, or undefined for anything else.
 */
export function readMoment(given, nowMs = Date.now()) {
  const text = given.trim().toLowerCase();
  const ago = AGO.exec(text);
  if (ago) {
    return Math.round(nowMs - Number(ago[1]) * MS[ago[2][0]]);
  }
  if (/^\d{11,15}$/.test(text)) {
    return Number(text);
  }
  const clock = CLOCK.exec(text);
  if (clock) {
    const [, day, hours, minutes, seconds = 0, rest] = clock;
    if (hours > 23 || minutes > 59 || seconds > 59) {
      return undefined;
    }
    const at = new Date(nowMs);
    at.setHours(hours, minutes, seconds, fraction(rest));
    if (day === 'yesterday' || (!day && at.getTime() > nowMs)) {
      at.setDate(at.getDate() - 1);
    }
    return at.getTime();
  }
  const local = LOCAL.exec(text);
  if (local) {
    const [year, month, day, hours = 0, minutes = 0, seconds = 0] = local.slice(1, 7).map((part) => (part === undefined ? undefined : Number(part)));
    const at = new Date(year, month - 1, day, hours, minutes, seconds, fraction(local[7]));
    return at.getMonth() === month - 1 && at.getDate() === day ? at.getTime() : undefined;
  }
  const zoned = ZONED.test(text) ? Date.parse(text.toUpperCase().replace(' ', 'T')) : NaN;
  return Number.isNaN(zoned) ? undefined : zoned;
}
