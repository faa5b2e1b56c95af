/** One record whole, over the page that it was found in. */
import { button, component, dd, div, dl, dt, h3, pre, section, span, table, tbody, td, th, tr, useState } from '../core/elements.js';
import { url } from '../core/api.js';
import { bytes, count, day, moment } from '../core/format.js';
import { indented } from '../core/json.js';
import { useLoad } from '../core/load.js';
import { preview } from './record-table.js';
import { Sheet } from './sheet.js';
import { CopyButton, loaded } from './states.js';

const SHOWN = 100_000; // characters that a page takes without a thought
const DUMPED = 4096;

const decoded = ({ base64 }) => Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));

/** Sixteen bytes a line: where, as numbers, as letters. */
export function dump(content) {
  const lines = [];
  for (let at = 0; at < content.length; at += 16) {
    const row = [...content.subarray(at, at + 16)];
    const numbers = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const letters = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${numbers.padEnd(47)}  ${letters}`);
  }
  return lines.join('\n');
}

function save(content, name) {
  const address = URL.createObjectURL(new Blob([content]));
  const file = document.createElement('a');
  file.href = address;
  file.download = name;
  file.click();
  URL.revokeObjectURL(address);
}

const Text = component(({ text, name }) => {
  const [plain, setPlain] = useState(false);
  const [whole, setWhole] = useState(false);
  const formatted = indented(text);
  const shown = plain ? text : (formatted ?? text);
  return [
    div(
      { class: 'actions' },
      formatted !== undefined && button({ type: 'button', class: 'quiet', 'aria-pressed': String(plain), onClick: () => setPlain(!plain) }, 'As written'),
      CopyButton({ text }),
      button({ type: 'button', class: 'quiet', onClick: () => save(text, name) }, 'Save'),
    ),
    pre({ class: 'content', dir: 'auto', tabIndex: 0 }, whole ? shown : shown.slice(0, SHOWN)),
    !whole && shown.length > SHOWN && button({ type: 'button', onClick: () => setWhole(true) }, `Show all ${count(shown.length)} characters`),
  ];
});

const Binary = ({ content, name }) => [
  div({ class: 'actions' }, CopyButton({ text: content.base64, label: 'Copy as base64' }), button({ type: 'button', class: 'quiet', onClick: () => save(decoded(content), name) }, 'Save')),
  pre({ class: 'content dump', tabIndex: 0 }, dump(decoded(content).subarray(0, DUMPED))),
  decoded(content).length > DUMPED && span({ class: 'hint' }, `The first ${bytes(DUMPED)} of ${bytes(decoded(content).length)}.`),
];

const Content = ({ title, content, name }) => {
  const body =
    content === null || content === '' ? preview(content) : typeof content === 'string' ? Text({ text: content, name }) : Binary({ content, name });
  return section(h3(title), body);
};

export const RecordSheet = component(({ topic, place, onClose }) => {
  const [partition, offset] = place.split(':');
  const record = useLoad(url(['topics', topic, 'records', partition, offset], { as: 'text' }));
  const name = `${topic}-${partition}-${offset}`;
  return Sheet(
    { title: `Record ${offset} of partition ${partition}`, onClose, actions: CopyButton({ text: () => location.href, label: 'Copy link' }) },
    loaded(record, ({ timestamp, key, value, headers, size }) => [
      dl(
        div(dt('Time'), dd(`${day(timestamp)} ${moment(timestamp)}`)),
        div(dt('Size'), dd(bytes(size))),
        div(dt('Key'), dd(typeof key === 'string' ? span({ dir: 'auto', class: 'name' }, key || preview(key)) : preview(key))),
      ),
      value === null ? section(h3('Value'), 'None: this record deletes its key.') : Content({ title: 'Value', content: value, name }),
      headers.length > 0 &&
        section(
          h3('Headers'),
          table(tbody(headers.map((header, index) => tr({ key: index }, th({ scope: 'row', class: 'name', dir: 'auto' }, header.name), td({ class: 'name' }, preview(header.value)))))),
        ),
      key !== null && typeof key !== 'string' && Content({ title: 'Key', content: key, name: `${name}-key` }),
    ]),
  );
});
