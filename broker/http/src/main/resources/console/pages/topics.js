/** The list of topics, grouped into a tree by a separator in their names, with totals for each branch. */
import { a, button, component, div, h1, label, nav, option, p, select, span } from '../core/elements.js';
import { go, link, relink, replace } from '../core/router.js';
import { bytes, count, duration } from '../core/format.js';
import { ProduceCommand } from '../parts/client-command.js';
import { RecordCountHint } from '../parts/figures.js';
import { FilterBar, FilterCheckbox, FilterField, List, useList } from '../parts/list.js';
import { Empty, loaded } from '../parts/states.js';
import { CreateTopic } from './create-topic.js';

/** @import { Loaded } from '../core/load.js' */

const NOT_IN_NAMES = '/'; // as a separator, it yields a flat list that has the totals of the tree
const SEPARATORS = [['.', 'Dot'], ['-', 'Hyphen'], ['_', 'Underscore'], ['', 'None (flat list)']];

/**
 * Encodes a separator as the `by` parameter, which is omitted for the default separator.
 * @param {string} separator
 */
const toParam = (separator) => (separator === '.' ? '' : separator || 'none');

/**
 * Links to the ancestors of a prefix, such as "a." for "a.b.".
 * @param {{ prefix: string, separator: string }} props
 */
function Breadcrumbs({ prefix, separator }) {
  const segments = prefix.split(separator);
  const ancestors = segments.slice(0, -1).map((_, index) => segments.slice(0, index + 1).join(separator) + separator);
  const rest = prefix.slice(ancestors.at(-1)?.length ?? 0);
  return nav(
    { class: 'breadcrumbs', 'aria-label': 'Prefix' },
    a({ href: link(['topics'], { by: toParam(separator) }) }, 'All'),
    ancestors.map((ancestor, index) => a({ href: link(['topics'], { prefix: ancestor, by: toParam(separator) }) }, segments[index] + separator)),
    rest && span(`${rest}…`),
  );
}

/** @param {Api.TopicEntry} entry */
const nameOf = (entry) => (entry.name === undefined ? entry.prefix : entry.name);

/** @param {{ entry: Api.TopicEntry, separator: string, parent: string }} props */
const EntryLink = ({ entry, separator, parent }) =>
  a(
    entry.name === undefined
      ? { href: link(['topics'], { prefix: entry.prefix, by: toParam(separator) }), class: 'branch' }
      : { href: link(['topics', entry.name]), class: 'leaf' },
    parent && span({ class: 'shared' }, parent),
    nameOf(entry).slice(parent.length) || '(exact match)',
  );

/** @param {{ prefix: string }} props */
const NoTopics = ({ prefix }) =>
  prefix
    ? Empty({ title: `No topic starts with ${prefix}`, children: a({ href: link(['topics']) }, 'All topics') })
    : Empty({ title: 'There are no topics yet', children: ProduceCommand({ description: 'Produce a record to create its topic:' }) });

/** @param {Api.TopicEntry} entry */
const Tag = ({ view, internal }) => (internal || view !== undefined) && [' ', span({ class: 'tag' }, internal ? 'Internal' : `View of ${view ? `${view}*` : 'all topics'}`)];

/** @type {(field: 'records' | 'bytes') => (entry: Api.TopicEntry) => number | undefined} */
const stored = (field) => (entry) => (entry.view === undefined ? entry[field] : undefined);

export const Topics = component((/** @type {{ query: Ui.Query }} */ { query: { prefix = '', contains, internal, by = '', create } }) => {
  const separator = by === '' ? '.' : by === 'none' ? '' : by;
  const namesOnly = Boolean(contains || internal); // the API has no totals for these lists
  const flat = separator === '' || namesOnly;
  /** @type {Loaded<Api.TopicPage | Api.TopicTreePage>} */
  const list = useList(['topics'], namesOnly ? { prefix, contains, internal: Boolean(internal) } : { prefix, separator: separator || NOT_IN_NAMES });
  /** @type {Api.TopicEntry[]} */
  const rows = list.data ? ('levels' in list.data ? list.data.levels : list.data.topics) : [];
  const totalsAgeMs = Math.max(0, ...rows.map((row) => row.totalsAgeMs ?? 0));
  const parent = flat ? '' : prefix.slice(0, prefix.lastIndexOf(separator) + 1);
  /** @type {(Ui.Column<Api.TopicEntry> | false)[]} */
  const columns = [
    { title: 'Name', kind: 'name', sort: nameOf, cell: (entry) => [EntryLink({ entry, separator, parent }), Tag(entry)] },
    rows.some(({ name }) => name === undefined) && { title: 'Topics', kind: 'number wide', sort: ({ topics }) => topics, cell: (entry) => (entry.name === undefined ? count(entry.topics) : '') },
    { title: 'Partitions', kind: namesOnly ? 'number' : 'number wide', sort: ({ partitions }) => partitions, cell: ({ partitions }) => count(partitions) },
    !namesOnly && { title: 'Records, at most', kind: 'number', sort: stored('records'), cell: (entry) => count(stored('records')(entry)) },
    !namesOnly && { title: 'Size', kind: 'number', sort: stored('bytes'), cell: (entry) => bytes(stored('bytes')(entry)) },
  ];
  return [
    div(
      { class: 'title' },
      h1({ tabIndex: -1 }, 'Topics'),
      button({ type: 'button', class: 'primary', 'data-key': 'c', onClick: () => go(relink({ create: 1 })) }, 'Create topic'),
    ),
    FilterBar(
      FilterField('Topic name contains'),
      FilterField('Topic prefix', 'prefix'),
      !namesOnly &&
        label(
          'Group by',
          select(
            { value: separator, onChange: (event) => replace(relink({ by: toParam(event.currentTarget.value), after: '' })) },
            SEPARATORS.map(([value, text]) => option({ value }, text)),
          ),
        ),
      FilterCheckbox('Show internal topics', 'internal'),
    ),
    prefix && !flat && Breadcrumbs({ prefix, separator }),
    loaded(list, (page) => [
      !namesOnly && rows.some(({ records }) => records === undefined) && p({ class: 'hint' }, 'The node is still adding up the totals of large prefixes and topics.'),
      totalsAgeMs > 0 && p({ class: 'hint' }, `The totals of large prefixes and topics are up to ${duration(totalsAgeMs)} old.`),
      List({ page, noun: 'topic', empty: NoTopics({ prefix }), label: 'Topics', columns: columns.filter((column) => column !== false), rows, keyOf: nameOf }),
      !namesOnly && rows.length > 0 && RecordCountHint(),
    ]),
    create && CreateTopic({ prefix, onClose: () => replace(relink({ create: '' })) }),
  ];
});
