/** Tables of a page's length, and the way to the next page. */
import { a, component, div, nav, table as tableElement, tbody, td, th, thead, tr } from '../core/elements.js';
import { link } from '../core/address.js';

/**
 * `columns` are `{ title, cell: (row) => content, kind }`, the first of which names the row. Kinds: `number` for what is compared by its digits,
 * `wide` for what a telephone has no room for, `name` for long names. A table of the kind `stacked` has two lines a row on a telephone.
 */
export const Table = ({ label, columns, rows, keyOf, classOf, kind = '' }) =>
  div(
    { class: `scroll ${kind}`, tabIndex: 0, role: 'region', 'aria-label': label },
    tableElement(
      { 'aria-label': label },
      thead(tr(columns.map(({ title, kind }) => th({ scope: 'col', class: kind }, title)))),
      tbody(
        rows.map((row) =>
          tr(
            { key: keyOf(row), class: classOf?.(row) },
            columns.map(({ cell, kind }, index) => (index === 0 ? th({ scope: 'row', class: kind }, cell(row)) : td({ class: kind }, cell(row)))),
          ),
        ),
      ),
    ),
  );

const before = new Map(); // by the address of a page, the one that led to it

/** Links to the pages around this one. `next` is what the list said comes after it. */
export const Pager = component(({ parts, query, next }) => {
  const here = link(parts, query);
  const ahead = next === undefined ? undefined : link(parts, { ...query, after: next });
  if (ahead) {
    before.set(ahead, here);
  }
  if (!query.after && !ahead) {
    return undefined;
  }
  return nav(
    { class: 'pager', 'aria-label': 'Pages of this list' },
    query.after && a({ href: link(parts, { ...query, after: '' }) }, 'First page'),
    query.after && before.has(here) && a({ href: before.get(here) }, 'Previous'),
    ahead && a({ href: ahead, 'data-key': 'n' }, 'Next'),
  );
});
