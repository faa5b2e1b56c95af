/** All topics as a tree: what their names begin with, up to the next separator, with the sums of what lies below. */
import { a, button, component, div, form, h1, input, label, nav, option, select, span } from '../core/elements.js';
import { go, link, replace } from '../core/address.js';
import { url } from '../core/api.js';
import { bytes, count } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { ClientCommand } from '../parts/client-command.js';
import { Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';
import { CreateTopic } from './create-topic.js';

const SEPARATORS = [['.', 'by dots'], ['-', 'by hyphens'], ['_', 'by underscores'], ['', 'as a list']];

/** The way down to a prefix: "a.b." is reached through "a.". */
function Way({ prefix, separator }) {
  const steps = separator === '' ? [] : prefix.split(separator);
  const ends = steps.slice(0, -1).map((_, index) => steps.slice(0, index + 1).join(separator) + separator);
  const last = prefix.slice(ends.at(-1)?.length ?? 0);
  return nav(
    { class: 'way', 'aria-label': 'Prefix' },
    a({ href: link(['topics'], { by: query(separator) }) }, 'all'),
    ends.map((end, index) => a({ href: link(['topics'], { prefix: end, by: query(separator) }) }, steps[index] + separator)),
    last && span(`${last}…`),
  );
}

/** How a separator stands in the address: the usual one does not. */
const query = (separator) => (separator === '.' ? '' : separator || 'none');

const nameOf = (level) => level.name ?? level.prefix;

const Level = ({ level, separator, shared }) => {
  const [parts, parameters] = level.name === undefined ? [['topics'], { prefix: level.prefix, by: query(separator) }] : [['topics', level.name], {}];
  return a(
    { href: link(parts, parameters), class: level.name === undefined ? 'branch' : 'leaf' },
    shared && span({ class: 'shared' }, shared),
    nameOf(level).slice(shared.length) || '(the same)',
  );
};

const Nothing = ({ prefix }) =>
  prefix
    ? Empty({ title: `No topic begins with ${prefix}`, children: a({ href: link(['topics']) }, 'All topics') })
    : Empty({
        title: 'There are no topics yet',
        children: ClientCommand({ about: 'The first record makes its topic:', text: (_, option) => `echo hello | bin/braid produce greetings${option}` }),
      });

export const Topics = component(({ query: { prefix = '', by = '', after, create } }) => {
  const separator = by === '' ? '.' : by === 'none' ? '' : by;
  const flat = separator === '';
  const here = { prefix, by };
  const list = useLoad(url(['topics'], { prefix, separator, after }), 30_000);
  const columns = [
    { title: 'Name', kind: 'name', cell: (level) => Level({ level, separator, shared: flat ? '' : prefix.slice(0, prefix.lastIndexOf(separator) + 1) }) },
    !flat && { title: 'Topics', kind: 'number', cell: (level) => (level.name === undefined ? count(level.topics) : '') },
    { title: 'Partitions', kind: 'number wide', cell: ({ partitions }) => count(partitions) },
    !flat && { title: 'Records', kind: 'number', cell: ({ records }) => count(records) },
    !flat && { title: 'Size', kind: 'number', cell: ({ bytes: size }) => bytes(size) },
  ].filter(Boolean);
  return [
    div(
      { class: 'title' },
      h1({ tabIndex: -1 }, 'Topics'),
      button({ type: 'button', class: 'primary', 'data-key': 'c', onClick: () => go(link(['topics'], { ...here, create: 1 })) }, 'Create a topic'),
    ),
    form(
      { class: 'bar', role: 'search', onSubmit: (event) => event.preventDefault() },
      label(
        'Names that begin with',
        input({
          type: 'search',
          value: prefix,
          spellcheck: false,
          autocomplete: 'off',
          onInput: (event) => replace(link(['topics'], { prefix: event.target.value, by })),
        }),
      ),
      label(
        'Show',
        select(
          { value: separator, onChange: (event) => replace(link(['topics'], { prefix, by: query(event.target.value) })) },
          SEPARATORS.map(([value, text]) => option({ value }, text)),
        ),
      ),
    ),
    prefix && !flat && Way({ prefix, separator }),
    loaded(list, (data) => {
      const rows = data.levels ?? data.topics;
      return rows.length === 0 && !after
        ? Nothing({ prefix })
        : [Table({ label: 'Topics', columns, rows, keyOf: nameOf }), Pager({ parts: ['topics'], query: { ...here, after }, next: data.next })];
    }),
    create && CreateTopic({ prefix, onClose: () => replace(link(['topics'], here)) }),
  ];
});
