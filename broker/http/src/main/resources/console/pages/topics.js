/** The list of topics, grouped into a tree by a separator in their names, with totals for each branch. */
import { a, button, component, div, form, h1, input, label, nav, option, select, span } from '../core/elements.js';
import { go, link, replace } from '../core/router.js';
import { url } from '../core/api.js';
import { bytes, count } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { ProduceCommand } from '../parts/client-command.js';
import { Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';
import { CreateTopic } from './create-topic.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 30_000;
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

export const Topics = component((/** @type {{ query: Ui.Query }} */ { query: { prefix = '', by = '', after, create } }) => {
  const separator = by === '' ? '.' : by === 'none' ? '' : by;
  const flat = separator === '';
  const state = { prefix, by };
  /** @type {Loaded<Api.TopicPage | Api.TopicTreePage>} */
  const list = useLoad(url(['topics'], { prefix, separator, after }), REFRESH_MS);
  const parent = flat ? '' : prefix.slice(0, prefix.lastIndexOf(separator) + 1);
  /** @type {(Ui.Column<Api.TopicEntry> | false)[]} */
  const columns = [
    { title: 'Name', kind: 'name', cell: (entry) => EntryLink({ entry, separator, parent }) },
    !flat && { title: 'Topics', kind: 'number', cell: (entry) => (entry.name === undefined ? count(entry.topics) : '') },
    { title: 'Partitions', kind: 'number wide', cell: ({ partitions }) => count(partitions) },
    !flat && { title: 'Records', kind: 'number', cell: ({ records }) => count(records) },
    !flat && { title: 'Size', kind: 'number', cell: (entry) => bytes(entry.bytes) },
  ];
  return [
    div(
      { class: 'title' },
      h1({ tabIndex: -1 }, 'Topics'),
      button({ type: 'button', class: 'primary', 'data-key': 'c', onClick: () => go(link(['topics'], { ...state, create: 1 })) }, 'Create topic'),
    ),
    form(
      { class: 'bar', role: 'search', onSubmit: (event) => event.preventDefault() },
      label(
        'Topic prefix',
        input({
          type: 'search',
          value: prefix,
          spellcheck: false,
          autocomplete: 'off',
          onInput: (event) => replace(link(['topics'], { prefix: event.currentTarget.value, by })),
        }),
      ),
      label(
        'Group by',
        select(
          { value: separator, onChange: (event) => replace(link(['topics'], { prefix, by: toParam(event.currentTarget.value) })) },
          SEPARATORS.map(([value, text]) => option({ value }, text)),
        ),
      ),
    ),
    prefix && !flat && Breadcrumbs({ prefix, separator }),
    loaded(list, (page) => {
      /** @type {Api.TopicEntry[]} */
      const rows = 'levels' in page ? page.levels : page.topics;
      return rows.length === 0 && !after
        ? NoTopics({ prefix })
        : [
            Table({ label: 'Topics', columns: columns.filter((column) => column !== false), rows, keyOf: nameOf }),
            Pager({ parts: ['topics'], query: { ...state, after }, next: page.next }),
          ];
    }),
    create && CreateTopic({ prefix, onClose: () => replace(link(['topics'], state)) }),
  ];
});
