/** A side panel that shows one complete record. */
import { button, component, dd, div, dl, dt, h3, pre, section, span, table, tbody, td, th, tr, useState } from '../core/elements.js';
import { url } from '../core/api.js';
import { bytes, count, dateAndTime } from '../core/format.js';
import { indentJson } from '../core/json.js';
import { useLoad } from '../core/load.js';
import { preview } from './record-table.js';
import { Dialog } from './dialog.js';
import { JsonView } from './json-view.js';
import { CopyButton, loaded } from './states.js';

/** @import { Loaded } from '../core/load.js' */

const MAX_INITIAL_CHARS = 100_000; // longer text renders slowly
const MAX_DUMP_BYTES = 4096;
const MAX_DECODED_KEY_CHARS = 400; // a later section has the complete key
const FORMATS = { avro: 'Avro', protobuf: 'Protobuf', json: 'JSON' };

/**
 * Formats 16 bytes per line: position, hexadecimal and ASCII.
 * @param {Uint8Array} content
 */
function hexDump(content) {
  const lines = [];
  for (let position = 0; position < content.length; position += 16) {
    const row = [...content.subarray(position, position + 16)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const ascii = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·')).join('');
    lines.push(`${position.toString(16).padStart(6, '0')}  ${hex.padEnd(47)}  ${ascii}`);
  }
  return lines.join('\n');
}

/**
 * @param {BlobPart} content
 * @param {string} fileName
 */
function download(content, fileName) {
  const objectUrl = URL.createObjectURL(new Blob([content]));
  const anchor = document.createElement('a');
  anchor.href = objectUrl;
  anchor.download = fileName;
  anchor.click();
  URL.revokeObjectURL(objectUrl);
}

const TextContent = component((/** @type {{ text: string, fileName: string }} */ { text, fileName }) => {
  const [raw, setRaw] = useState(false);
  const [expanded, setExpanded] = useState(false);
  const formatted = indentJson(text);
  const shown = raw ? text : (formatted ?? text);
  const visible = expanded ? shown : shown.slice(0, MAX_INITIAL_CHARS);
  return [
    div(
      { class: 'actions' },
      formatted !== undefined && button({ type: 'button', class: 'quiet', 'aria-pressed': raw, onClick: () => setRaw(!raw) }, 'Raw'),
      CopyButton({ text }),
      button({ type: 'button', class: 'quiet', onClick: () => download(text, fileName) }, 'Download'),
    ),
    raw || formatted === undefined ? pre({ class: 'content', dir: 'auto', tabIndex: 0 }, visible) : JsonView({ key: fileName, text: visible }),
    !expanded && shown.length > MAX_INITIAL_CHARS && button({ type: 'button', onClick: () => setExpanded(true) }, `Show all ${count(shown.length)} characters`),
  ];
});

/** @param {{ base64: string, fileName: string }} props */
function BinaryContent({ base64, fileName }) {
  const content = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
  return [
    div(
      { class: 'actions' },
      CopyButton({ text: base64, label: 'Copy as base64' }),
      button({ type: 'button', class: 'quiet', onClick: () => download(content, fileName) }, 'Download'),
    ),
    pre({ class: 'content dump', tabIndex: 0 }, hexDump(content.subarray(0, MAX_DUMP_BYTES))),
    content.length > MAX_DUMP_BYTES && span({ class: 'hint' }, `Showing the first ${bytes(MAX_DUMP_BYTES)} of ${bytes(content.length)}.`),
  ];
}

/** @param {{ title: string, content: string | Api.Binary, fileName: string }} props */
const Content = ({ title, content, fileName }) =>
  section(
    h3(title),
    content === '' ? preview(content) : typeof content === 'string' ? TextContent({ text: content, fileName }) : BinaryContent({ base64: content.base64, fileName }),
  );

/** @param {{ title: string, decoded: Api.Decoded, fileName: string }} props */
function DecodedContent({ title, decoded: { format, schemaId, schemaGuid, content, error }, fileName }) {
  const schema = `${format ? FORMATS[format] : ''} schema ${schemaId ?? schemaGuid}`.trim();
  return content === undefined
    ? div({ class: 'error-message' }, `Cannot decode the ${title.toLowerCase()} with ${schema}: ${error}`)
    : Content({ title: `${title}, decoded with ${schema}`, content, fileName: `${fileName}.json` });
}

/** @param {Api.Value} key */
const Key = (key) => (key && typeof key === 'string' ? span({ dir: 'auto', class: 'name' }, key) : preview(key));

/** `position` has the form `partition:offset`. */
export const RecordDialog = component((/** @type {{ topic: string, position: string, keyAs?: string, onClose: () => void }} */ { topic, position, keyAs, onClose }) => {
  const [partition, offset] = position.split(':');
  /** @type {Loaded<Api.TopicRecord>} */
  const record = useLoad(url(['topics', topic, 'records', partition, offset], { as: 'text', keyAs, payload: true }));
  const fileName = `${topic}-${partition}-${offset}`;
  return Dialog(
    { title: `Partition ${partition}, offset ${offset}`, onClose, actions: CopyButton({ text: () => location.href, label: 'Copy link' }) },
    loaded(record, ({ timestamp, key, value, headers, size, decodedKey, decodedValue, displayKey, displayValue }) => [
      dl(
        div(dt('Timestamp'), dd(dateAndTime(timestamp))),
        div(dt('Size'), dd(bytes(size))),
        div(dt('Key'), dd(Key(displayKey ?? decodedKey?.content?.slice(0, MAX_DECODED_KEY_CHARS) ?? key))),
      ),
      displayValue && Content({ title: 'Payload', content: displayValue, fileName: `${fileName}.json` }),
      decodedValue && DecodedContent({ title: 'Value', decoded: decodedValue, fileName }),
      value === null ? section(h3('Value'), 'Null: this record is a tombstone for its key.') : Content({ title: 'Value', content: value, fileName }),
      headers.length > 0 &&
        section(
          h3('Headers'),
          table(tbody(headers.map((header, index) => tr({ key: index }, th({ scope: 'row', class: 'name', dir: 'auto' }, header.name), td({ class: 'name' }, preview(header.value)))))),
        ),
      decodedKey && !displayKey && DecodedContent({ title: 'Key', decoded: decodedKey, fileName: `${fileName}-key` }),
      key !== null && (displayKey || typeof key !== 'string') && Content({ title: 'Key', content: key, fileName: `${fileName}-key` }),
    ]),
  );
});
