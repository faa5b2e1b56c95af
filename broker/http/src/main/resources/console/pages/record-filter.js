/** Which records are shown: from where on, of which partition, with which key, value and header. */
import { button, component, details, form, input, label, option, output, select, summary, useState } from '../core/elements.js';
import { go, link } from '../core/address.js';
import { when } from '../core/format.js';
import { readMoment } from '../core/moment.js';

const PLACES = [['', 'the newest'], ['earliest', 'the beginning'], ['time', 'a time'], ['offset', 'an offset']];

/** The place and its text, of what is in the address. */
function read(from = '') {
  if (from.startsWith('time:')) {
    return ['time', when(Number(from.slice('time:'.length)))];
  }
  return /^\d+$/.test(from) ? ['offset', from] : [from === 'earliest' ? from : '', ''];
}

export const RecordFilter = component(({ topic, query }) => {
  const [givenPlace, givenText] = read(query.from);
  const [place, setPlace] = useState(givenPlace);
  const [text, setText] = useState(givenText);
  const atMs = place === 'time' ? readMoment(text) : undefined;
  const show = (event) => {
    event.preventDefault();
    const fields = Object.fromEntries(new FormData(event.target));
    const from = { time: `time:${atMs}`, offset: text }[place] ?? place;
    go(link(['topics', topic.name], { ...fields, from }));
  };
  const choose = (event) => {
    const chosen = event.target.value;
    setPlace(chosen);
    setText('');
    if (chosen === '' || chosen === 'earliest') {
      go(link(['topics', topic.name], { ...query, from: chosen }));
    }
  };
  const filters = [query.partition, query.key, query.value, query.header].filter(Boolean).length;
  return form(
    { class: 'bar filter', role: 'search', onSubmit: show },
    label('From', select({ value: place, onChange: choose }, PLACES.map(([value, name]) => option({ value }, name)))),
    place === 'time' &&
      label(
        'Time',
        input({
          value: text,
          required: true,
          placeholder: '14:05, 2026-12-20 14:05, 15 min ago',
          size: 30,
          onInput: (event) => {
            setText(event.target.value);
            event.target.setCustomValidity(readMoment(event.target.value) === undefined ? 'Write a time such as 14:05, yesterday 14:05, 2026-12-20 14:05 or 15 min ago' : '');
          },
        }),
        output(atMs === undefined ? '' : new Date(atMs).toString().slice(0, 24)),
      ),
    place === 'offset' && label('Offset', input({ value: text, type: 'number', min: 0, required: true, onInput: (event) => setText(event.target.value) })),
    details(
      { open: filters > 0 || matchMedia('(min-width: 760px)').matches },
      summary(filters > 0 ? `Filter (${filters})` : 'Filter'),
      label('Partition', input({ name: 'partition', defaultValue: query.partition, size: 6, placeholder: 'all', required: place === 'offset' && topic.partitions > 1, spellcheck: false })),
      label('Key', input({ name: 'key', defaultValue: query.key, size: 14, placeholder: 'whole, or begin*', spellcheck: false })),
      label('Value has', input({ name: 'value', defaultValue: query.value, size: 14, spellcheck: false })),
      label('Header', input({ name: 'header', defaultValue: query.header, size: 14, placeholder: 'name:text', spellcheck: false })),
    ),
    button({ type: 'submit' }, 'Show'),
  );
});
