/** The state of the object store: sizes, uploads, and the erasure of deleted records. */
import { button, component, div, h1, h2, li, p, section, ul } from '../core/elements.js';
import { call, toFailure, url } from '../core/api.js';
import { bytes, clock, count, day, duration, sentence } from '../core/format.js';
import { fact, figure } from '../parts/figures.js';
import { useList } from '../parts/list.js';
import { Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';
import { toast } from '../parts/toast.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 3000;

/** @param {number} ms */
const time = (ms) => `${day(ms)} ${clock(ms)}`;

const upload = () =>
  call('POST', url(['storage', 'upload']), { body: {} }).then(
    () => toast('Started the uploads.'),
    (error) => toast(sentence(toFailure(error).message)),
  );

/** @param {Api.Storage} storage */
const Summary = (storage) => [
  p({ class: 'name' }, storage.store),
  p({ class: 'facts' }, fact('Last backup', storage.lastBackup === undefined ? 'none' : time(storage.lastBackup))),
  storage.problems.length > 0 && section({ class: 'attention', 'aria-label': 'Problems' }, ul(storage.problems.map((problem) => li({ class: 'warning' }, sentence(problem))))),
  div(
    { class: 'figures' },
    figure('Stored, with indexes', bytes(storage.storedBytes)),
    figure('Uncompressed records', bytes(storage.dataBytes)),
    figure('Objects', count(storage.objects)),
    figure('Pending', bytes(storage.pendingBytes)),
    figure('Upload lag', duration(storage.uploadLagMs)),
    figure('Deleted, not erased', bytes(storage.deadBytes)),
  ),
];

/** @param {Api.Storage} storage */
function forecast({ erasure, erasedBy }) {
  if (erasure === 'blocked') return 'The problems above may delay the erasure of deleted records.';
  return erasedBy === undefined ? 'All deleted records have been erased.' : `Any records deleted so far will be erased by ${time(erasedBy)}.`;
}

/** @param {Api.Storage} storage */
const Erasure = (storage) => section(h2('Erasure'), p(forecast(storage)), ul(storage.erasureSteps.map(({ by, waitingFor }) => li(`By ${time(by)}, ${waitingFor}.`))));

/** @param {Api.Storage} storage */
const Shards = ({ shards, next }) =>
  shards.length > 0 &&
  section(
    h2('Shards'),
    Table({
      label: 'Shards',
      rows: shards,
      keyOf: ({ shard }) => shard,
      columns: [
        { title: 'Shard', sort: ({ shard }) => shard, cell: ({ shard }) => shard },
        { title: 'Leader', kind: 'number wide', sort: ({ leader }) => leader, cell: ({ leader }) => leader },
        { title: 'Objects', kind: 'number wide', sort: ({ objects }) => objects, cell: ({ objects }) => count(objects) },
        { title: 'Stored', kind: 'number', sort: (row) => row.storedBytes, cell: (row) => bytes(row.storedBytes) },
        { title: 'Pending', kind: 'number', sort: (row) => row.pendingBytes, cell: (row) => bytes(row.pendingBytes) },
        { title: 'Upload lag', kind: 'number wide', sort: (row) => row.uploadLagMs, cell: (row) => duration(row.uploadLagMs) },
        { title: 'Deleted', kind: 'number wide', sort: (row) => row.deadBytes, cell: (row) => bytes(row.deadBytes) },
      ],
    }),
    Pager({ next }),
  );

const NoStore = () => Empty({ title: 'There is no object store', children: p('Set remote.storage.url on all brokers to use tiered storage and backups.') });

export const ObjectStorage = component(() => {
  /** @type {Loaded<Api.Storage>} */
  const status = useList(['storage'], {}, REFRESH_MS);
  return [
    div({ class: 'title' }, h1({ tabIndex: -1 }, 'Storage'), status.data?.enabled && div({ class: 'actions' }, button({ type: 'button', onClick: upload }, 'Upload now'))),
    loaded(status, (storage) => (storage.enabled ? [Summary(storage), Erasure(storage), Shards(storage)] : NoStore())),
  ];
});
