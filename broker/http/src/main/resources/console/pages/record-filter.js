/** The form that selects records by start position, partition, key, value and header. */
import { button, component, details, form, input, label, option, output, select, summary, useState } from '../core/elements.js';
import { go, link } from '../core/router.js';
import { fieldsOf } from '../core/form.js';
import { timestamp } from '../core/format.js';
import { parseTime, TIME_HINT } from '../core/parse-time.js';

const START_MODES = [['', 'Latest (live)'], ['earliest', 'Earliest'], ['time', 'Timestamp'], ['offset', 'Offset']];

/** Splits the `from` parameter into a start mode and the text of its input field. */
function parseFrom(from = '') {
  if (from.startsWith('time:')) {
    return ['time', timestamp(Number(from.slice('time:'.length)))];
  }
  return /^\d+$/.test(from) ? ['offset', from] : [from === 'earliest' ? from : '', ''];
}

export const RecordFilter = component((/** @type {{ topic: Api.Topic, query: Ui.Query }} */ { topic, query }) => {
  const [initialMode, initialText] = parseFrom(query.from);
  const [mode, setMode] = useState(initialMode);
  const [text, setText] = useState(initialText);
  const timeMs = mode === 'time' ? parseTime(text) : undefined;
  /** @param {Event & { currentTarget: HTMLFormElement }} event */
  const onSubmit = (event) => {
    event.preventDefault();
    const from = { time: `time:${timeMs}`, offset: text }[mode] ?? mode;
    go(link(['topics', topic.name], { ...fieldsOf(event.currentTarget), from }));
  };
  /** @param {string} selected */
  const selectMode = (selected) => {
    setMode(selected);
    setText('');
    if (selected === '' || selected === 'earliest') {
      go(link(['topics', topic.name], { ...query, from: selected }));
    }
  };
  const filters = [query.partition, query.key, query.value, query.header].filter(Boolean).length;
  return form(
    { class: 'bar filter', role: 'search', onSubmit },
    label('Start from', select({ value: mode, onChange: (event) => selectMode(event.currentTarget.value) }, START_MODES.map(([value, name]) => option({ value }, name)))),
    mode === 'time' &&
      label(
        'Timestamp',
        input({
          value: text,
          required: true,
          placeholder: '14:05, 2026-12-20 14:05, 15 min ago',
          size: 30,
          onInput: ({ currentTarget: field }) => {
            setText(field.value);
            field.setCustomValidity(parseTime(field.value) === undefined ? TIME_HINT : '');
          },
        }),
        output(timeMs === undefined ? '' : new Date(timeMs).toString().slice(0, 24)),
      ),
    mode === 'offset' && label('Offset', input({ value: text, type: 'number', min: 0, required: true, onInput: (event) => setText(event.currentTarget.value) })),
    details(
      { open: filters > 0 || matchMedia('(min-width: 760px)').matches },
      summary(filters > 0 ? `Filter (${filters})` : 'Filter'),
      label('Partition', input({ name: 'partition', defaultValue: query.partition, size: 6, placeholder: 'all', required: mode === 'offset' && topic.partitions > 1, spellcheck: false })),
      label('Key', input({ name: 'key', defaultValue: query.key, size: 14, placeholder: 'exact or prefix*', spellcheck: false })),
      label('Value contains', input({ name: 'value', defaultValue: query.value, size: 14, spellcheck: false })),
      label('Header', input({ name: 'header', defaultValue: query.header, size: 14, placeholder: 'name:text', spellcheck: false })),
    ),
    button({ type: 'submit' }, 'Apply'),
  );
});
