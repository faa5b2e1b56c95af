/** The partitions of a topic. Empty partitions are hidden by default, because a topic can have a million. */
import { a, button, component, div, form, input, label, p, useState } from '../core/elements.js';
import { go, link } from '../core/router.js';
import { call, url } from '../core/api.js';
import { fieldsOf } from '../core/form.js';
import { bytes, count } from '../core/format.js';
import { FormDialog } from '../parts/dialog.js';
import { RecordCountHint } from '../parts/figures.js';
import { FilterCheckbox, useList } from '../parts/list.js';
import { Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';
import { toast } from '../parts/toast.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 10_000;

/** @param {Api.Partition} partition */
function replicasOf({ replicas, inSync }) {
  const outOfSync = replicas.filter((id) => !inSync.includes(id));
  return `${replicas.join(', ')}${outOfSync.length > 0 ? ` (under-replicated, not in ISR: ${outOfSync.join(', ')})` : ''}`;
}

/** @param {{ topic: Api.Topic, onAdded: () => void, onClose: () => void }} props */
const AddPartitions = ({ topic, onAdded, onClose }) =>
  FormDialog(
    {
      title: 'Add partitions',
      label: 'Add',
      onClose,
      onSubmit: async ({ partitions }) => {
        await call('PATCH', url(['topics', topic.name]), { body: { partitions: Number(partitions) } });
        toast(`${topic.name} now has ${count(Number(partitions))} partitions.`);
        onAdded();
        onClose();
      },
    },
    label('New number of partitions', input({ name: 'partitions', type: 'number', required: true, min: topic.partitions + 1, placeholder: `more than ${count(topic.partitions)}` })),
    p({ class: 'hint' }, 'Producers then send most keys to other partitions than before. You cannot remove partitions.'),
  );

export const Partitions = component((/** @type {{ topic: Api.Topic, query: Ui.Query, reload: () => void }} */ { topic, query: { all, after }, reload }) => {
  const [adding, setAdding] = useState(false);
  const parts = ['topics', topic.name, 'partitions'];
  /** @type {Loaded<Api.PartitionPage>} */
  const list = useList(parts, { withRecords: !all }, REFRESH_MS);
  const onAdded = () => {
    reload();
    list.reload();
  };
  /** @type {(partition: number | string, from?: number) => string} */
  const recordsLink = (partition, from) => link(['topics', topic.name], { partition, from });
  /** @param {Event & { currentTarget: HTMLFormElement }} event */
  const onSubmit = (event) => {
    event.preventDefault();
    const { partition } = fieldsOf(event.currentTarget);
    if (partition !== '') {
      go(recordsLink(partition));
    }
  };
  return [
    form(
      { class: 'bar', onSubmit },
      FilterCheckbox('Show empty partitions', 'all'),
      label('Go to partition', input({ name: 'partition', type: 'number', min: 0, max: topic.partitions - 1, placeholder: `0 to ${topic.partitions - 1}` })),
      topic.view === undefined && !topic.internal && button({ type: 'button', class: 'end', onClick: () => setAdding(true) }, 'Add partitions'),
    ),
    adding && AddPartitions({ topic, onAdded, onClose: () => setAdding(false) }),
    loaded(list, ({ partitions, next }) =>
      partitions.length === 0
        ? Empty({
            title: after || next ? 'The partitions of this page are empty' : 'All partitions are empty',
            children: [p('A partition appears here when it receives its first record.'), Pager({ next })],
          })
        : div(
            Table({
              label: 'Partitions',
              rows: partitions,
              keyOf: ({ partition }) => partition,
              columns: [
                { title: 'Partition', sort: ({ partition }) => partition, cell: ({ partition }) => a({ href: recordsLink(partition) }, partition) },
                { title: 'Records, at most', kind: 'number', sort: ({ records }) => records, cell: ({ records }) => count(records) },
                { title: 'Start offset', kind: 'number wide', cell: ({ partition, start }) => a({ href: recordsLink(partition, start) }, count(start)) },
                { title: 'End offset', kind: 'number', sort: ({ end }) => end, cell: ({ end }) => count(end) },
                { title: 'Size', kind: 'number wide', sort: (row) => row.bytes, cell: (row) => bytes(row.bytes) },
                { title: 'Leader', kind: 'number', sort: ({ leader }) => leader, cell: ({ leader }) => (leader < 0 ? 'none' : leader) },
                { title: 'Replicas', kind: 'wide', cell: replicasOf },
                { title: 'Shard', kind: 'wide', cell: ({ shard }) => a({ href: link(['shards']) }, shard) },
              ],
            }),
            Pager({ next }),
            RecordCountHint(),
          ),
    ),
  ];
});
