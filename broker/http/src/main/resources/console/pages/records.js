/** The records of a topic: the newest as they come, or from a place on, page by page. */
import { a, component, p } from '../core/elements.js';
import { close, link } from '../core/address.js';
import { url } from '../core/api.js';
import { bytes, many, when } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { ranges } from '../core/positions.js';
import { RecordSheet } from '../parts/record-sheet.js';
import { RecordTable } from '../parts/record-table.js';
import { ClientCommand } from '../parts/client-command.js';
import { Empty, loaded } from '../parts/states.js';
import { RecordFilter } from './record-filter.js';
import { Tail } from './tail.js';

const PAGE = 50;
const MAX_PARTITIONS = 256; // that the node reads together
const SHOWN_BYTES = 600; // of a value in the list

/** How the node wants to have it. */
const asked = ({ partition, from, key, value, header }) => ({ partition, from, key, value, header, as: 'text', maxValue: SHOWN_BYTES });

const isFiltered = ({ key, value, header }) => Boolean(key || value || header);

const Page = component(({ topic, query, hrefOf }) => {
  const parts = ['topics', topic.name];
  const list = useLoad(url([...parts, 'records'], { ...asked(query), limit: PAGE }));
  return loaded(list, ({ records, cursor, end, scannedBytes }) => [
    records.length === 0 && end && Empty({ title: isFiltered(query) ? 'No record from there on fits' : 'No records from there on' }),
    records.length > 0 && RecordTable({ records, hrefOf, isView: topic.view !== undefined }),
    p(
      { class: 'pager' },
      isFiltered(query) && `${many(records.length, 'record')} in the ${bytes(scannedBytes)} that were searched${records.length > 0 ? `, up to ${when(records.at(-1).timestamp)}` : ''}. `,
      end
        ? ['That is all for now. ', a({ href: link(parts, { ...query, from: '' }) }, 'Follow what comes')]
        : a({ href: link(parts, { ...query, from: cursor }), 'data-key': 'n' }, isFiltered(query) ? 'Search on' : 'Next'),
    ),
  ]);
});

/** A topic with very many partitions is read where it has something. */
function usePartitions(topic, given) {
  const wide = topic.partitions > MAX_PARTITIONS && !given;
  const { data, failure, reload } = useLoad(wide && url(['topics', topic.name, 'partitions'], { withRecords: true, limit: MAX_PARTITIONS }));
  if (!wide) {
    return { data: { partition: given } };
  }
  return data === undefined
    ? { failure, reload }
    : { data: { partition: ranges(data.partitions.map(({ partition }) => partition)), more: data.next !== undefined, none: data.partitions.length === 0 } };
}

const Nothing = ({ topic }) =>
  Empty({
    title: 'There are no records yet',
    children: ClientCommand({ about: 'Write one in a terminal, or with the button above:', text: (_, option) => `echo hello | bin/braid produce ${topic.name}${option}` }),
  });

export const Records = component(({ topic, query }) => {
  const { record, ...state } = query;
  const parts = ['topics', topic.name];
  const hrefOf = ({ partition, offset }) => link(parts, { ...state, record: `${partition}:${offset}` });
  const chosen = usePartitions(topic, query.partition);
  return [
    RecordFilter({ key: JSON.stringify(state), topic, query: state }),
    loaded(chosen, ({ partition, more, none }) => {
      if (none) {
        return Nothing({ topic });
      }
      const wanted = { ...state, partition };
      return [
        more && p({ class: 'hint' }, `Of the first ${MAX_PARTITIONS} partitions that have records. `, a({ href: link([...parts, 'partitions']) }, 'Choose another')),
        state.from ? Page({ topic, query: wanted, hrefOf }) : Tail({ key: JSON.stringify(wanted), topic, query: { ...asked(wanted), from: '' }, filtered: isFiltered(state), hrefOf, nothing: Nothing({ topic }) }),
      ];
    }),
    record && RecordSheet({ topic: topic.name, place: record, onClose: () => close(link(parts, state)) }),
  ];
});
