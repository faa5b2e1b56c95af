/** The settings of a topic: what holds, where it comes from, and what is set on the topic itself. */
import { button, component, input, label, p } from '../core/elements.js';
import { call, url } from '../core/api.js';
import { useState } from '../core/elements.js';
import { note } from '../parts/notes.js';
import { Settings } from '../parts/settings.js';
import { Question } from '../parts/sheet.js';

export const TopicSettings = component(({ topic, query, reload }) => {
  const [changed, change] = useState();
  const set = async (value) => {
    await call('PATCH', url(['topics', topic.name]), { body: { settings: { [changed.key]: value } } });
    note(value === null ? `${changed.key} is no longer set on ${topic.name}.` : `${changed.key} is ${value} now.`);
    change(undefined);
    reload();
  };
  return [
    Settings({
      settings: topic.settings ?? [],
      parts: ['topics', topic.name, 'settings'],
      query,
      action: (setting) =>
        !setting.readOnly && button({ type: 'button', class: 'quiet', 'aria-label': `Change ${setting.key}`, onClick: () => change(setting) }, 'Change'),
    }),
    changed &&
      Question(
        { title: changed.key, label: 'Set', onClose: () => change(undefined), act: (fields) => set(fields.get('value')) },
        p(changed.documentation),
        label(`Value for ${topic.name}`, input({ name: 'value', defaultValue: changed.value ?? '', spellcheck: false, autocomplete: 'off' })),
        changed.source === 'topic' &&
          p(button({ type: 'button', onClick: () => set(null).catch((failure) => note(failure.message)) }, 'Take it back'), ' so that what holds for others holds for this topic too.'),
      ),
  ];
});
