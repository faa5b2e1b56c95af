/** The effective configuration of a topic or group, with a form for overrides. */
import { button, component, input, label, p, useState } from '../core/elements.js';
import { withUnit } from '../core/units.js';
import { toast } from './toast.js';
import { Documentation, Settings } from './settings.js';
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
  return [
    Settings({
      settings,
      query,
      action: (setting) =>
        !setting.readOnly && button({ type: 'button', class: 'quiet', 'aria-label': `Edit ${setting.key}`, onClick: () => setEditing(setting) }, 'Edit'),
    }),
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
