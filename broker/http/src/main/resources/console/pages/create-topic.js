/** The form for a new topic, or a view of many. */
import { code, component, input, label, option, p, select, textarea, useState } from '../core/elements.js';
import { link, replace } from '../core/address.js';
import { call, Failure, url } from '../core/api.js';
import { note } from '../parts/notes.js';
import { Question } from '../parts/sheet.js';

/** Lines of `key=value`. */
export function readSettings(text) {
  const lines = text.split('\n').map((line) => line.trim()).filter(Boolean);
  const wrong = lines.find((line) => !/^[^=\s]+\s*=/.test(line));
  if (wrong !== undefined) {
    throw new Failure(`“${wrong}” is not a setting such as retention.ms=86400000.`, { status: 400 });
  }
  return Object.fromEntries(lines.map((line) => [line.slice(0, line.indexOf('=')).trim(), line.slice(line.indexOf('=') + 1).trim()]));
}

const number = (text) => (text === '' ? undefined : Number(text));

export const CreateTopic = component(({ prefix, onClose }) => {
  const [kind, setKind] = useState('topic');
  const create = async (fields) => {
    const name = fields.get('name').trim();
    const body =
      kind === 'view'
        ? { name, viewOf: fields.get('viewOf').trim() }
        : {
            name,
            partitions: number(fields.get('partitions')),
            replicationFactor: number(fields.get('replicationFactor')),
            settings: readSettings(fields.get('settings')),
          };
    await call('POST', url(['topics']), { body });
    note(`${name} was created.`);
    replace(link(['topics', name]));
  };
  return Question(
    { title: 'Create a topic', label: 'Create', act: create, onClose },
    label('Name', input({ name: 'name', required: true, maxLength: 249, defaultValue: prefix, spellcheck: false, autocomplete: 'off' })),
    label(
      'Kind',
      select(
        { value: kind, onChange: (event) => setKind(event.target.value) },
        option({ value: 'topic' }, 'stores records'),
        option({ value: 'view' }, 'shows all topics whose names begin alike'),
      ),
    ),
    kind === 'view'
      ? label('Names that begin with', input({ name: 'viewOf', defaultValue: prefix, spellcheck: false, autocomplete: 'off' }))
      : [
          label('Partitions', input({ name: 'partitions', type: 'number', min: 1, placeholder: 'as configured' })),
          label('Replicas', input({ name: 'replicationFactor', type: 'number', min: 1, placeholder: 'as configured' })),
          label('Settings, one a line', textarea({ name: 'settings', rows: 3, spellcheck: false, placeholder: 'retention.ms=86400000' })),
        ],
    p({ class: 'hint' }, 'The same in a terminal: ', code(`bin/braid topics create NAME${kind === 'view' ? ' --view-of PREFIX' : ''}`)),
  );
});
