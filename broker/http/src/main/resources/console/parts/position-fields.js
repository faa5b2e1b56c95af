/** The form fields that select a position in one or all partitions of a topic. */
import { component, input, label, option, p, select, useState } from '../core/elements.js';
import { parseTime, TimeField } from './time-field.js';

/** `ends` are the choices that need no further input, as the API's value and a title. The first is the default. */
export const PositionFields = component((/** @type {{ title: string, ends: string[][] }} */ { title, ends }) => {
  const [mode, setMode] = useState(ends[0][0]);
  const modes = [...ends, ['time', 'Timestamp'], ['offset', 'Offset']];
  return [
    label('Partition', input({ name: 'partition', type: 'number', min: 0, placeholder: 'all', required: mode === 'offset' })),
    label(title, select({ name: 'mode', value: mode, onChange: (event) => setMode(event.currentTarget.value) }, modes.map(([value, name]) => option({ value }, name)))),
    mode === 'time' && TimeField(),
    mode === 'offset' && label('Offset', input({ name: 'offset', type: 'number', min: 0, required: true })),
  ];
});

/**
 * Returns the selected position in the API's syntax.
 * @param {Record<string, string>} fields
 */
export const positionOf = async ({ mode, time, offset }) => (mode === 'time' ? `time:${new Date(await parseTime(time)).toISOString()}` : (offset ?? mode));

/**
 * Repeats the selection in a confirmation.
 * @param {string} partition empty for all
 * @param {string} position in the API's syntax
 */
export const SelectedPosition = (partition, position) =>
  p(`Position: ${position.replace(/^time:/, '').replace(/^\d+$/, 'offset $&')}, in ${partition ? `partition ${partition}` : 'all partitions'}`);
