/** The form that sets from where on a group reads. */
import { component, input, label, option, output, p, select, useState } from '../core/elements.js';
import { call, Failure, url } from '../core/api.js';
import { many, when } from '../core/format.js';
import { readMoment } from '../core/moment.js';
import { note } from '../parts/notes.js';
import { Question } from '../parts/sheet.js';

const PLACES = [['earliest', 'the beginning: it reads all again'], ['latest', 'the end: it skips what it has not read'], ['time', 'a time'], ['offset', 'an offset']];

export const ResetOffsets = component(({ group, reload, onClose }) => {
  const topics = [...new Set(group.partitions.map(({ topic }) => topic))];
  const [place, setPlace] = useState('earliest');
  const [text, setText] = useState('');
  const atMs = place === 'time' ? readMoment(text) : undefined;
  const set = async (fields) => {
    if (place === 'time' && atMs === undefined) {
      throw new Failure(`“${text}” is not a time such as 14:05, yesterday 14:05, 2026-12-20 14:05 or 15 min ago.`, { status: 400 });
    }
    const to = { time: `time:${atMs}`, offset: text }[place] ?? place;
    const partition = fields.get('partition');
    const topic = fields.get('topic').trim();
    await call('POST', url(['groups', group.id, 'offsets']), { body: { to, topic, ...(partition === '' ? {} : { partition: Number(partition) }) } });
    note(`${group.id} goes on in ${topic} from ${place === 'time' ? when(atMs) : place === 'offset' ? `offset ${text}` : place === 'earliest' ? 'the beginning' : 'the end'}.`);
    reload();
    onClose();
  };
  return Question(
    { title: 'Set where the group reads', label: 'Set', act: set, onClose },
    group.members.length > 0 && p({ class: 'hint' }, `${many(group.members.length, 'member')} read at the moment. Stop them first: what they commit would undo this.`),
    label('Topic', topics.length > 0 ? select({ name: 'topic' }, topics.map((topic) => option({ value: topic }, topic))) : input({ name: 'topic', required: true, spellcheck: false })),
    label('Partition', input({ name: 'partition', type: 'number', min: 0, placeholder: 'all', required: place === 'offset' })),
    label('It goes on from', select({ value: place, onChange: (event) => setPlace(event.target.value) }, PLACES.map(([value, name]) => option({ value }, name)))),
    place === 'time' && label('Time', input({ value: text, required: true, placeholder: '14:05, 2026-12-20 14:05, 15 min ago', onInput: (event) => setText(event.target.value) }), output(atMs === undefined ? '' : new Date(atMs).toString().slice(0, 24))),
    place === 'offset' && label('Offset', input({ value: text, type: 'number', min: 0, required: true, onInput: (event) => setText(event.target.value) })),
  );
});
