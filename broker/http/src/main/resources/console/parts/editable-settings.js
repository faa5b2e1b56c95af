/** The effective configuration of a topic or group, with a form for overrides. */
import { button, component, input, label, p, textarea, useState } from '../core/elements.js';
import { relink, replace } from '../core/router.js';
import { withUnit } from '../core/units.js';
import { toast } from './toast.js';
import { Documentation, Settings, parseSettings } from './settings.js';
import { FormDialog } from './dialog.js';

/**
 * @typedef {object} Props
 * @property {string} name the topic or group
 * @property {string} source the source of its overrides
 * @property {(settings: Record<string, string | null>) => Promise<boolean>} alter returns false if the user cancels
 * @property {Api.Setting[]} settings
 * @property {Ui.Query} query
 * @property {() => void} reload
 */

/** The texts that a link can put into the form. An arbitrary one could trick a user into saving it. */
const SUGGESTIONS = new Map([['index', 'key.index=true']]);

export const EditableSettings = component((/** @type {Props} */ { name, source, alter, settings, query, reload }) => {
  const [editing, setEditing] = useState(/** @type {Api.Setting | undefined} */ (undefined));
  /**
   * @param {string} key
   * @param {string | null} value null removes the override
   */
  const save = async (key, value) => {
    if (!(await alter({ [key]: value }))) {
      return;
    }
    toast(value === null ? `The override of ${key} was removed from ${name}.` : `${key} was set to ${withUnit(key, value) ?? value}.`);
    setEditing(undefined);
    reload();
  };
  const closeForm = () => replace(relink({ add: '' }));
  /** @param {Record<string, string>} fields */
  const add = async (fields) => {
    const changes = parseSettings(fields.settings);
    if (await alter(changes)) {
      toast(`${Object.keys(changes).join(', ')} of ${name} ${Object.keys(changes).length === 1 ? 'was' : 'were'} set.`);
      closeForm();
      reload();
    }
  };
  return [
    Settings({
      settings,
      query,
      children: button({ type: 'button', onClick: () => replace(relink({ add: 1 })) }, 'Add settings'),
      action: (setting) =>
        !setting.readOnly && button({ type: 'button', class: 'quiet', 'aria-label': `Edit ${setting.key}`, onClick: () => setEditing(setting) }, 'Edit'),
    }),
    query.add &&
      FormDialog(
        { title: `Add settings to ${name}`, label: 'Save', onClose: closeForm, onSubmit: add },
        label('Settings, one per line', textarea({ name: 'settings', rows: 4, required: true, spellcheck: false, placeholder: 'key=value', defaultValue: SUGGESTIONS.get(query.add) })),
        p({ class: 'hint' }, 'The settings take effect together, and replace any overrides with the same keys.'),
      ),
    editing &&
      FormDialog(
        { title: editing.key, label: 'Save', onClose: () => setEditing(undefined), onSubmit: ({ value }) => save(editing.key, value) },
        p(Documentation(editing.documentation)),
        label(`Value for ${name}`, input({ name: 'value', defaultValue: editing.value ?? '', spellcheck: false, autocomplete: 'off' })),
        withUnit(editing.key, 1) && p({ class: 'hint' }, 'You can enter a unit, such as ', editing.key.includes('bytes') ? '500 MiB.' : '7 days.'),
        editing.source === source &&
          p(button({ type: 'button', onClick: () => save(editing.key, null).catch((failure) => toast(failure.message)) }, 'Remove override'), ' to use the inherited value.'),
      ),
  ];
});
