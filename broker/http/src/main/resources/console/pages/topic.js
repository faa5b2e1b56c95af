/** One topic: what it is, and its records, partitions and settings, each at an address of its own. */
import { a, button, component, div, h1, nav, p, span, strong } from '../core/elements.js';
import { close, go, link, replace } from '../core/address.js';
import { call, url } from '../core/api.js';
import { bytes, count, many } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { note } from '../parts/notes.js';
import { Question } from '../parts/sheet.js';
import { CopyButton, loaded } from '../parts/states.js';
import { Records } from './records.js';
import { Partitions } from './partitions.js';
import { TopicSettings } from './topic-settings.js';
import { WriteRecord } from './write-record.js';

const FRESH_MS = 10_000;

const TABS = [
  [undefined, 'Records', Records],
  ['partitions', 'Partitions', Partitions],
  ['settings', 'Settings', TopicSettings],
];

const DeleteTopic = ({ topic, onClose }) =>
  Question(
    {
      title: 'Delete this topic?',
      label: 'Delete it',
      danger: true,
      onClose,
      act: async () => {
        await call('DELETE', url(['topics', topic.name]));
        note(`${topic.name} was deleted.`);
        replace(link(['topics']));
      },
    },
    p(strong({ class: 'name' }, topic.name)),
    p(
      topic.view === undefined
        ? `Its ${many(topic.partitions, 'partition')} with ${topic.records === undefined ? 'all records' : many(topic.records, 'record')} (${bytes(topic.bytes)}) go for good, and what groups have read of it.`
        : 'It is a view and stores nothing: the topics that it shows stay.',
    ),
  );

const fact = (name, value) => span({ class: 'fact' }, name, ' ', strong(value));

const Facts = ({ topic }) =>
  p(
    { class: 'facts' },
    topic.view !== undefined && fact('shows all that begin with', topic.view || 'anything'),
    fact('partitions', count(topic.partitions)),
    fact('replicas', count(topic.replicationFactor)),
    topic.records !== undefined && fact('records', count(topic.records)),
    topic.bytes !== undefined && fact('size', bytes(topic.bytes)),
  );

export const Topic = component(({ name, tab, query }) => {
  const { write, remove, ...state } = query;
  const parts = ['topics', name, ...(tab === undefined ? [] : [tab])];
  const here = link(parts, state);
  const topic = useLoad(url(['topics', name]), FRESH_MS);
  const [, , Content] = TABS.find(([id]) => id === tab) ?? TABS[0];
  const writable = topic.data && topic.data.view === undefined && !topic.data.internal;
  return [
    div(
      { class: 'title' },
      h1({ tabIndex: -1, class: 'name' }, name),
      div(
        { class: 'actions' },
        CopyButton({ text: name, label: 'Copy name' }),
        writable && button({ type: 'button', class: 'primary', 'data-key': 'w', onClick: () => go(link(parts, { ...state, write: 1 })) }, 'Write a record'),
        topic.data && !topic.data.internal && button({ type: 'button', onClick: () => go(link(parts, { ...state, remove: 1 })) }, 'Delete'),
      ),
    ),
    loaded(topic, (data) => [
      Facts({ topic: data }),
      nav(
        { class: 'tabs', 'aria-label': 'Of this topic' },
        TABS.map(([id, title]) =>
          a({ href: link(['topics', name, ...(id === undefined ? [] : [id])]), 'aria-current': id === tab ? 'page' : undefined }, title),
        ),
      ),
      Content({ key: tab, topic: data, query: state, reload: topic.reload }),
      write && writable && WriteRecord({ topic: data, onClose: () => close(here) }),
      remove && DeleteTopic({ topic: data, onClose: () => close(here) }),
    ]),
  ];
});
