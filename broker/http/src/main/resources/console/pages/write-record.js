/** The form that writes a record, and stays for the next one. */
import { a, component, input, label, p, textarea, useState } from '../core/elements.js';
import { link } from '../core/address.js';
import { call, Failure, url } from '../core/api.js';
import { Question } from '../parts/sheet.js';

/** Lines of `name: value`. */
export function readHeaders(text) {
  return text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const colon = line.indexOf(':');
      if (colon < 1) {
        throw new Failure(`“${line}” is not a header such as source: web.`, { status: 400 });
      }
      return { name: line.slice(0, colon).trim(), value: line.slice(colon + 1).trim() };
    });
}

function complaint(text) {
  if (!/^\s*[{[]/.test(text)) {
    return undefined;
  }
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    return `This begins like JSON, but is none: ${error.message}. It can be written all the same.`;
  }
}

export const WriteRecord = component(({ topic, onClose }) => {
  const [value, setValue] = useState('');
  const [absent, setAbsent] = useState(false);
  const [written, setWritten] = useState();
  const write = async (fields) => {
    setWritten(undefined);
    const partition = fields.get('partition') ?? '';
    const body = {
      key: fields.get('key') === '' ? null : fields.get('key'),
      value: absent ? null : value,
      headers: readHeaders(fields.get('headers')),
      ...(partition === '' ? {} : { partition: Number(partition) }),
    };
    const { records } = await call('POST', url(['topics', topic.name, 'records']), { body });
    setWritten(records[0]);
  };
  return Question(
    { title: `Write to ${topic.name}`, label: 'Write', act: write, onClose },
    label('Key', input({ name: 'key', placeholder: 'none', spellcheck: false, autocomplete: 'off' })),
    label('Value', textarea({ rows: 8, value, disabled: absent, spellcheck: false, onInput: (event) => setValue(event.target.value) })),
    !absent && complaint(value) && p({ class: 'hint' }, complaint(value)),
    label({ class: 'check' }, input({ type: 'checkbox', checked: absent, onChange: (event) => setAbsent(event.target.checked) }), 'no value, which deletes the key from a compacted topic'),
    label('Headers, one a line', textarea({ name: 'headers', rows: 2, spellcheck: false, placeholder: 'source: web' })),
    topic.partitions > 1 && label('Partition', input({ name: 'partition', type: 'number', min: 0, max: topic.partitions - 1, placeholder: 'as the key says' })),
    p(
      { role: 'status' },
      written && ['Written: ', a({ href: link(['topics', topic.name], { record: `${written.partition}:${written.offset}` }) }, `partition ${written.partition}, offset ${written.offset}`)],
    ),
  );
});
