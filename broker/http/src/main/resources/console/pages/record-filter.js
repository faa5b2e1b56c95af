/** The form that selects records by start position, partition, key, value, header and expression. */
import { button, component, details, form, input, label, option, select, summary, useState } from '../core/elements.js';
import { go, link } from '../core/router.js';
import { fieldsOf } from '../core/form.js';
import { toFailure } from '../core/api.js';
import { dateAndTime, isDate } from '../core/format.js';
import { ErrorMessage } from '../parts/states.js';
import { parseTime, TimeField } from '../parts/time-field.js';

/** @import { Failure } from '../core/api.js' */

const START_MODES = [['', 'Latest (live)'], ['earliest', 'Earliest'], ['time', 'Timestamp'], ['offset', 'Offset']];
const KEY_FORMATS = [['', 'Text'], ['integer', 'Integer'], ['float', 'Float']];

/** Splits the `from` parameter into a start mode and the text of its input field. */
function parseFrom(from = '') {
  if (from.startsWith('time:')) {
    const text = from.slice('time:'.length);
    return ['time', /^\d{12,}$/.test(text) && isDate(Number(text)) ? dateAndTime(Number(text)) : text];
  }
  return /^\d+$/.test(from) ? ['offset', from] : [from === 'earliest' ? from : '', ''];
}

/** `onRepeat` runs if the user applies the filter that the address already has. */
export const RecordFilter = component((/** @type {{ topic: Api.Topic, query: Ui.Query, onRepeat: () => void }} */ { topic, query, onRepeat }) => {
  const [initialMode, initialText] = parseFrom(query.from);
  const [mode, setMode] = useState(initialMode);
  const [text, setText] = useState(initialText);
  const [failure, setFailure] = useState(/** @type {Failure | undefined} */ (undefined));
  /** @type {(element: HTMLFormElement, start: string) => Promise<void>} */
  const apply = async (element, start) => {
    const { time, ...fields } = fieldsOf(element);
    setFailure(undefined);
    try {
      const from = start === 'time' ? `time:${await parseTime(time)}` : start === 'offset' ? text : start;
      const before = location.hash;
      go(link(['topics', topic.name], { ...fields, from }));
      if (location.hash === before) {
        onRepeat();
      }
    } catch (error) {
      setFailure(toFailure(error));
    }
  };
  /** @param {Event & { currentTarget: HTMLFormElement }} event */
  const onSubmit = (event) => {
    event.preventDefault();
    apply(event.currentTarget, mode);
  };
  /** @param {HTMLSelectElement} field */
  const selectMode = ({ value: selected, form: element }) => {
    setMode(selected);
    setText('');
    if (element && (selected === '' || selected === 'earliest')) {
      apply(element, selected);
    }
  };
  const filters = [query.partition, query.key, query.value, query.header, query.where].filter(Boolean).length;
  return form(
    { class: 'bar filter', role: 'search', onSubmit },
    label('Start from', select({ value: mode, onChange: (event) => selectMode(event.currentTarget) }, START_MODES.map(([value, name]) => option({ value }, name)))),
    mode === 'time' && TimeField({ initial: text }),
    mode === 'offset' && label('Offset', input({ value: text, type: 'number', min: 0, required: true, onInput: (event) => setText(event.currentTarget.value) })),
    details(
      { open: filters > 0 || matchMedia('(min-width: 760px)').matches },
      summary(filters > 0 ? `Filter (${filters})` : 'Filter'),
      label('Partition', input({ name: 'partition', defaultValue: query.partition, size: 6, placeholder: 'all', required: mode === 'offset' && topic.partitions > 1, spellcheck: false })),
      label('Key', input({ name: 'key', defaultValue: query.key, size: 14, placeholder: 'exact or prefix*', spellcheck: false })),
      label(
        'Show keys as',
        select(
          { name: 'keyAs', value: query.keyAs ?? '', onChange: (event) => event.currentTarget.form?.requestSubmit() },
          KEY_FORMATS.map(([value, name]) => option({ value }, name)),
        ),
      ),
      label('Value contains', input({ name: 'value', defaultValue: query.value, size: 14, spellcheck: false })),
      label('Header', input({ name: 'header', defaultValue: query.header, size: 14, placeholder: 'name:text', spellcheck: false })),
      label(
        { class: 'where', title: 'A JMESPath condition on value, key, headers, partition, offset and timestamp' },
        'Where',
        input({ name: 'where', defaultValue: query.where, placeholder: "value.total > 100 && value.status == 'paid'", spellcheck: false, autocapitalize: 'off' }),
      ),
    ),
    button({ type: 'submit' }, 'Apply'),
    failure && ErrorMessage({ failure }),
  );
});
