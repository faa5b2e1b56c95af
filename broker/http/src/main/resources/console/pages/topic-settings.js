/** The effective configuration of a topic, with a form for topic-level overrides. */
import { component } from '../core/elements.js';
import { SettingChanges } from '../parts/affected.js';
import { callConfirmed } from '../parts/effect.js';
import { EditableSettings } from '../parts/editable-settings.js';
import { Empty } from '../parts/states.js';

export const TopicSettings = component((/** @type {{ topic: Api.Topic, query: Ui.Query, reload: () => void }} */ { topic: { name, settings }, query, reload }) => {
  if (!settings) {
    return Empty({ title: 'The settings require DESCRIBE_CONFIGS permission on the topic' });
  }
  /** @param {Record<string, string | null>} changes */
  const alter = (changes) => {
    const details = SettingChanges(Object.fromEntries(settings.map(({ key, value }) => [key, value])), changes);
    return callConfirmed('PATCH', ['topics', name], { action: 'Change setting', subject: name, body: { settings: changes }, details });
  };
  return EditableSettings({ name, source: 'topic', settings, query, reload, alter });
});
