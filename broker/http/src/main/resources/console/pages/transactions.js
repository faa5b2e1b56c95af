/** The list of transactional ids, and the latest transaction of one id. */
import { a, button, component, div, h1, h2, p, section, span, strong, useState } from '../core/elements.js';
import { link } from '../core/router.js';
import { call, url } from '../core/api.js';
import { count, duration } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { ranges } from '../core/ranges.js';
import { AffectedTopics } from '../parts/affected.js';
import { Confirmation } from '../parts/confirmation.js';
import { FilterBar, FilterCheckbox, FilterField, Incomplete, List, useList } from '../parts/list.js';
import { Empty, loaded } from '../parts/states.js';
import { Table } from '../parts/table.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 5000;
const LONG_OPEN_MS = 300_000; // the threshold of the alert rule

export const Transactions = component((/** @type {{ query: Ui.Query }} */ { query: { contains, open } }) => {
  /** @type {Loaded<Api.TransactionPage>} */
  const list = useList(['transactions'], { contains, open: Boolean(open) }, REFRESH_MS);
  return [
    h1({ tabIndex: -1 }, 'Transactions'),
    FilterBar(FilterField('Transactional ID contains'), FilterCheckbox('Only open transactions', 'open')),
    loaded(list, (page) =>
      List({
        page,
        noun: 'transactional ID',
        empty: Empty({ title: open ? 'No transaction is open' : 'There are no transactional IDs yet', children: !open && p('A producer with transactional.id creates one.') }),
        label: 'Transactions',
        rows: page.transactions,
        keyOf: ({ id }) => id,
        classOf: ({ openMs = 0 }) => (openMs > LONG_OPEN_MS ? 'warning' : ''),
        columns: [
          { title: 'Transactional ID', kind: 'name', sort: ({ id }) => id, cell: ({ id }) => a({ href: link(['transactions', id]), dir: 'auto' }, id) },
          { title: 'State', sort: ({ state }) => state, cell: ({ state }) => state },
          { title: 'Open for', kind: 'number', sort: ({ openMs }) => openMs, cell: ({ openMs }) => duration(openMs) },
          { title: 'Timeout', kind: 'number wide', sort: ({ timeoutMs }) => timeoutMs, cell: ({ timeoutMs }) => duration(timeoutMs) },
          { title: 'Partitions', kind: 'number wide', sort: ({ partitions }) => partitions, cell: ({ partitions, incomplete }) => `${incomplete ? 'at least ' : ''}${count(partitions)}` },
          { title: 'Producer ID', kind: 'number wide', sort: ({ producerId }) => producerId, cell: ({ producerId }) => producerId },
        ],
      }),
    ),
  ];
});

/** @type {(name: string, value: string | number) => Ui.Node} */
const fact = (name, value) => span({ class: 'fact' }, name, ' ', strong(value));

/** @param {Api.TransactionDetails} transaction */
const Details = ({ state, openMs, timeoutMs, producerId, producerEpoch, topics, incomplete }) => [
  Incomplete({ incomplete }),
  p(
    { class: 'facts' },
    fact('State', state),
    openMs !== undefined && fact('Open for', duration(openMs)),
    fact('Timeout', duration(timeoutMs)),
    fact('Producer ID', producerId),
    fact('Epoch', producerEpoch),
  ),
  topics.length === 0
    ? !incomplete && Empty({ title: 'The transaction blocks no partitions' })
    : section(
        h2('Partitions'),
        p({ class: 'hint' }, 'Until the transaction ends, read_committed consumers of these partitions cannot read past its first record.'),
        Table({
          label: 'Partitions',
          rows: topics,
          keyOf: ({ name }) => name,
          columns: [
            { title: 'Topic', kind: 'name', sort: ({ name }) => name, cell: ({ name }) => a({ href: link(['topics', name]) }, name) },
            { title: 'Partitions', kind: 'name', cell: ({ partitions }) => ranges(partitions) },
          ],
        }),
      ),
];

export const Transaction = component((/** @type {{ id: string }} */ { id }) => {
  /** @type {Loaded<Api.TransactionDetails>} */
  const transaction = useLoad(url(['transactions', id]), REFRESH_MS);
  const [aborting, setAborting] = useState(false);
  const abort = async () => {
    /** @type {Api.Transaction} */
    const { state } = await call('POST', url(['transactions', id, 'abort']), { body: {} });
    transaction.reload();
    return state.endsWith('Commit') ? 'The producer committed the transaction first.' : 'The transaction was aborted.';
  };
  return [
    div(
      { class: 'title' },
      h1({ tabIndex: -1, class: 'name', dir: 'auto' }, id),
      transaction.data?.state === 'Ongoing' && button({ type: 'button', onClick: () => setAborting(true) }, 'Abort'),
    ),
    loaded(transaction, Details),
    aborting &&
      Confirmation({
        action: 'Abort transaction',
        subject: id,
        effect: "This discards the transaction's records and fences its producer, which fails and must be restarted.",
        details: AffectedTopics(transaction.data?.topics.map(({ name }) => name) ?? []),
        run: abort,
        onClose: () => setAborting(false),
      }),
  ];
});
