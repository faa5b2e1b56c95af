/** The quotas of users, client ids, addresses and topic prefixes, with a form that sets them. */
import { button, component, div, input, label, option, p, select, span, strong, useState } from '../core/elements.js';
import { call, Failure, url } from '../core/api.js';
import { withUnit } from '../core/units.js';
import { Confirmation } from '../parts/confirmation.js';
import { FormDialog } from '../parts/dialog.js';
import { FilterBar, FilterField, List, RowButton, useList } from '../parts/list.js';
import { Empty, loaded } from '../parts/states.js';
import { toast } from '../parts/toast.js';

/** @import { Loaded } from '../core/load.js' */

/** @type {Record<string, string>} */
const ENTITY_TYPES = { user: 'User', 'client-id': 'Client ID', ip: 'IP address', 'topic-prefix': 'Topic prefix' };

/** @type {Record<string, string>} */
const LIMITS = {
  producer_byte_rate: 'Produce rate',
  consumer_byte_rate: 'Consume rate',
  request_percentage: 'Request time in percent',
  controller_mutation_rate: 'Partition mutations per second',
  connection_creation_rate: 'New connections per second',
  topics: 'Topics',
  partitions: 'Partitions',
  stored_bytes: 'Stored size',
};

/** @type {Record<string, { title: string, types: string[], keys: string[] }>} */
const KINDS = {
  client: { title: 'User or client ID', types: ['user', 'client-id'], keys: ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate'] },
  'topic-prefix': { title: 'Topic prefix', types: ['topic-prefix'], keys: ['producer_byte_rate', 'topics', 'partitions', 'stored_bytes'] },
  ip: { title: 'IP address', types: ['ip'], keys: ['connection_creation_rate'] },
};

const NEARLY_FULL = 0.9; // the threshold of the alert rule

/** @param {Api.Quota} quota */
const entityOf = ({ entity }) =>
  Object.keys(ENTITY_TYPES).filter((type) => type in entity).map((type) => `${ENTITY_TYPES[type]} ${entity[type] ?? '(default)'}`).join(', ');

/** @type {(key: string, value: number) => string} */
const amount = (key, value) => withUnit(key, value) ?? value.toLocaleString('en');

/** @param {Api.Quota} quota */
const Limits = ({ limits, usage = {} }) =>
  Object.entries(limits).map(([key, limit]) =>
    div(span({ class: 'hint' }, LIMITS[key] ?? key, ' '), key in usage && `${amount(key, usage[key])} of `, strong(amount(key, limit))),
  );

/**
 * The API accepts a number, a string with a unit, or null for no limit.
 * @param {string} text
 */
const limitOf = (text) => (text && Number.isFinite(Number(text)) ? Number(text) : text || null);

/** `quota` is undefined for a new entity, whose empty fields leave any existing quotas unchanged. */
const SetQuotas = component((/** @type {{ quota?: Api.Quota, reload: () => void, onClose: () => void }} */ { quota, reload, onClose }) => {
  const [kind, setKind] = useState(Object.keys(quota?.entity ?? {}).find((type) => type in KINDS) ?? 'client');
  const { types, keys } = KINDS[kind];
  /** @param {Record<string, string>} fields */
  const save = async (fields) => {
    const entity = quota?.entity ?? Object.fromEntries(types.filter((type) => fields[type]).map((type) => [type, fields[type] === '*' ? null : fields[type]]));
    const limits = Object.fromEntries(keys.map((key) => [key, limitOf(fields[key].trim())]).filter(([, limit]) => quota || limit !== null));
    if (Object.keys(entity).length === 0 || Object.keys(limits).length === 0) {
      throw new Failure('Enter a name and at least one limit.', 400);
    }
    await call('PATCH', url(['quotas']), { body: { entity, limits } });
    toast('The quotas were saved.');
    reload();
    onClose();
  };
  return FormDialog(
    { title: quota ? entityOf(quota) : 'Set quotas', label: 'Save', onSubmit: save, onClose },
    !quota && [
      label('Applies to', select({ value: kind, onChange: (event) => setKind(event.currentTarget.value) }, Object.entries(KINDS).map(([value, { title }]) => option({ value }, title)))),
      types.map((type) =>
        label({ key: type }, ENTITY_TYPES[type], input({ name: type, placeholder: type === 'topic-prefix' ? 'shop.' : '* for the default', spellcheck: false, autocomplete: 'off' })),
      ),
    ],
    keys.map((key) =>
      label(
        { key },
        LIMITS[key],
        input({ name: key, defaultValue: String(quota?.limits[key] ?? ''), placeholder: key.includes('byte') ? 'no limit; bytes, or a size such as 5 MiB' : 'no limit', autocomplete: 'off' }),
      ),
    ),
    p({ class: 'hint' }, 'Each broker enforces rates separately.'),
  );
});

export const Quotas = component((/** @type {{ query: Ui.Query }} */ { query: { contains } }) => {
  /** @type {Loaded<Api.QuotaPage>} */
  const list = useList(['quotas'], { contains });
  const [editing, setEditing] = useState(/** @type {{ quota?: Api.Quota } | undefined} */ (undefined));
  const [deleting, setDeleting] = useState(/** @type {Api.Quota | undefined} */ (undefined));
  return [
    FilterBar(FilterField('Name contains'), button({ type: 'button', class: 'primary', onClick: () => setEditing({}) }, 'Set quotas')),
    loaded(list, (page) =>
      List({
        page,
        noun: 'quota',
        empty: Empty({ title: 'There are no quotas yet', children: p('A quota limits the traffic of a client, or the size of all topics with a prefix.') }),
        label: 'Quotas',
        kind: 'stacked',
        rows: page.quotas,
        keyOf: ({ entity }) => JSON.stringify(entity),
        classOf: ({ limits, usage = {} }) => (Object.keys(usage).some((key) => usage[key] > NEARLY_FULL * limits[key]) ? 'warning' : ''),
        columns: [
          { title: 'Applies to', kind: 'name', sort: entityOf, cell: entityOf },
          { title: 'Limits', cell: Limits },
          {
            title: '',
            kind: 'number',
            cell: (quota) => [RowButton('Edit', entityOf(quota), () => setEditing({ quota })), RowButton('Delete', entityOf(quota), () => setDeleting(quota))],
          },
        ],
      }),
    ),
    editing && SetQuotas({ ...editing, reload: list.reload, onClose: () => setEditing(undefined) }),
    deleting &&
      Confirmation({
        action: 'Delete quotas',
        subject: entityOf(deleting),
        effect: 'Less specific quotas and defaults then apply, if there are any.',
        details: Limits(deleting),
        run: async () => {
          const limits = Object.fromEntries(Object.keys(deleting.limits).map((key) => [key, null]));
          await call('PATCH', url(['quotas']), { body: { entity: deleting.entity, limits } });
          list.reload();
          return 'The quotas were deleted.';
        },
        onClose: () => setDeleting(undefined),
      }),
  ];
});
