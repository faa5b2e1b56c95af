/** Formats numbers, sizes and times for display. Pure. */

/** @typedef {number | null | undefined} OptionalNumber */

const fullFormat = new Intl.NumberFormat('en');
const compactFormat = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });
const SIZE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const UNKNOWN = '–';

/**
 * @param {OptionalNumber} value
 * @returns {value is number}
 */
export const isNumber = (value) => Number.isFinite(value);

/** @param {OptionalNumber} number */
export const count = (number) => (isNumber(number) ? fullFormat.format(number) : UNKNOWN);

/**
 * Formats 12,345 as "12.3K".
 * @param {OptionalNumber} number
 */
export const compact = (number) => (isNumber(number) ? compactFormat.format(number) : UNKNOWN);

/**
 * Formats a count with its noun: "1 topic", "2 topics".
 * @type {(number: OptionalNumber, noun: string) => string}
 */
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

/**
 * Formats a stored number of records. The node counts offsets, which erased and compacted records and transaction markers also have.
 * @param {OptionalNumber} offsets
 */
export const recordCount = (offsets) => (offsets ? `at most ${count(offsets)}` : count(offsets));

/** @param {OptionalNumber} number */
export function bytes(number) {
  if (!isNumber(number)) {
    return UNKNOWN;
  }
  const unit = number < 1024 ? 0 : Math.min(SIZE_UNITS.length - 1, Math.floor(Math.log2(number) / 10));
  const value = number / 1024 ** unit;
  return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${SIZE_UNITS[unit]}`;
}

/** @param {OptionalNumber} number */
export const rate = (number) => (isNumber(number) ? `${bytes(number)}/s` : UNKNOWN);

/** @type {[unit: string, ms: number][]} */
const TIME_UNITS = [['d', 86_400_000], ['h', 3_600_000], ['min', 60_000], ['s', 1000]];

/**
 * Formats a duration with its two largest units: "3 min 5 s".
 * @param {OptionalNumber} ms
 */
export function duration(ms) {
  if (!isNumber(ms)) {
    return UNKNOWN;
  }
  const first = TIME_UNITS.findIndex(([, step]) => ms >= step);
  if (first < 0) {
    return `${ms < 10 && ms % 1 !== 0 ? ms.toFixed(1) : Math.round(ms)} ms`;
  }
  const [unit, step] = TIME_UNITS[first];
  const [nextUnit, nextStep] = TIME_UNITS[first + 1] ?? [];
  const rest = nextStep ? Math.floor((ms % step) / nextStep) : 0;
  return `${Math.floor(ms / step)} ${unit}${rest > 0 ? ` ${rest} ${nextUnit}` : ''}`;
}

/** @param {number} number */
const twoDigits = (number) => String(number).padStart(2, '0');

// Dates and times use the browser's time zone.

/** @param {number} ms */
export const day = (ms) => {
  const date = new Date(ms);
  return `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())}`;
};

/** @param {number} ms */
export const clock = (ms) => {
  const date = new Date(ms);
  return `${twoDigits(date.getHours())}:${twoDigits(date.getMinutes())}`;
};

/** @param {number} ms */
export const clockSeconds = (ms) => `${clock(ms)}:${twoDigits(new Date(ms).getSeconds())}`;

/** @param {number} ms */
const clockMillis = (ms) => `${clockSeconds(ms)}.${String(new Date(ms).getMilliseconds()).padStart(3, '0')}`;

/**
 * Returns whether a number is within the range of dates. A producer can send any 64-bit timestamp, such as one in nanoseconds.
 * @param {number} ms
 */
export const isDate = (ms) => !Number.isNaN(new Date(ms).getTime());

/** @param {number} ms a record's timestamp, which is -1 if it has none */
export function dateAndTime(ms) {
  if (ms === -1) {
    return 'none';
  }
  return isDate(ms) ? `${day(ms)} ${clockMillis(ms)}` : `${ms.toExponential(2)} ms`;
}

/**
 * Formats a timestamp, omitting the date if it is today.
 * @param {number} ms
 */
export const timestamp = (ms) => (day(ms) === day(Date.now()) ? clockMillis(ms) : dateAndTime(ms));

/**
 * Ends a message from the node with a period, and capitalizes it unless it starts with a key, field or other identifier. A single word that is
 * followed by a verb is an identifier, as in "flush must be one of".
 * @param {string} text
 */
export function sentence(text) {
  const startsWithProse = /^(?:there |it |[a-z]+(?:-replicated)?,? (?!(?:must|is|has|cannot|requires|exceeds|may|needs)\b))/.test(text);
  return (startsWithProse ? text.charAt(0).toUpperCase() + text.slice(1) : text) + (/[.!?…]$/.test(text) ? '' : '.');
}
