/** A field for a point in time. The node parses the text, so that it means the same as on the command line. */
import { component, input, label, output, useEffect, useState } from '../core/elements.js';
import { get, url } from '../core/api.js';
import { useLoad } from '../core/load.js';

/** @import { Loaded } from '../core/load.js' */

const TYPING_PAUSE_MS = 300;

/** @param {string} text */
const timeUrl = (text) => url(['time'], { text, zone: Intl.DateTimeFormat().resolvedOptions().timeZone });

/**
 * Returns the epoch milliseconds of a time in the browser's time zone, or throws a Failure.
 * @param {string} text
 */
export const parseTime = async (text) => /** @type {Api.Time} */ (await get(timeUrl(text))).time;

/** The form field `time`, followed by the date that its text means. */
export const TimeField = component((/** @type {{ initial?: string }} */ { initial = '' }) => {
  const [text, setText] = useState(initial);
  const [settled, setSettled] = useState(initial);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  /** @type {Loaded<Api.Time>} */
  const { data } = useLoad(text && text === settled ? timeUrl(text) : undefined);
  return label(
    'Timestamp',
    input({ name: 'time', value: text, required: true, size: 30, placeholder: '14:05, 2026-12-20 14:05, 15 min ago', onInput: (event) => setText(event.currentTarget.value) }),
    output(data ? new Date(data.time).toString().slice(0, 24) : ''),
  );
});
