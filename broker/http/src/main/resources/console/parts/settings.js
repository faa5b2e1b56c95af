/** A searchable table of configuration entries and their sources. */
import { a, code, component, div, p, small, strong } from '../core/elements.js';
import { link } from '../core/router.js';
import { Failure } from '../core/api.js';
import { withUnit } from '../core/units.js';
import { FilterBar, FilterCheckbox, FilterField } from './list.js';
import { Empty } from './states.js';
import { Table } from './table.js';

/**
 * @typedef {object} SettingsProps
 * @property {Api.Setting[]} settings
 * @property {Ui.Query} query
 * @property {Ui.Child} [children] further fields next to the search
 * @property {(setting: Api.Setting) => Ui.Child} [action] renders the controls of a row
 */

/** @type {Record<string, string>} */
const SOURCES = {
  topic: 'Topic override',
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
  const readable = withUnit(setting.key, setting.value);
  const text = readable ?? (setting.value || '(empty)');
  return setting.secret ? '(secret)' : [isOverridden(setting) ? strong(text) : text, readable && small(setting.value)];
}

/** @param {Api.Setting} setting */
const sourceOf = ({ source, rule }) => (rule ? a({ href: link(['rules'], { contains: rule.slice(0, -1) }) }, `Rule ${rule}`) : (SOURCES[source] ?? source));

/**
 * Renders the Markdown of a description: code spans as code, and links into the manual as their text.
 * @param {string | null} text
 */
export const Documentation = (text) => (text ?? '').replace(/\[([^\]]+)\]\([^)]+\)/g, '$1').split('`').map((part, index) => (index % 2 === 1 ? code(part) : part));

/**
 * Parses lines of the form `key=value`. A value may have a unit.
 * @param {string} text
 */
export function parseSettings(text) {
  const lines = text.split('\n').map((line) => line.trim()).filter(Boolean);
  return Object.fromEntries(
    lines.map((line) => {
      const [, key, value] = /^([^=\s]+)\s*=\s*(.*)$/.exec(line) ?? [];
      if (key === undefined) {
        throw new Failure(`“${line}” is not a valid setting. Use key=value, such as retention.ms=7 days.`, 400);
      }
      return [key, value];
    }),
  );
}

export const Settings = component((/** @type {SettingsProps} */ { settings, query: { find = '', set }, action, children }) => {
  const term = find.toLowerCase();
  const rows = settings.filter((row) => (!set || isOverridden(row)) && `${row.key} ${row.value} ${row.documentation}`.toLowerCase().includes(term));
  return [
    FilterBar(children, FilterField('Search', 'find'), FilterCheckbox('Hide defaults', 'set')),
    rows.length === 0
      ? Empty({ title: set && !find ? 'All settings have their default values' : 'No matching settings', children: p('The search covers keys, values and descriptions.') })
      : Table({
          label: 'Settings',
          kind: 'stacked',
          rows,
          keyOf: ({ key }) => key,
          columns: [
            { title: 'Setting', kind: 'setting', sort: ({ key }) => key, cell: ({ key, documentation }) => div(div({ class: 'name' }, key), documentation && small(Documentation(documentation))) },
            { title: 'Value', kind: 'name setting-value', cell: valueOf },
            { title: 'Source', kind: 'wide source', sort: ({ source }) => source, cell: sourceOf },
            ...(action ? [{ title: '', cell: action }] : []),
          ],
        }),
  ];
});
