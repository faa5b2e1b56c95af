/** The records of a topic, either as a live tail or in pages from a start position. */
import { a, component, p, useState } from '../core/elements.js';
import { close, link } from '../core/router.js';
import { url } from '../core/api.js';
import { bytes, count, plural } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { RecordDialog } from '../parts/record-dialog.js';
import { DownloadLink, RecordTable } from '../parts/record-table.js';
import { ProduceCommand } from '../parts/client-command.js';
import { ScanWarnings, Unevaluated } from '../parts/scan-warnings.js';
import { Empty, loaded } from '../parts/states.js';
import { RecordFilter } from './record-filter.js';
import { Tail } from './tail.js';

/** @import { Loaded } from '../core/load.js' */

const PAGE_SIZE = 50;
const MAX_PREVIEW_BYTES = 600;

/** @param {Ui.Query} query */
const toApiParams = ({ partition, from, after, key, keyAs, value, header, where }) => ({ partition, from: after ?? from, key, keyAs, value, header, where, payload: true, as: 'text', maxValue: MAX_PREVIEW_BYTES });

/** @param {Ui.Query} query */
const isFiltered = ({ key, value, header, where }) => Boolean(key || value || header || where);

/**
 * Combines a page with the earlier ones, whose results are in the address: `after` is their cursor, `found` counts their matches, and `gaps` is set if
 * they omitted records.
 * @param {Api.RecordPage} page
 * @param {Ui.Query} query
 */
const progressOf = ({ records, cursor, warnings, unevaluated }, { found, gaps }) => ({
  after: cursor,
  found: (Number(found) || 0) + records.length,
  gaps: gaps || warnings || unevaluated ? 1 : '',
});

/** @type {(page: Api.RecordPage, query: Ui.Query) => string} */
function searchSummary(page, query) {
  const { found, gaps } = progressOf(page, query);
  if (!page.end) {
    return `${found > 0 ? `Found at least ${plural(found, 'record')}` : 'Found nothing yet'}. Later records remain to be searched.`;
  }
  const extent = query.after ? 'on all pages' : `in ${count(page.scannedRecords)} searched (${bytes(page.scannedBytes)})`;
  const verdict = gaps ? 'is incomplete' : page.start || query.from === 'earliest' ? 'is complete' : 'does not cover earlier records';
  return `Found ${plural(found, 'record')} ${extent}. The search ${verdict}.`;
}

const RecordPage = component((/** @type {{ topic: Api.Topic, query: Ui.Query, hrefOf: (record: Api.Position) => string }} */ { topic, query, hrefOf }) => {
  const parts = ['topics', topic.name];
  const params = { ...toApiParams(query), limit: PAGE_SIZE };
  /** @type {Loaded<Api.RecordPage>} */
  const list = useLoad(url([...parts, 'records'], params));
  return loaded(list, (page) => [
    isFiltered(query) && p({ class: 'hint', role: 'status' }, searchSummary(page, query)),
    ScanWarnings(page.warnings),
    Unevaluated(page.unevaluated, hrefOf),
    page.records.length === 0 && !page.end && !isFiltered(query) && p({ class: 'hint' }, 'This part of the log has no records to show. Continue with the next page.'),
    page.records.length === 0 && page.end && !page.warnings && Empty({ title: isFiltered(query) ? 'No matching records after this position' : 'No records after this position' }),
    page.records.length > 0 && RecordTable({ records: page.records, hrefOf, topic }),
    p(
      { class: 'pager' },
      page.end
        ? ['No more records. ', a({ href: link(parts, { ...query, from: '', after: '', found: '', gaps: '' }) }, 'Show live records')]
        : a({ href: link(parts, { ...query, ...progressOf(page, query) }), 'data-key': 'n' }, isFiltered(query) ? 'Continue searching' : 'Next'),
      page.records.length > 0 && DownloadLink(topic.name, params),
    ),
  ]);
});

/** @param {Api.Topic} topic */
const NoRecords = ({ name }) =>
  Empty({ title: 'There are no records yet', children: ProduceCommand({ description: 'Produce one with the button above, or from the command line:', topic: name }) });

export const Records = component((/** @type {{ topic: Api.Topic, query: Ui.Query }} */ { topic, query }) => {
  const { record, ...state } = query;
  const [repeats, setRepeats] = useState(0);
  const search = `${repeats} ${JSON.stringify(state)}`; // a new key discards the results
  const parts = ['topics', topic.name];
  /** @param {Api.Position} position */
  const hrefOf = ({ partition, offset }) => link(parts, { ...state, record: `${partition}:${offset}` });
  return [
    RecordFilter({ key: JSON.stringify(state), topic, query: state, onRepeat: () => setRepeats(repeats + 1) }),
    state.from
      ? RecordPage({ key: search, topic, query: state, hrefOf })
      : Tail({ key: `tail ${search} ${Boolean(state.key) && topic.keyIndex?.state === 'ready'}`, topic, query: { ...toApiParams(state), from: '' }, filtered: isFiltered(state), hrefOf, emptyState: NoRecords(topic) }),
    record && RecordDialog({ topic: topic.name, position: record, keyAs: state.keyAs, onClose: () => close(link(parts, state)) }),
  ];
});
