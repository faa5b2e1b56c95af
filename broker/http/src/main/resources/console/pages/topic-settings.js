/** The effective configuration of a topic, with a form for topic-level overrides. */
import { component } from '../core/elements.js';
import { url } from '../core/api.js';
import { EditableSettings } from '../parts/editable-settings.js';

export const TopicSettings = component((/** @type {{ topic: Api.Topic, query: Ui.Query, reload: () => void }} */ { topic: { name, settings }, query, reload }) =>
  EditableSettings({ name, source: 'topic', path: url(['topics', name]), settings, query, reload }),
);
