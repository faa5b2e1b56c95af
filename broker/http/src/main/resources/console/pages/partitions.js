/** The partitions of a topic; usually only those that have records, as there may be a million. */
import { a, component, div, form, input, label, p } from '../core/elements.js';
import { go, link, replace } from '../core/address.js';
import { url } from '../core/api.js';
import { bytes, count } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';

const lagging = ({ replicas, inSync }) => replicas.filter((id) => !inSync.includes(id));

export const Partitions = component(({ topic, query: { all, after } }) => {
  const parts = ['topics', topic.name, 'partitions'];
  const list = useLoad(url([...parts], { withRecords: all ? '' : 'true', after }), 10_000);
  const records = (partition, from) => link(['topics', topic.name], { partition, from });
  const jump = (event) => {
    event.preventDefault();
    const partition = new FormData(event.target).get('partition');
    if (partition !== '') {
      go(records(partition));
    }
  };
  return [
    form(
      { class: 'bar', onSubmit: jump },
      label({ class: 'check' }, input({ type: 'checkbox', checked: Boolean(all), onChange: (event) => replace(link(parts, { all: event.target.checked ? 1 : '' })) }), 'also those without records'),
      label('Records of partition', input({ name: 'partition', type: 'number', min: 0, max: topic.partitions - 1, placeholder: `0 to ${topic.partitions - 1}` })),
    ),
    loaded(list, ({ partitions, next }) =>
      partitions.length === 0 && !after
        ? Empty({ title: 'No partition has records', children: p('The first record that is written shows up here.') })
        : div(
            Table({
              label: 'Partitions',
              rows: partitions,
              keyOf: ({ partition }) => partition,
              columns: [
                { title: 'Partition', cell: ({ partition }) => a({ href: records(partition) }, partition) },
                { title: 'Records', kind: 'number', cell: (row) => count(row.records) },
                { title: 'First offset', kind: 'number wide', cell: ({ partition, start }) => a({ href: records(partition, start) }, count(start)) },
                { title: 'End offset', kind: 'number', cell: ({ end }) => count(end) },
                { title: 'Size', kind: 'number wide', cell: ({ bytes: size }) => bytes(size) },
                { title: 'Leader', kind: 'number', cell: ({ leader }) => (leader === undefined || leader < 0 ? 'none' : leader) },
                { title: 'Replicas', kind: 'wide', cell: (row) => `${row.replicas?.join(', ')}${lagging(row).length > 0 ? ` (behind: ${lagging(row).join(', ')})` : ''}` },
                { title: 'Shard', kind: 'wide', cell: ({ shard }) => a({ href: link(['shards']) }, shard) },
              ],
            }),
            Pager({ parts, query: { all, after }, next }),
          ),
    ),
  ];
});
