/** The form that resets the committed offsets of a consumer group. */
import { component, input, label, option, output, p, select, useState } from '../core/elements.js';
import { call, Failure, url } from '../core/api.js';
import { optionalNumber } from '../core/form.js';
import { plural, timestamp } from '../core/format.js';
import { parseTime, TIME_HINT } from '../core/parse-time.js';
import { toast } from '../parts/toast.js';
import { FormDialog } from '../parts/dialog.js';

const MODES = [['earliest', 'Earliest: consume all records again'], ['latest', 'Latest: skip all unconsumed records'], ['time', 'Timestamp'], ['offset', 'Offset']];

export const ResetOffsets = component((/** @type {{ group: Api.Group, reload: () => void, onClose: () => void }} */ { group, reload, onClose }) => {
  const topics = [...new Set(group.partitions.map(({ topic }) => topic))];
  const [mode, setMode] = useState('earliest');
  const [text, setText] = useState('');
  const timeMs = mode === 'time' ? parseTime(text) : undefined;
  /** @param {Record<string, string>} fields */
  const reset = async (fields) => {
    if (mode === 'time' && timeMs === undefined) {
      throw new Failure(`“${text}” is not a valid time. ${TIME_HINT}`, 400);
    }
    const to = { time: `time:${timeMs}`, offset: text }[mode] ?? mode;
    const topic = fields.topic.trim();
    await call('POST', url(['groups', group.id, 'offsets']), { body: { to, topic, partition: optionalNumber(fields.partition) } });
    toast(`The offsets of ${group.id} in ${topic} were reset to ${timeMs === undefined ? to : timestamp(timeMs)}.`);
    reload();
    onClose();
  };
  return FormDialog(
    { title: 'Reset offsets', label: 'Reset', onSubmit: reset, onClose },
    group.members.length > 0 &&
      p({ class: 'hint' }, `The group has ${plural(group.members.length, 'active member')}. Stop all consumers first, because their commits would overwrite the reset.`),
    label('Topic', topics.length > 0 ? select({ name: 'topic' }, topics.map((topic) => option({ value: topic }, topic))) : input({ name: 'topic', required: true, spellcheck: false })),
    label('Partition', input({ name: 'partition', type: 'number', min: 0, placeholder: 'all', required: mode === 'offset' })),
    label('Reset to', select({ value: mode, onChange: (event) => setMode(event.currentTarget.value) }, MODES.map(([value, name]) => option({ value }, name)))),
    mode === 'time' &&
      label(
        'Timestamp',
        input({ value: text, required: true, placeholder: '14:05, 2026-12-20 14:05, 15 min ago', onInput: (event) => setText(event.currentTarget.value) }),
        output(timeMs === undefined ? '' : new Date(timeMs).toString().slice(0, 24)),
      ),
    mode === 'offset' && label('Offset', input({ value: text, type: 'number', min: 0, required: true, onInput: (event) => setText(event.currentTarget.value) })),
  );
});
