/** The live tail of a topic: its latest records, followed by new ones as they are produced. */
import { a, button, component, div, p, span, useEffect, useRef, useState } from '../core/elements.js';
import { relink } from '../core/router.js';
import { count, plural } from '../core/format.js';
import { streamRecords } from '../core/stream.js';
import { DownloadLink, RecordTable } from '../parts/record-table.js';
import { ScanWarnings, Unevaluated } from '../parts/scan-warnings.js';
import { ErrorMessage } from '../parts/states.js';

/** @import { Failure } from '../core/api.js' */
/** @typedef {{ topic: Api.Topic, query: Ui.Params, filtered: boolean, hrefOf: (record: Api.Position) => string, emptyState: Ui.Child }} TailProps */

const INITIAL_RECORDS = 50;
const INITIAL_FILTERED_RECORDS = 1000; // scanned per partition, or per shard of a wide topic
const MAX_ROWS = 300;

const STATES = { loading: 'Loading', open: 'Streaming', waiting: 'Reconnecting', paused: 'Paused' };

/**
 * States which of the existing records a filter has searched.
 * @param {Api.RecordPage} page
 * @param {boolean} indexed whether the search may have skipped the records of other keys
 */
function SearchExtent({ start, end, scannedRecords, next, warnings }, indexed) {
  const searched = plural(scannedRecords, 'record');
  if (start && warnings) {
    return p({ class: 'hint' }, `Searched ${searched}, and searching new ones.`);
  }
  if (start) {
    return p({ class: 'hint' }, end ? `Searched all records${indexed ? '' : ` (${count(scannedRecords)})`}, and searching new ones.` : `Searched the first ${searched}, and searching the rest.`);
  }
  const isScan = Object.keys(next).length === 0;
  const extent = isScan ? 'records of all partitions' : `${count(INITIAL_FILTERED_RECORDS)} of each partition`;
  return p(
    { class: 'notice' },
    `Older records were not searched. The search covers the latest ${extent}${end ? ` (${searched})` : ''} and new ones. `,
    a({ href: relink({ from: 'earliest' }) }, 'Search from the earliest record'),
  );
}

export const Tail = component((/** @type {TailProps} */ { topic, query, filtered, hrefOf, emptyState }) => {
  const [records, setRecords] = useState(/** @type {Api.TopicRecord[]} */ ([]));
  const [seen, setSeen] = useState(0);
  const [initial, setInitial] = useState(/** @type {Api.RecordPage | undefined} */ (undefined));
  const [state, setState] = useState(/** @type {keyof typeof STATES} */ ('loading'));
  const [failure, setFailure] = useState(/** @type {Failure | undefined} */ (undefined));
  const [warnings, setWarnings] = useState(/** @type {Api.ScanWarning[]} */ ([]));
  const [unevaluated, setUnevaluated] = useState(/** @type {Api.Unevaluated | undefined} */ (undefined));
  const [paused, setPaused] = useState(false);
  const position = useRef(/** @type {string | undefined} */ (undefined));
  const initialRecords = filtered ? INITIAL_FILTERED_RECORDS : INITIAL_RECORDS;
  const indexed = topic.keyIndex?.state === 'ready' && Boolean(query.key) && !String(query.key).endsWith('*');
  useEffect(() => {
    if (paused) {
      setState('paused');
      return undefined;
    }
    const start = { count: initialRecords, whole: indexed, position: position.current };
    const stop = streamRecords(topic.name, query, start, {
      onStart: (page) => {
        setInitial(page);
        setUnevaluated(page.unevaluated);
        setSeen(page.matchedRecords - page.records.length);
      },
      onRecords: (batch) => {
        setRecords((old) => [...batch.slice(-MAX_ROWS).reverse(), ...old].slice(0, MAX_ROWS));
        setSeen((old) => old + batch.length);
      },
      onWarnings: setWarnings,
      onUnevaluated: (more) => setUnevaluated((old) => (old ? { ...old, records: old.records + more.records } : more)),
      onState: setState,
      onFailure: setFailure,
    });
    return () => {
      position.current = stop();
    };
  }, [paused]);
  if (failure) {
    return ErrorMessage({ failure });
  }
  const idle = records.length === 0 && state === 'open';
  const empty = idle && topic.records === 0;
  return [
    div(
      { class: 'following' },
      span({ role: 'status', class: `state ${state}` }, STATES[state]),
      span({ class: 'seen' }, seen > records.length ? `latest ${records.length} ${filtered ? `of ${count(seen)} matches` : 'records'}` : plural(seen, 'record')),
      button({ type: 'button', 'data-key': 'f', 'aria-pressed': paused, onClick: () => setPaused(!paused) }, paused ? 'Resume' : 'Pause'),
    ),
    filtered && initial && SearchExtent(initial, indexed),
    ScanWarnings(warnings),
    Unevaluated(unevaluated, hrefOf),
    !filtered && idle && !empty && initial?.start === false && p({ class: 'hint' }, 'There are no recent records. ', a({ href: relink({ from: 'earliest' }) }, 'Read from the earliest record')),
    empty && emptyState,
    idle && !empty && p({ class: 'hint' }, filtered ? 'None of these records match the filter. New matches will appear here.' : 'New records will appear here.'),
    records.length > 0 && RecordTable({ records, hrefOf, topic }),
    records.length > 0 && p({ class: 'pager' }, DownloadLink(topic.name, indexed && initial?.start ? { ...query, from: 'earliest', limit: initialRecords } : { ...query, from: `last:${initialRecords}` }, 'the latest records')),
  ];
});
