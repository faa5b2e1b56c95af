/** The keys of a topic in order, and the history of one key. */
import { a, button, code, component, form, h2, input, label, p } from '../core/elements.js';
import { close, go, link } from '../core/router.js';
import { url } from '../core/api.js';
import { fieldsOf } from '../core/form.js';
import { timestamp } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { FilterBar, FilterCheckbox, FilterField } from '../parts/list.js';
import { RecordDialog } from '../parts/record-dialog.js';
import { RecordTable, ValuePreview, preview } from '../parts/record-table.js';
import { Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';

/** @import { Loaded } from '../core/load.js' */

const PAGE_SIZE = 50;
const DISPLAY = { as: 'text', payload: true, limit: PAGE_SIZE };

/** Precedes a key in base64, because a link omits an empty parameter. */
const BYTES = ':';

/** @type {[flag: keyof Api.History, message: string][]} */
const NOTICES = [
  ['erased', 'The records before this page were erased, or have all expired.'],
  ['logTruncated', 'A log was truncated, so some records of the earlier pages may no longer exist.'],
  ['partial', 'This history may be incomplete, because records of the topic were deleted or lost.'],
  ['openTransaction', 'An open transaction holds back later records of this key until it ends.'],
];

/** @type {(topic: Api.Topic, key: Api.Value) => string} */
const historyLink = ({ name }, key) => link(['topics', name, 'keys'], key && typeof key === 'string' ? { key } : { bytes: BYTES + (key && typeof key === 'object' ? key.base64 : '') });

/**
 * Returns whether each key has one latest record. Otherwise, its records can be in several partitions.
 * @param {Api.Topic} topic
 */
const ordersKeys = ({ partitions, settings = [] }) => partitions === 1 || settings.some(({ key, value }) => key === 'key.partitioner' && Boolean(value) && value !== 'none');

const KeyList = component((/** @type {{ topic: Api.Topic, query: Ui.Query }} */ { topic, query: { prefix, after } }) => {
  const latest = ordersKeys(topic);
  /** @type {Loaded<Api.KeyPage>} */
  const list = useLoad(url(['topics', topic.name, 'keys'], { ...DISPLAY, prefix, after, latest }));
  /** @type {Ui.Column<Api.KeyPage['keys'][number]>[]} */
  const details = [
    { title: 'Last written', kind: 'wide', cell: (row) => row.latest && timestamp(row.latest.timestamp) },
    { title: 'Latest value', kind: 'name', cell: (row) => row.latest && ValuePreview(row.latest) },
  ];
  /** @param {Event & { currentTarget: HTMLFormElement }} event */
  const open = (event) => {
    event.preventDefault();
    go(historyLink(topic, fieldsOf(event.currentTarget).key));
  };
  return [
    FilterBar(FilterField('Key starts with', 'prefix')),
    loaded(list, ({ keys, next, partial }) => [
      partial && p({ class: 'notice' }, 'Keys may be missing, because they are too long to list, or records were lost.'),
      keys.length > 0
        ? Table({
            label: 'Keys',
            rows: keys,
            keyOf: ({ key }) => JSON.stringify(key),
            columns: [{ title: 'Key', kind: 'name', cell: ({ key }) => a({ href: historyLink(topic, key) }, key && typeof key === 'object' ? code(key.base64) : preview(key)) }, ...(latest ? details : [])],
          })
        : Empty({ title: next ? 'No keys on this page' : prefix || after ? 'No matching keys' : 'There are no keys yet' }),
      Pager({ next }),
    ]),
    p({ class: 'hint' }, 'The list omits keys that end with a tombstone, and shows binary keys in base64.'),
    form({ class: 'bar', onSubmit: open }, label('Exact key', input({ name: 'key', required: true, spellcheck: false, autocomplete: 'off' })), button({ type: 'submit' }, 'Show history')),
  ];
});

const History = component((/** @type {{ topic: Api.Topic, query: Ui.Query }} */ { topic, query: { record, ...state } }) => {
  const parts = ['topics', topic.name, 'keys'];
  const key = state.key ?? { base64: (state.bytes ?? '').slice(BYTES.length) };
  /** @type {Loaded<Api.History>} */
  const history = useLoad(url(['topics', topic.name, 'history'], { ...DISPLAY, from: state.after, direction: state.newest && 'backward' }), 0, { key });
  /** @param {Api.Position} position */
  const hrefOf = ({ partition, offset }) => link(parts, { ...state, record: `${partition}:${offset}` });
  return [
    h2({ class: 'name' }, 'History of ', typeof key === 'string' ? preview(key) : code(key.base64 || 'the empty key')),
    FilterBar(a({ href: link(parts) }, 'All keys'), FilterCheckbox('Newest first', 'newest')),
    loaded(history, (page) => [
      NOTICES.map(([flag, message]) => Boolean(page[flag]) && p({ class: 'notice' }, message)),
      page.records.length > 0 ? RecordTable({ records: page.records, hrefOf, topic }) : Empty({ title: state.after || !page.end ? 'No records on this page' : 'This key has no records' }),
      Pager({ next: page.end ? undefined : page.cursor }),
    ]),
    record && RecordDialog({ topic: topic.name, position: record, onClose: () => close(link(parts, state)) }),
  ];
});

/** @param {Api.Topic} topic */
const NoIndex = ({ name, view }) =>
  Empty({
    title: 'This topic has no key index',
    children: view === undefined && p('To list its keys and read their histories, ', a({ href: link(['topics', name, 'settings'], { add: 'index' }) }, 'enable the index'), '.'),
  });

export const Keys = component((/** @type {{ topic: Api.Topic, query: Ui.Query }} */ { topic, query }) => {
  if (!topic.keyIndex) {
    return NoIndex(topic);
  }
  return query.key === undefined && query.bytes === undefined ? KeyList({ topic, query }) : History({ topic, query });
});
