/** The common parts of paged lists: loading, filter fields, and the extent of a search. */
import { button, form, input, label, p } from '../core/elements.js';
import { currentQuery, relink, replace } from '../core/router.js';
import { url } from '../core/api.js';
import { plural, sentence } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { Empty } from './states.js';
import { Pager, Table } from './table.js';

/** @import { Loaded } from '../core/load.js' */
/** @import { TableProps } from './table.js' */

const REFRESH_MS = 30_000;
const SORTED_PAGE_SIZE = 1000; // the API's limit; most lists then fit on one page and are sorted completely

/**
 * Loads the page of a list that the current route selects.
 * @template T
 * @param {string[]} parts
 * @param {Ui.Params} [params]
 * @returns {Loaded<T>}
 */
export function useList(parts, params = {}, refreshMs = REFRESH_MS) {
  const { after, sort } = currentQuery();
  return useLoad(url(parts, { ...params, after, limit: sort && SORTED_PAGE_SIZE }), refreshMs);
}

/** @param {Ui.Child[]} children */
export const FilterBar = (...children) => form({ class: 'bar', role: 'search', onSubmit: (event) => event.preventDefault() }, ...children);

/**
 * A field that sets a query parameter as the user types.
 * @param {string} title
 * @param {string} [name]
 */
export const FilterField = (title, name = 'contains') =>
  label(
    title,
    input({
      type: 'search',
      value: currentQuery()[name] ?? '',
      spellcheck: false,
      autocomplete: 'off',
      onInput: (event) => replace(relink({ [name]: event.currentTarget.value, after: '' })),
    }),
  );

/**
 * A checkbox that sets a query parameter.
 * @type {(title: string, name: string) => Ui.Node}
 */
export const FilterCheckbox = (title, name) =>
  label(
    { class: 'check' },
    input({ type: 'checkbox', checked: Boolean(currentQuery()[name]), onChange: (event) => replace(relink({ [name]: event.currentTarget.checked ? 1 : '', after: '' })) }),
    title,
  );

/** @type {(action: string, subject: string, onClick: () => void) => Ui.Node} */
export const RowButton = (action, subject, onClick) => button({ type: 'button', class: 'quiet', 'aria-label': `${action} ${subject}`, onClick }, action);

/** @param {{ incomplete?: string }} response */
export const Incomplete = ({ incomplete }) => incomplete && p({ class: 'notice' }, sentence(`the figures are incomplete, because ${incomplete}`));

/**
 * A page of a list. `noun` names one row, and `empty` replaces a list that has no rows and no search.
 * @template Row
 * @param {TableProps<Row> & { page: Api.Page, noun: string, empty: Ui.Child }} props
 */
export function List({ page: { next, scanned, incomplete }, noun, empty, ...table }) {
  const { after, contains, sort } = currentQuery();
  const extent = next !== undefined ? 'More remain to be searched.' : after ? 'The search has reached the end.' : 'The search is complete.';
  const complete = !after && next === undefined;
  return [
    Incomplete({ incomplete }),
    scanned !== undefined && p({ class: 'hint', role: 'status' }, `Searched ${plural(scanned, noun)}. ${extent}`),
    sort && !complete && p({ class: 'notice' }, `The order covers only the ${plural(table.rows.length, 'row')} of this page. Narrow the list with a filter to sort all of it.`),
    table.rows.length > 0 ? Table(table) : complete && !contains ? empty : Empty({ title: complete ? `No matching ${noun}s` : `No matching ${noun}s on this page` }),
    Pager({ next, label: contains ? 'Continue searching' : 'Next' }),
  ];
}
