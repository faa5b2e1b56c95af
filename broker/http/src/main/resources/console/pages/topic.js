/** One topic: a summary, and tabs for its records, keys, partitions, consumers, settings and ACLs. Each tab has its own URL. */
import { a, button, component, div, h1, nav, p, span, strong, useEffect, useState } from '../core/elements.js';
import { close, go, link, replace } from '../core/router.js';
import { call, url } from '../core/api.js';
import { bytes, count, duration, plural, recordCount } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { withUnit } from '../core/units.js';
import { toast } from '../parts/toast.js';
import { FormDialog } from '../parts/dialog.js';
import { CopyButton, loaded } from '../parts/states.js';
import { RECORD_COUNT_HINT, fact } from '../parts/figures.js';
import { SchemaFact, useTopicSchemas } from '../parts/topic-schemas.js';
import { Acls } from './acls.js';
import { DeleteRecords } from './delete-records.js';
import { Records } from './records.js';
import { Keys } from './keys.js';
import { Partitions } from './partitions.js';
import { TopicConsumers } from './groups.js';
import { TopicSettings } from './topic-settings.js';
import { ProduceRecord } from './produce-record.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 10_000;

/** @type {[id: string | undefined, title: string, content: typeof TopicSettings][]} */
const TABS = [
  [undefined, 'Records', Records],
  ['keys', 'Keys', Keys],
  ['partitions', 'Partitions', Partitions],
  ['consumers', 'Consumers', TopicConsumers],
  ['settings', 'Settings', TopicSettings],
  ['acls', 'ACLs', Acls],
];

/** @param {{ topic: Api.Topic, onClose: () => void }} props */
const DeleteTopic = ({ topic, onClose }) =>
  FormDialog(
    {
      title: 'Delete this topic?',
      label: 'Delete topic',
      danger: true,
      onClose,
      onSubmit: async () => {
        await call('DELETE', url(['topics', topic.name]));
        toast(`${topic.name} was deleted.`);
        replace(link(['topics']));
      },
    },
    p(strong({ class: 'name' }, topic.name)),
    p(
      topic.view === undefined
        ? `This permanently deletes ${plural(topic.partitions, 'partition')} with ${topic.records === undefined || topic.totalsAgeMs !== undefined ? 'all records' : `${topic.records > 0 ? 'at most ' : ''}${plural(topic.records, 'record')} (${bytes(topic.bytes)})`}, and the offsets that consumer groups have committed for the topic.`
        : 'This topic is a view and stores no records. Its source topics are not affected.',
    ),
  );

/** @param {Api.Topic} topic */
function Retention({ settings = [] }) {
  /** @param {string} key */
  const valueOf = (key) => settings.find((setting) => setting.key === key)?.value ?? '';
  const policy = valueOf('cleanup.policy');
  const limits = ['retention.ms', 'retention.bytes'].filter((key) => valueOf(key) !== '-1').map((key) => withUnit(key, valueOf(key)) ?? valueOf(key));
  return [policy.includes('compact') && fact('Cleanup policy', policy), policy.includes('delete') && fact('Retention', `${limits.join(' or ') || 'Unlimited'}${valueOf('retention.bytes') === '-1' ? '' : ' per partition'}`)];
}

/** @param {Api.KeyIndex} index */
const keyIndexText = ({ state, percent }) => ({ ready: 'Ready', building: `Building, ${percent}%`, unknown: 'Unknown' })[state];

/** @type {(topic: Api.Topic, schemas: ReturnType<typeof useTopicSchemas>) => Ui.Node} */
const Facts = (topic, schemas) =>
  p(
    { class: 'facts' },
    topic.internal && span({ class: 'tag' }, 'Internal'),
    topic.view !== undefined && fact('View of', topic.view ? `${topic.view}*` : 'all topics'),
    fact('Partitions', count(topic.partitions)),
    fact('Replication factor', count(topic.replicationFactor)),
    topic.records !== undefined && fact('Records', span({ title: RECORD_COUNT_HINT }, recordCount(topic.records))),
    topic.bytes !== undefined && fact('Size', bytes(topic.bytes)),
    topic.totalsAgeMs !== undefined && fact('Counted', `${duration(topic.totalsAgeMs)} ago`),
    topic.view === undefined && Retention(topic),
    topic.keyIndex && fact('Key index', keyIndexText(topic.keyIndex)),
    SchemaFact('Key schema', schemas.key),
    SchemaFact('Value schema', schemas.value),
  );

export const Topic = component((/** @type {{ name: string, tab?: string, query: Ui.Query }} */ { name, tab, query }) => {
  const { write, trim, remove, ...state } = query;
  const parts = ['topics', name, ...(tab === undefined ? [] : [tab])];
  const onClose = () => close(link(parts, state));
  /** @type {Loaded<Api.Topic>} */
  const topic = useLoad(url(['topics', name], { optionalSettings: true }), REFRESH_MS);
  const schemas = useTopicSchemas(name);
  const [deletions, setDeletions] = useState(0); // renders the tab again after records were deleted
  // The confirmation states the number of records, which must be current.
  useEffect(() => {
    if (remove) {
      topic.reload();
    }
  }, [remove]);
  const onDeleted = () => {
    setDeletions(deletions + 1);
    topic.reload();
  };
  const [, , Content] = TABS.find(([id]) => id === tab) ?? TABS[0];
  const writable = topic.data && topic.data.view === undefined && !topic.data.internal;
  return [
    div(
      { class: 'title' },
      h1({ tabIndex: -1, class: 'name' }, name),
      div(
        { class: 'actions' },
        CopyButton({ text: name, label: 'Copy name' }),
        writable && button({ type: 'button', class: 'primary', 'data-key': 'w', onClick: () => go(link(parts, { ...state, write: 1 })) }, 'Produce record'),
        writable && button({ type: 'button', onClick: () => go(link(parts, { ...state, trim: 1 })) }, 'Delete records'),
        topic.data && !topic.data.internal && button({ type: 'button', onClick: () => go(link(parts, { ...state, remove: 1 })) }, 'Delete topic'),
        writable && button({ type: 'button', onClick: () => go(link(['erasures'], { create: 1, topic: name })) }, 'Erase data'),
      ),
    ),
    loaded(topic, (data) => [
      Facts(data, schemas),
      nav(
        { class: 'tabs', 'aria-label': 'Topic sections' },
        TABS.map(([id, title]) =>
          a({ href: link(['topics', name, ...(id === undefined ? [] : [id])]), 'aria-current': id === tab ? 'page' : undefined }, title),
        ),
      ),
      Content({ key: `${tab} ${deletions}`, topic: data, query: state, reload: topic.reload }),
      write && writable && ProduceRecord({ topic: data, onProduced: topic.reload, onClose }),
      trim && writable && DeleteRecords({ topic: data, onDeleted, onClose }),
      remove && DeleteTopic({ topic: data, onClose }),
    ]),
  ];
});
