/** The form that creates a topic or a view. */
import { code, component, input, label, option, p, select, textarea, useState } from '../core/elements.js';
import { link, replace } from '../core/router.js';
import { call, url } from '../core/api.js';
import { optionalNumber } from '../core/form.js';
import { parseSettings } from '../parts/settings.js';
import { toast } from '../parts/toast.js';
import { FormDialog } from '../parts/dialog.js';

const PARTITIONERS = [
  ['murmur2', 'Java, franz-go'],
  ['crc32', 'librdkafka'],
  ['fnv1a', 'Sarama'],
];

export const CreateTopic = component((/** @type {{ prefix: string, onClose: () => void }} */ { prefix, onClose }) => {
  const [kind, setKind] = useState('topic');
  const [keys, setKeys] = useState('');
  /** @param {Record<string, string>} fields */
  const create = async (fields) => {
    const name = fields.name.trim();
    const body =
      kind === 'view'
        ? { name, viewOf: fields.viewOf.trim() }
        : {
            name,
            partitions: optionalNumber(fields.partitions),
            replicationFactor: optionalNumber(fields.replicationFactor),
            settings: { ...(keys && { 'key.index': 'true', 'key.partitioner': keys }), ...parseSettings(fields.settings) },
          };
    await call('POST', url(['topics']), { body });
    toast(`${name} was created.`);
    replace(link(['topics', name]));
  };
  return FormDialog(
    { title: 'Create topic', label: 'Create', onSubmit: create, onClose },
    label('Name', input({ name: 'name', required: true, maxLength: 249, defaultValue: prefix, spellcheck: false, autocomplete: 'off' })),
    label(
      'Type',
      select(
        { value: kind, onChange: (event) => setKind(event.currentTarget.value) },
        option({ value: 'topic' }, 'Topic: stores records'),
        option({ value: 'view' }, 'View: combines all topics with a name prefix'),
      ),
    ),
    kind === 'view'
      ? label('Topic name prefix', input({ name: 'viewOf', defaultValue: prefix, spellcheck: false, autocomplete: 'off' }))
      : [
          label('Partitions', input({ name: 'partitions', type: 'number', min: 1, placeholder: 'cluster default' })),
          label('Replication factor', input({ name: 'replicationFactor', type: 'number', min: 1, placeholder: 'cluster default' })),
          label(
            'Key index',
            select(
              { value: keys, onChange: (event) => setKeys(event.currentTarget.value) },
              option({ value: '' }, 'Default: none, unless a rule or the cluster enables it'),
              PARTITIONERS.map(([value, producers]) => option({ value }, `Index keys, placed by ${value} (${producers})`)),
            ),
          ),
          keys && p({ class: 'hint' }, 'The index serves key listings, histories and conditional appends. The topic rejects records whose producer uses another partitioner.'),
          label('Settings, one per line', textarea({ name: 'settings', rows: 3, spellcheck: false, placeholder: 'retention.ms=7 days' })),
        ],
    p({ class: 'hint' }, 'From the command line: ', code(`bin/braid topics create NAME${kind === 'view' ? ' --view-of PREFIX' : ''}`)),
  );
});
