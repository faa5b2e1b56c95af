/** A searchable table of configuration entries and their sources. */
import { component, div, form, input, label, p, small, strong } from '../core/elements.js';
import { link, replace } from '../core/router.js';
import { Empty } from './states.js';
import { Table } from './table.js';

/**
 * @typedef {object} SettingsProps
 * @property {Api.Setting[]} settings
 * @property {string[]} parts the route of the page
 * @property {Ui.Query} query
 * @property {(setting: Api.Setting) => Ui.Child} [action] renders the controls of a row
 */

/** @type {Record<string, string>} */
const SOURCES = {
  topic: 'Topic override',
  rule: 'Rule',
  broker: 'Dynamic broker config',
  cluster: 'Dynamic cluster default',
  file: 'Static broker config',
  group: 'Group override',
  default: 'Default',
};

/** @param {Api.Setting} setting */
const isOverridden = ({ source }) => source !== 'default';

/** @param {Api.Setting} setting */
function valueOf(setting) {
  const text = setting.value || '(empty)';
  return setting.secret ? '(secret)' : isOverridden(setting) ? strong(text) : text;
}

export const Settings = component((/** @type {SettingsProps} */ { settings, parts, query: { find = '', set }, action }) => {
  const term = find.toLowerCase();
  const rows = settings.filter((row) => (!set || isOverridden(row)) && `${row.key} ${row.value} ${row.documentation}`.toLowerCase().includes(term));
  return [
    form(
      { class: 'bar', role: 'search', onSubmit: (event) => event.preventDefault() },
      label('Search', input({ type: 'search', value: find, spellcheck: false, onInput: (event) => replace(link(parts, { find: event.currentTarget.value, set })) })),
      label(
        { class: 'check' },
        input({ type: 'checkbox', checked: Boolean(set), onChange: (event) => replace(link(parts, { find, set: event.currentTarget.checked ? 1 : '' })) }),
        'Hide defaults',
      ),
    ),
    rows.length === 0
      ? Empty({ title: set && !find ? 'All settings have their default values' : 'No matching settings', children: p('The search covers keys, values and descriptions.') })
      : Table({
          label: 'Settings',
          kind: 'stacked',
          rows,
          keyOf: ({ key }) => key,
          columns: [
            { title: 'Setting', kind: 'setting', cell: ({ key, documentation }) => div(div({ class: 'name' }, key), documentation && small(documentation)) },
            { title: 'Value', kind: 'name setting-value', cell: valueOf },
            { title: 'Source', kind: 'wide', cell: ({ source }) => SOURCES[source] ?? source },
            ...(action ? [{ title: '', cell: action }] : []),
          ],
        }),
  ];
});
