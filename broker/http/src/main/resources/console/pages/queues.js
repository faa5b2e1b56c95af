/** The list of share groups, and the queues and settings of one group. */
import { a, button, component, div, h1, h2, li, nav, p, section, span, strong, ul } from '../core/elements.js';
import { close, go, link, relink } from '../core/router.js';
import { call, url } from '../core/api.js';
import { count, duration, plural, sentence } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { AffectedTopics } from '../parts/affected.js';
import { ClientCommand } from '../parts/client-command.js';
import { Confirmation } from '../parts/confirmation.js';
import { EditableSettings } from '../parts/editable-settings.js';
import { fact, figure } from '../parts/figures.js';
import { FilterBar, FilterField, Incomplete, List, useList } from '../parts/list.js';
import { Empty, loaded } from '../parts/states.js';
import { Table } from '../parts/table.js';

/** @import { Loaded } from '../core/load.js' */

const LIST_REFRESH_MS = 15_000;
const REFRESH_MS = 3000;
const MAX_PROBLEMS = 5;

/** @param {number | undefined} number */
const Failures = (number) => span({ class: number ? 'late' : '' }, count(number));

/**
 * @param {string} title
 * @param {keyof Api.QueueCounts} field
 * @param {string} kind
 * @param {(value?: number) => Ui.Child} format
 */
const column = (title, field, kind, format = count) => ({
  title,
  kind,
  sort: (/** @type {Api.QueueCounts} */ row) => row[field],
  cell: (/** @type {Api.QueueCounts} */ row) => format(row[field]),
});

const COUNT_COLUMNS = [
  column('Estimated backlog', 'backlog', 'number'),
  column('In flight', 'inFlight', 'number wide'),
  column('Delayed', 'delayed', 'number wide'),
  column('Oldest record', 'oldestAgeMs', 'number', duration),
  column('Stuck keys', 'stuckKeys', 'number wide', Failures),
  column('Dead letters', 'deadLetters', 'number wide', Failures),
];

/** @param {string} prefix */
const NoQueues = (prefix) =>
  prefix
    ? Empty({ title: `No share group starts with ${prefix}`, children: a({ href: link(['queues']) }, 'All queues') })
    : Empty({
        title: 'There are no queues yet',
        children: ClientCommand({ description: 'Start a worker to create one:', text: (_, bootstrapFlag) => `bin/braid consume greetings --share-group workers${bootstrapFlag}` }),
      });

export const Queues = component((/** @type {{ query: Ui.Query }} */ { query: { prefix = '' } }) => {
  /** @type {Loaded<Api.QueuePage>} */
  const list = useList(['queues'], { prefix }, LIST_REFRESH_MS);
  return [
    h1({ tabIndex: -1 }, 'Queues'),
    p({ class: 'hint' }, 'A share group hands each record to one of its workers, and retries the records that fail.'),
    FilterBar(FilterField('Group ID prefix', 'prefix')),
    loaded(list, (page) =>
      List({
        page,
        empty: NoQueues(prefix),
        noun: 'share group',
        label: 'Queues',
        rows: page.queues,
        keyOf: ({ group }) => group,
        classOf: ({ problems }) => (problems > 0 ? 'warning' : ''),
        columns: [{ title: 'Group ID', kind: 'name', sort: ({ group }) => group, cell: ({ group }) => a({ href: link(['queues', group]), dir: 'auto' }, group) }, ...COUNT_COLUMNS],
      }),
    ),
  ];
});

/** @param {{ topic: string, partition: number }} row */
const nameOf = ({ topic, partition }) => `${topic}:${partition}`;

/**
 * Lists each distinct problem once, with the first partition that reports it.
 * @param {Api.Queue} queue
 */
function Problems({ partitionStates: rows, problems }) {
  const distinct = rows.filter((row) => row.problem && row === rows.find(({ problem }) => problem === row.problem)).slice(0, MAX_PROBLEMS);
  const items = distinct.map((row) => li({ class: 'error' }, span(strong(nameOf(row)), ' ', sentence(row.problem ?? ''))));
  return items.length > 0 && section({ class: 'attention', 'aria-label': 'Problems' }, ul(items), problems > items.length && p(`${count(problems)} partitions report problems.`));
}

/** @param {Api.Queue} queue */
const Figures = (queue) =>
  div(
    { class: 'figures' },
    figure('Estimated backlog', count(queue.backlog)),
    figure('In flight', count(queue.inFlight)),
    figure('Retrying', count(queue.retrying)),
    figure('Delayed', count(queue.delayed)),
    figure('Oldest record', duration(queue.oldestAgeMs)),
    figure(queue.pendingDeadLetters > 0 ? `Dead letters, ${count(queue.pendingDeadLetters)} more pending` : 'Dead letters', Failures(queue.deadLetters)),
  );

