/** A list of settings with their sources, in which to search. */
import { component, div, form, input, label, p, small, strong } from '../core/elements.js';
import { link, replace } from '../core/address.js';
import { Empty } from './states.js';
import { Table } from './table.js';

const SOURCES = {
  topic: 'this topic',
  rule: 'a rule',
  broker: 'this broker, while it ran',
  cluster: 'all brokers, while they ran',
  file: 'node configuration',
  group: 'this group',
  default: 'default',
};

const isSet = ({ source }) => source !== 'default';

/** `action(setting)` draws what can be done with one. */
export const Settings = component(({ settings, parts, query: { find = '', set }, action }) => {
  const wanted = find.toLowerCase();
  const rows = settings.filter((one) => (!set || isSet(one)) && `${one.key} ${one.value} ${one.documentation}`.toLowerCase().includes(wanted));
  return [
    form(
      { class: 'bar', role: 'search', onSubmit: (event) => event.preventDefault() },
      label('Find', input({ type: 'search', value: find, spellcheck: false, onInput: (event) => replace(link(parts, { find: event.target.value, set })) })),
      label({ class: 'check' }, input({ type: 'checkbox', checked: Boolean(set), onChange: (event) => replace(link(parts, { find, set: event.target.checked ? 1 : '' })) }), 'only what somebody has set'),
    ),
    rows.length === 0
      ? Empty({ title: set && !find ? 'Nothing is set: all is as it comes' : 'No setting has that', children: p('Search in keys, values and explanations.') })
      : Table({
          label: 'Settings',
          kind: 'stacked',
          rows,
          keyOf: ({ key }) => key,
          columns: [
            { title: 'Setting', kind: 'setting', cell: ({ key, documentation }) => div(div({ class: 'name' }, key), documentation && small(documentation)) },
            { title: 'Value', kind: 'name held', cell: (one) => (one.secret ? '(secret)' : isSet(one) ? strong(one.value || '(empty)') : one.value || '(empty)') },
            { title: 'From', kind: 'wide', cell: ({ source }) => SOURCES[source] ?? source },
            ...(action ? [{ title: '', cell: action }] : []),
          ],
        }),
  ];
});
