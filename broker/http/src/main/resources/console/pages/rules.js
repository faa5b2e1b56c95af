/** The prefix rules, with a form that creates and changes them. */
import { a, button, component, div, h1, input, label, p, span, strong, textarea, useState } from '../core/elements.js';
import { link } from '../core/router.js';
import { Failure, toFailure } from '../core/api.js';
import { withUnit } from '../core/units.js';
import { SettingChanges, TopicsWithPrefix } from '../parts/affected.js';
import { callConfirmed } from '../parts/effect.js';
import { FormDialog } from '../parts/dialog.js';
import { FilterBar, FilterField, List, RowButton, useList } from '../parts/list.js';
import { parseSettings } from '../parts/settings.js';
import { Empty, loaded } from '../parts/states.js';
import { toast } from '../parts/toast.js';

/** @import { Loaded } from '../core/load.js' */

/** @param {Api.Rule | undefined} rule */
const removalOf = (rule) => Object.fromEntries(Object.keys(rule?.settings ?? {}).map((key) => [key, null]));

/**
 * `rule` is undefined for a new rule, whose prefix must not have one.
 * @param {{ rule?: Api.Rule, reload: () => void, onClose: () => void }} props
 */
function SetRule({ rule, reload, onClose }) {
  /** @param {Record<string, string>} fields */
  const save = async (fields) => {
    const name = rule?.name ?? `${fields.prefix.trim().replace(/\*$/, '')}*`;
    const settings = { ...removalOf(rule), ...parseSettings(fields.settings) };
    const details = [SettingChanges(rule?.settings ?? {}, settings), TopicsWithPrefix({ prefix: name.slice(0, -1) })];
    const headers = rule ? undefined : { 'If-None-Match': '*' };
    const saved = await callConfirmed('PATCH', ['rules', name], { action: 'Save rule', subject: name, body: { settings }, headers, details }).catch((error) => {
      throw toFailure(error).status === 412 ? new Failure(`The rule ${name} already exists. Edit it in the list.`, 412) : error;
    });
    if (saved) {
      toast(`The rule ${name} was saved.`);
      reload();
      onClose();
    }
  };
  const lines = Object.entries(rule?.settings ?? {}).map(([key, value]) => `${key}=${value}`).join('\n');
  return FormDialog(
    { title: rule ? `Rule ${rule.name}` : 'Create rule', label: 'Save', onSubmit: save, onClose },
    !rule && label('Topic name prefix', input({ name: 'prefix', required: true, placeholder: 'devices.', spellcheck: false, autocomplete: 'off' })),
    label('Settings, one per line', textarea({ name: 'settings', rows: 6, required: true, defaultValue: lines, spellcheck: false, placeholder: 'retention.ms=7 days' })),
    p({ class: 'hint' }, 'The rule also applies to existing topics, so a shorter retention deletes their older records.'),
  );
}

/** @param {Api.Rule} rule */
const Settings = ({ settings }) =>
  Object.entries(settings).map(([key, value]) => div(span({ class: 'hint' }, key, ' '), strong({ title: value }, withUnit(key, value) ?? value)));

export const Rules = component((/** @type {{ query: Ui.Query }} */ { query: { contains } }) => {
  /** @type {Loaded<Api.RulePage>} */
  const list = useList(['rules'], { contains });
  const [editing, setEditing] = useState(/** @type {{ rule?: Api.Rule } | undefined} */ (undefined));
  /** @param {Api.Rule} rule */
  const remove = async (rule) => {
    const { name, prefix, settings } = rule;
    const details = [SettingChanges(settings, removalOf(rule)), TopicsWithPrefix({ prefix })];
    if (await callConfirmed('DELETE', ['rules', name], { action: 'Delete rule', subject: name, details })) {
      toast(`The rule ${name} was deleted.`);
      list.reload();
    }
  };
  return [
    div({ class: 'title' }, h1({ tabIndex: -1 }, 'Rules'), button({ type: 'button', class: 'primary', onClick: () => setEditing({}) }, 'Create rule')),
    p({ class: 'hint' }, "A rule applies settings to all topics with a name prefix. A topic's own setting takes precedence, then the longest prefix."),
    FilterBar(FilterField('Prefix contains')),
    loaded(list, (page) =>
      List({
        page,
        noun: 'rule',
        empty: Empty({ title: 'There are no rules yet' }),
        label: 'Rules',
        kind: 'stacked',
        rows: page.rules,
        keyOf: ({ name }) => name,
        columns: [
          { title: 'Topics', kind: 'name', sort: ({ name }) => name, cell: ({ name, prefix }) => a({ href: link(['topics'], { prefix }) }, name) },
          { title: 'Settings', kind: 'name', cell: Settings },
          {
            title: '',
            kind: 'number',
            cell: (rule) => [
              RowButton('Edit', rule.name, () => setEditing({ rule })),
              RowButton('Delete', rule.name, () => remove(rule).catch((failure) => toast(failure.message))),
            ],
          },
        ],
      }),
    ),
    editing && SetRule({ ...editing, reload: list.reload, onClose: () => setEditing(undefined) }),
  ];
});
