/** Records in a list: a line each, whatever they hold. */
import { a, span, table, tbody, td, th, thead, time, tr } from '../core/elements.js';
import { go } from '../core/address.js';
import { bytes, when } from '../core/format.js';

const SHOWN = 400;

/** What users wrote, on one line; `{ base64 }` is what is no text. */
export function preview(content, size) {
  if (content === null || content === undefined) {
    return span({ class: 'absent' }, 'none');
  }
  if (typeof content !== 'string') {
    return span({ class: 'absent' }, `binary${size === undefined ? '' : `, ${bytes(size)}`}`);
  }
  return content === '' ? span({ class: 'absent' }, 'empty') : span({ dir: 'auto' }, content.slice(0, SHOWN).replace(/\s+/g, ' '));
}

const header = ({ headers }, name) => headers.find((one) => one.name === name)?.value ?? '';

const bytesIn = ({ base64 }) => (base64.length / 4) * 3 - base64.match(/=*$/)[0].length;

/** What is cut says nothing of its length, but the record's is near it. */
const valueOf = ({ value, size, truncated }) =>
  value === null ? span({ class: 'absent' }, 'no value: deletes the key') : preview(value, truncated || typeof value === 'string' ? size : bytesIn(value));

/** Selecting text is no click. */
const open = (href) => (event) => {
  if (!event.target.closest('a') && String(getSelection()) === '') {
    go(href);
  }
};

export const RecordTable = ({ records, hrefOf, isView }) =>
  table(
    { class: 'records', 'aria-label': 'Records' },
    thead(tr(th({ scope: 'col' }, 'Time'), th({ scope: 'col' }, 'Place'), isView && th({ scope: 'col' }, 'Topic'), th({ scope: 'col' }, 'Key'), th({ scope: 'col' }, 'Value'))),
    tbody(
      records.map((record) => {
        const href = hrefOf(record);
        const place = `${record.partition}:${record.offset}`;
        return tr(
          { key: place, onClick: open(href) },
          td({ class: 'time' }, time({ dateTime: new Date(record.timestamp).toISOString() }, when(record.timestamp))),
          th({ scope: 'row', class: 'place' }, a({ href, title: 'partition : offset' }, place)),
          isView && td({ class: 'key' }, header(record, 'braid.topic')),
          td({ class: 'key' }, preview(record.key)),
          td({ class: 'value' }, valueOf(record)),
        );
      }),
    ),
  );
