/** A table with one line per record. */
import { a, span, table, tbody, td, th, thead, time, tr } from '../core/elements.js';
import { go } from '../core/router.js';
import { url } from '../core/api.js';
import { bytes, day, isDate, timestamp } from '../core/format.js';

const MAX_PREVIEW_CHARS = 400;
const MAX_VALUE_BYTES = 1 << 20; // the API's limit

/**
 * Repeats a read with complete values, and saves the response as a file.
 * @param {string} topic
 * @param {Ui.Params} params
 */
export const DownloadLink = (topic, params, subject = 'this page') =>
  a({ href: url(['topics', topic, 'records'], { ...params, maxValue: MAX_VALUE_BYTES }), download: `${topic}.json` }, `Download ${subject} as JSON`);

/**
 * Renders a key, value or header value on one line.
 * @param {Api.Value} content
 * @param {number} [size] shown for binary content
 */
export function preview(content, size) {
  if (content === null) {
    return span({ class: 'absent' }, 'null');
  }
  if (typeof content !== 'string') {
    return span({ class: 'absent' }, `binary${size === undefined ? '' : `, ${bytes(size)}`}`);
  }
  return content === '' ? span({ class: 'absent' }, 'empty') : span({ dir: 'auto' }, content.slice(0, MAX_PREVIEW_CHARS).replace(/\s+/g, ' '));
}

/**
 * Returns whether the broker sets the source headers. Otherwise they are the producer's, and may be forged.
 * @param {Api.Topic} topic
 */
const namesSources = ({ view, settings }) => view !== undefined && settings !== undefined && !settings.some(({ key, value }) => key === 'view.records' && value === 'as-stored');

/**
 * Returns the source topic of a record in a view.
 * @param {Api.TopicRecord} record
 */
function sourceTopic({ headers }) {
  const value = headers.find(({ name }) => name === 'braid.topic')?.value;
  return typeof value === 'string' ? value : '';
}

/** @param {Api.Binary} binary */
const decodedLength = ({ base64 }) => (base64.length / 4) * 3 - (base64.match(/=+$/)?.[0].length ?? 0);

/**
 * The length of a truncated value is unknown, so the size of the record approximates it.
 * @param {Api.TopicRecord} record
 */
const previewValue = ({ value, size, truncated }) =>
  value === null ? span({ class: 'absent' }, 'null (tombstone)') : preview(value, truncated || typeof value === 'string' ? size : decodedLength(value));

/**
 * Prefers the JSON that a schema produced. Otherwise shows the raw preview, and the reason if decoding failed.
 * @param {Api.Decoded | undefined} decoded
 * @param {ReturnType<typeof preview>} raw
 */
const previewDecoded = (decoded, raw) =>
  decoded?.content === undefined ? [raw, decoded && span({ class: 'absent' }, `, not decoded: ${decoded.error}`)] : preview(decoded.content);

/** @param {Api.TopicRecord} record */
export const ValuePreview = (record) => (record.displayValue ? preview(record.displayValue) : previewDecoded(record.decodedValue, previewValue(record)));

/**
 * Opens a record, unless the user clicked a link or selected text.
 * @type {(href: string) => (event: MouseEvent) => void}
 */
const openOnClick = (href) => ({ target }) => {
  if (target instanceof Element && !target.closest('a') && String(getSelection()) === '') {
    go(href);
  }
};

/** @param {{ records: Api.TopicRecord[], hrefOf: (record: Api.Position) => string, topic: Api.Topic }} props */
export const RecordTable = ({ records, hrefOf, topic }) =>
  table(
    { class: records.every((record) => day(record.timestamp) === day(Date.now())) ? 'records' : 'records dated', 'aria-label': 'Records' },
    thead(tr(['Timestamp', 'Partition:offset', ...(namesSources(topic) ? ['Topic'] : []), 'Key', 'Value'].map((title) => th({ scope: 'col' }, title)))),
    tbody(
      records.map((record) => {
        const href = hrefOf(record);
        const position = `${record.partition}:${record.offset}`;
        return tr(
          { key: position, onClick: openOnClick(href) },
          td({ class: 'time' }, time({ dateTime: isDate(record.timestamp) ? new Date(record.timestamp).toISOString() : undefined }, timestamp(record.timestamp))),
          th({ scope: 'row', class: 'position' }, a({ href, title: 'partition:offset' }, position)),
          namesSources(topic) && td({ class: 'key' }, sourceTopic(record)),
          td({ class: 'key' }, record.displayKey ? preview(record.displayKey) : previewDecoded(record.decodedKey, preview(record.key))),
          td({ class: 'value' }, ValuePreview(record)),
        );
      }),
    ),
  );