/** @param {Api.Queue} queue */
const StuckKeys = ({ stuck, stuckKeys }) =>
  stuckKeys > 0 &&
  section(
    h2('Stuck keys'),
    p(
      { class: 'hint' },
      'The first record of each key has failed, and the later records with that key wait for it.',
      stuck.length < stuckKeys && ` Showing ${count(stuck.length)} of ${count(stuckKeys)}.`,
      stuck.length === 0 && ' Keys require READ permission on the topic.',
    ),
    stuck.length > 0 &&
      Table({
        label: 'Stuck keys',
        rows: stuck,
        keyOf: (row) => `${nameOf(row)}@${row.offset}`,
        columns: [
          { title: 'Key', kind: 'name', cell: ({ sourceTopic, key }) => span({ dir: 'auto' }, [sourceTopic, key].filter(Boolean).join(': ') || '(none)') },
          { title: 'Record', kind: 'name', cell: (row) => a({ href: link(['topics', row.topic], { partition: row.partition, from: row.offset }) }, `${nameOf(row)} at ${row.offset}`) },
          { title: 'Deliveries', kind: 'number wide', cell: ({ deliveryCount }) => count(deliveryCount) },
          { title: 'Waiting', kind: 'number', cell: ({ waiting, waitingIsPartial }) => `${waitingIsPartial ? 'at least ' : ''}${count(waiting)}` },
          { title: 'Next attempt', kind: 'number wide', cell: ({ retryInMs }) => (retryInMs ? `in ${duration(retryInMs)}` : 'now') },
        ],
      }),
  );

/** @param {Api.Queue} queue */
const Topics = ({ topics, partitions }) =>
  topics.length > 1 &&
  section(
    h2('Topics'),
    topics.reduce((sum, topic) => sum + topic.partitions, 0) < partitions && p({ class: 'hint' }, `Showing the ${topics.length} topics with problems or the largest backlog.`),
    Table({
      label: 'Topics',
      rows: topics,
      keyOf: ({ topic }) => topic,
      columns: [{ title: 'Topic', kind: 'name', sort: ({ topic }) => topic, cell: ({ topic }) => a({ href: link(['topics', topic]) }, topic) }, ...COUNT_COLUMNS],
    }),
  );

/** @param {Api.Queue} queue */
const Partitions = ({ partitionStates, partitions }) =>
  partitions === 0
    ? Empty({ title: 'This group has no queues', children: p('A queue appears when a worker first fetches from a partition.') })
    : section(
        h2('Partitions'),
        partitionStates.length < partitions && p({ class: 'hint' }, `Showing the ${partitionStates.length} partitions with problems or the largest backlog.`),
        Table({
          label: 'Partitions',
          rows: partitionStates,
          keyOf: (row) => nameOf(row),
          classOf: ({ problem }) => (problem ? 'warning' : ''),
          columns: [
            { title: 'Partition', kind: 'name', cell: (row) => a({ href: link(['topics', row.topic], { partition: row.partition, from: row.start }) }, nameOf(row)) },
            ...COUNT_COLUMNS,
          ],
        }),
      );

const QueueSettings = component((/** @type {{ id: string, query: Ui.Query }} */ { id, query }) => {
  const path = url(['queues', id, 'settings']);
  /** @type {Loaded<{ settings: Api.Setting[] }>} */
  const current = useLoad(path);
  /** @param {object} settings */
  const alter = (settings) => call('PATCH', path, { body: { settings } }).then(() => true);
  return loaded(current, ({ settings }) => EditableSettings({ name: id, source: 'group', alter, settings, query, reload: current.reload }));
});

/** @type {(queue: Api.Queue, reload: () => void) => Ui.Child} */
const Redrive = ({ group, deadLetters, topics }, reload) =>
  Confirmation({
    action: 'Redrive',
    subject: group,
    effect: `The workers of this group will receive ${plural(deadLetters, 'dead-lettered record')} again, unless retention has deleted the originals. The dead-letter topic does not change.`,
    details: AffectedTopics(
      topics.filter((row) => row.deadLetters > 0).map(({ topic }) => topic),
      topics.reduce((sum, row) => sum + row.deadLetters, 0) < deadLetters,
    ),
    onClose: () => close(relink({ redrive: '' })),
    run: async () => {
      /** @type {{ records: number }} */
      const { records } = await call('POST', url(['queues', group, 'redrive']), { body: {} });
      reload();
      return `Redrove ${plural(records, 'record')}.`;
    },
  });

export const Queue = component((/** @type {{ id: string, tab?: string, query: Ui.Query }} */ { id, tab, query }) => {
  /** @type {Loaded<Api.Queue>} */
  const status = useLoad(url(['queues', id]), REFRESH_MS);
  const inSettings = tab === 'settings';
  return [
    div(
      { class: 'title' },
      h1({ tabIndex: -1, class: 'name', dir: 'auto' }, id),
      Boolean(status.data?.deadLetters) && div({ class: 'actions' }, button({ type: 'button', onClick: () => go(relink({ redrive: 1 })) }, 'Redrive dead letters')),
    ),
    loaded(status, (queue) => [
      p({ class: 'facts' }, fact('Partitions', count(queue.partitions)), fact('Members, excluding HTTP workers', count(queue.members))),
      nav(
        { class: 'tabs', 'aria-label': 'Queue sections' },
        a({ href: link(['queues', id]), 'aria-current': inSettings ? undefined : 'page' }, 'Status'),
        a({ href: link(['queues', id, 'settings']), 'aria-current': inSettings ? 'page' : undefined }, 'Settings'),
      ),
      inSettings ? QueueSettings({ id, query }) : [Incomplete(queue), Problems(queue), Figures(queue), StuckKeys(queue), Topics(queue), Partitions(queue)],
      query.redrive && Redrive(queue, status.reload),
    ]),
  ];
});
