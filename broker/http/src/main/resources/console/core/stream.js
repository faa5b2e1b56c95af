/**
 * Streams records as they are produced. Each event carries the reader's position, so a new connection resumes where the last one ended, without gaps
 * or duplicates.
 */
import { get, setReachable, toFailure, url } from './api.js';

/** @import { Failure } from './api.js' */

const INITIAL_BACKOFF_MS = 500;
const MAX_BACKOFF_MS = 4000;
const FLUSH_MS = 150;

/**
 * Starts with the latest `count` records, or resumes at `position`. With `whole`, it starts with all matching records if they fit in one page.
 * @param {string} topic
 * @param {Ui.Params} query
 * @param {{ count: number, whole: boolean, position?: string }} start
 * @param {object} callbacks
 * @param {(records: Api.TopicRecord[]) => void} callbacks.onRecords receives a few batches per second at most, oldest record first
 * @param {(page: Api.RecordPage) => void} callbacks.onStart receives the response with the latest records, before `onRecords` does
 * @param {(warnings: Api.ScanWarning[]) => void} callbacks.onWarnings receives all current warnings
 * @param {(skipped: Api.Unevaluated) => void} callbacks.onUnevaluated receives the records that the expression has skipped since the previous call
 * @param {(state: 'open' | 'waiting') => void} callbacks.onState
 * @param {(failure: Failure) => void} callbacks.onFailure receives an error that is not retriable
 * @returns {() => string | undefined} a function that stops the stream and returns its position
 */
export function streamRecords(topic, query, { count, whole, position }, { onStart, onRecords, onWarnings, onUnevaluated, onState, onFailure }) {
  /** @param {Ui.Params} extra */
  const recordsUrl = (extra) => url(['topics', topic, 'records'], { ...query, ...extra });
  const controller = new AbortController();
  /** @type {EventSource | undefined} */
  let source;
  /** @type {number | undefined} */
  let retryTimer;
  /** @type {number | undefined} */
  let flushTimer;
  let backoffMs = INITIAL_BACKOFF_MS;
  /** @type {Api.TopicRecord[]} */
  let buffered = [];

  const flush = () => {
    flushTimer = undefined;
    onRecords(buffered);
    buffered = [];
  };

  /**
   * Runs `step` after a backoff, unless the failure is not retriable.
   * @type {(step: () => void, failure?: Failure) => void}
   */
  const retry = (step, failure) => {
    if (controller.signal.aborted) {
      return;
    }
    if (failure && !failure.retriable) {
      onFailure(failure);
      return;
    }
    onState('waiting');
    retryTimer = setTimeout(step, backoffMs);
    backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
  };

  const loadLatest = async () => {
    try {
      /** @type {Api.RecordPage | undefined} */
      const all = whole ? await get(recordsUrl({ from: 'earliest', limit: count }), controller.signal) : undefined;
      /** @type {Api.RecordPage} */
      const page = all?.end ? all : await get(recordsUrl({ from: `last:${count}` }), controller.signal);
      position = page.cursor;
      onStart(page);
      onRecords(page.records);
      connect();
    } catch (error) {
      retry(loadLatest, toFailure(error));
    }
  };

  const connect = () => {
    source = new EventSource(recordsUrl({ lastEventId: position }));
    source.onopen = () => {
      backoffMs = INITIAL_BACKOFF_MS;
      setReachable(true);
      onWarnings([]);
      onState('open');
    };
    source.addEventListener('warnings', (event) => onWarnings(JSON.parse(event.data)));
    source.addEventListener('unevaluated', (event) => onUnevaluated(JSON.parse(event.data)));
    source.addEventListener('position', (event) => {
      position = event.lastEventId;
    });
    source.addEventListener('record', (event) => {
      position = event.lastEventId;
      buffered.push(JSON.parse(event.data));
      flushTimer ??= setTimeout(flush, FLUSH_MS);
    });
    source.onerror = onDisconnect;
  };

  /** EventSource reconnects only after some errors and hides the HTTP status, so a small request determines whether to retry. */
  const onDisconnect = () => {
    source?.close();
    onState('waiting');
    get(recordsUrl({ from: 'latest', limit: 1, maxBytes: 1 }), controller.signal).then(
      () => retry(connect),
      (error) => retry(connect, toFailure(error)),
    );
  };

  if (position === undefined) {
    loadLatest();
  } else {
    connect();
  }
  return () => {
    controller.abort();
    source?.close();
    clearTimeout(retryTimer);
    clearTimeout(flushTimer);
    if (buffered.length > 0) {
      flush();
    }
    return position;
  };
}
