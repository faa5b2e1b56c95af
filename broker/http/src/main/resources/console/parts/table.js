/** Tables and pagination links. */
import { a, component, div, nav, table, tbody, td, th, thead, tr } from '../core/elements.js';
import { link } from '../core/router.js';

/**
 * @template Row
 * @param {object} props
 * @param {string} props.label
 * @param {Row[]} props.rows
 * @param {Ui.Column<NoInfer<Row>>[]} props.columns the first column is the row header
 * @param {(row: NoInfer<Row>) => string | number} props.keyOf
 * @param {(row: NoInfer<Row>) => string} [props.classOf]
 * @param {'stacked' | ''} [props.kind] a stacked table uses two lines per row on phones
 */
export const Table = ({ label, columns, rows, keyOf, classOf, kind = '' }) =>
  div(
    { class: `scroll ${kind}`, tabIndex: 0, role: 'region', 'aria-label': label },
    table(
      { 'aria-label': label },
      thead(tr(columns.map((column) => th({ scope: 'col', class: column.kind }, column.title)))),
      tbody(
        rows.map((row) =>
          tr(
            { key: keyOf(row), class: classOf?.(row) },
            columns.map((column, index) => (index === 0 ? th({ scope: 'row', class: column.kind }, column.cell(row)) : td({ class: column.kind }, column.cell(row)))),
          ),
        ),
      ),
    ),
  );

/**
 * Maps the link of each page to the link of the previous page, because the API only pages forward.
 * @type {Map<string, string>}
 */
const previousPages = new Map();

/** Links to the adjacent pages. `next` is the cursor from the response. */
export const Pager = component((/** @type {{ parts: string[], query: Ui.Query, next?: string }} */ { parts, query, next }) => {
  const currentPage = link(parts, query);
  const nextPage = next === undefined ? undefined : link(parts, { ...query, after: next });
  if (nextPage) {
    previousPages.set(nextPage, currentPage);
  }
  if (!query.after && !nextPage) {
    return undefined;
  }
  const previousPage = previousPages.get(currentPage);
  return nav(
    { class: 'pager', 'aria-label': 'Pagination' },
    query.after && a({ href: link(parts, { ...query, after: '' }) }, 'First page'),
    query.after && previousPage && a({ href: previousPage }, 'Previous'),
    nextPage && a({ href: nextPage, 'data-key': 'n' }, 'Next'),
  );
});
