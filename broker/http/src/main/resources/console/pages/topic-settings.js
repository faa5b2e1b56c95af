/** The effective configuration of a topic, with a form for topic-level overrides. */
import { component } from '../core/elements.js';
import { callConfirmed } from '../parts/effect.js';
import { EditableSettings } from '../parts/editable-settings.js';

export const TopicSettings = component((/** @type {{ topic: Api.Topic, query: Ui.Query, reload: () => void }} */ { topic: { name, settings }, query, reload }) =>
  EditableSettings({
    name,
    source: 'topic',
    settings,
    query,
    reload,
    alter: (changes) => {
      const subject = `${name}: ${Object.entries(changes).map(([key, value]) => `${key}=${value ?? '(inherited)'}`).join(', ')}`;
      return callConfirmed('PATCH', ['topics', name], { action: 'Change setting', subject, body: { settings: changes } });
    },
  }),
);
