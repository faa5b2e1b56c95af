/** Numbers, sizes and times as people read them. Pure. */
const whole = new Intl.NumberFormat('en');
const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });
const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
export const NOTHING = '–';

export const count = (number) => (Number.isFinite(number) ? whole.format(number) : NOTHING);

/** 12.3K rather than 12,345. */
export const about = (number) => (Number.isFinite(number) ? compact.format(number) : NOTHING);

/** `many(1, 'topic')` is "1 topic", `many(2, 'topic')` "2 topics". */
export const many = (number, noun, plural = `${noun}s`) => `${count(number)} ${number === 1 ? noun : plural}`;

export function bytes(number) {
  if (!Number.isFinite(number)) {
    return NOTHING;
  }
  const unit = number < 1024 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log2(number) / 10));
  const value = number / 1024 ** unit;
  return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${UNITS[unit]}`;
}

export const rate = (number) => (Number.isFinite(number) ? `${bytes(number)}/s` : NOTHING);

const STEPS = [['d', 86_400_000], ['h', 3_600_000], ['min', 60_000], ['s', 1000]];

/** The two largest units: "3 min 5 s". */
export function duration(ms) {
  if (!Number.isFinite(ms)) {
    return NOTHING;
  }
  const first = STEPS.findIndex(([, step]) => ms >= step);
  if (first < 0) {
    return `${ms < 10 && ms % 1 !== 0 ? ms.toFixed(1) : Math.round(ms)} ms`;
  }
  const [unit, step] = STEPS[first];
  const [nextUnit, nextStep] = STEPS[first + 1] ?? [];
  const rest = nextStep ? Math.floor((ms % step) / nextStep) : 0;
  return `${Math.floor(ms / step)} ${unit}${rest > 0 ? ` ${rest} ${nextUnit}` : ''}`;
}

const two = (number) => String(number).padStart(2, '0');

export const day = (ms) => {
  const at = new Date(ms);
  return `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())}`;
};

export const clock = (ms) => {
  const at = new Date(ms);
  return `${two(at.getHours())}:${two(at.getMinutes())}`;
};

/** The same to the second. */
export const clockSeconds = (ms) => `${clock(ms)}:${two(new Date(ms).getSeconds())}`;

/** To the millisecond, in the reader's time zone. */
export const moment = (ms) => `${clockSeconds(ms)}.${String(new Date(ms).getMilliseconds()).padStart(3, '0')}`;

/** With the day, unless that is today. */
export const when = (ms, nowMs = Date.now()) => (day(ms) === day(nowMs) ? moment(ms) : `${day(ms)} ${moment(ms)}`);

/** What the node says begins small and has no full stop. */
export const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?…]$/.test(text) ? '' : '.');
