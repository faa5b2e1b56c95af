/** The list of mirror links, and the status of one link. */
import { a, component, div, h1, h2, li, p, section, span, strong, ul } from '../core/elements.js';
import { link } from '../core/router.js';
import { url } from '../core/api.js';
import { bytes, count, duration, plural, rate, sentence } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { ClientCommand } from '../parts/client-command.js';
import { fact, figure } from '../parts/figures.js';
import { useList } from '../parts/list.js';
import { Command, Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 3000;
const HIGH_LAG_MS = 60_000;

/** @type {(lag?: number, allChecked?: boolean) => string} */
const atLeast = (lag, allChecked = true) => (lag && !allChecked ? 'at least ' : '');

/** @param {{ lagMs?: number, allChecked?: boolean }} row */
const TimeLag = ({ lagMs, allChecked }) => span({ class: (lagMs ?? 0) > HIGH_LAG_MS ? 'late' : '' }, atLeast(lagMs, allChecked), duration(lagMs));

const NoLinks = () =>
  Empty({
    title: 'There are no links yet',
    children: ClientCommand({
      description: 'Replace the address with a broker of the cluster that you want to copy:',
      text: (_, bootstrapFlag) => `bin/braid mirror create kafka --from HOST:PORT${bootstrapFlag}`,
    }),
  });

export const Mirrors = component(() => {
  /** @type {Loaded<{ mirrors: Api.Mirror[] }>} */
  const list = useLoad(url(['mirrors']), REFRESH_MS);
  return [
    h1({ tabIndex: -1 }, 'Mirrors'),
    p({ class: 'hint' }, 'A link copies topics from another cluster with the same offsets. The copies are read-only until you promote them.'),
    loaded(list, ({ mirrors }) =>
      mirrors.length === 0
        ? NoLinks()
        : Table({
            label: 'Links',
            rows: mirrors,
            keyOf: ({ name }) => name,
            classOf: (row) => (row.errors.length + row.stoppedPartitions + row.failingPartitions > 0 ? 'warning' : ''),
            columns: [
              { title: 'Link', kind: 'name', sort: ({ name }) => name, cell: ({ name }) => a({ href: link(['mirrors', name]) }, name) },
              { title: 'State', sort: ({ state }) => state, cell: ({ state, errors }) => (errors.length > 0 ? `${state}, with errors` : state) },
              { title: 'Source', kind: 'name wide', cell: ({ from }) => from },
              { title: 'Topics', kind: 'number wide', sort: ({ topics }) => topics, cell: ({ topics }) => count(topics) },
              { title: 'Stopped partitions', kind: 'number wide', sort: (row) => row.stoppedPartitions, cell: (row) => count(row.stoppedPartitions) },
              { title: 'Lag', kind: 'number', sort: ({ lag }) => lag, cell: ({ lag, allChecked }) => atLeast(lag, allChecked) + count(lag) },
              { title: 'Time lag', kind: 'number', sort: ({ lagMs }) => lagMs, cell: TimeLag },
            ],
          }),
    ),
  ];
});

/** @param {Api.MirrorDetails} mirror */
const Summary = (mirror) => [
  p(
    { class: 'facts' },
    fact('State', mirror.state),
    fact('Source', mirror.from.replaceAll(',', ', ')),
    fact('Prefixes', mirror.prefixes.join(', ') || 'all topics'),
    mirror.bytesPerSecondLimit !== undefined && fact('Rate limit', rate(mirror.bytesPerSecondLimit)),
  ),
  mirror.errors.length > 0 && section({ class: 'attention', 'aria-label': 'Errors' }, ul(mirror.errors.map((error) => li({ class: 'error' }, sentence(error))))),
  div(
    { class: 'figures' },
    figure('Lag in records', count(mirror.lag)),
    figure('Time lag', TimeLag(mirror)),
    figure('Topics', count(mirror.topics)),
    figure('Promoted topics', count(mirror.promotedTopics)),
    figure('Stopped partitions', span({ class: mirror.stoppedPartitions > 0 ? 'late' : '' }, count(mirror.stoppedPartitions))),
    figure('Copied since startup', bytes(mirror.copiedBytes)),
  ),
  !mirror.allChecked && mirror.state === 'mirroring' && p({ class: 'notice' }, 'The brokers have not checked every partition yet, so the lag may be larger.'),
];

/** @param {Api.MirrorDetails} mirror */
const Promotions = ({ promotions }) =>
  promotions.length > 0 &&
  section(
    h2('Promotions'),
    Table({
      label: 'Promotions',
      kind: 'stacked',
      rows: promotions.map((promotion, index) => ({ ...promotion, index })),
      keyOf: ({ index }) => index,
      columns: [
        { title: 'Topics', kind: 'name', cell: ({ topic, prefix }) => topic ?? (prefix ? `${prefix}*` : 'All topics') },
        { title: 'Details', kind: 'setting', cell: ({ waitingFor, report }) => (waitingFor ? [waitingFor] : report).map((text) => div(sentence(text))) },
        { title: 'Phase', cell: ({ phase, forced }) => (forced ? `${phase}, forced` : phase) },
      ],
    }),
  );

/** @param {Api.MirrorPartition} row */
const nameOf = ({ topic, partition }) => (partition === undefined ? topic : `${topic}:${partition}`);

/** @param {Api.MirrorDetails} mirror */
const Partitions = ({ partitionStates, next }) =>
  partitionStates.length > 0 &&
  section(
    h2('Partitions'),
    p({ class: 'hint' }, 'Stopped and lagging partitions come first. Idle partitions without lag may be omitted.'),
    Table({
      label: 'Partitions',
      rows: partitionStates,
      keyOf: nameOf,
      classOf: ({ problem }) => (problem ? 'warning' : ''),
      columns: [
        { title: 'Partition', kind: 'name', cell: (row) => a({ href: link(['topics', row.topic], { partition: row.partition }) }, nameOf(row)) },
        { title: 'State', kind: 'setting', cell: ({ fault, problem }) => (problem ? [strong(fault ? 'Stopped. ' : 'Retrying. '), sentence(problem)] : 'Copying') },
        { title: 'End offset', kind: 'number wide', cell: ({ end }) => count(end) },
        { title: 'At the source', kind: 'number wide', cell: ({ sourceEnd }) => count(sourceEnd) },
        { title: 'Lag', kind: 'number', cell: ({ lag }) => count(lag) },
        { title: 'Time lag', kind: 'number wide', cell: TimeLag },
      ],
    }),
    Pager({ next }),
  );

/** @param {Api.MirrorDetails} mirror */
const Notes = ({ notes, omittedNotes }) =>
  notes.length > 0 &&
  section(
    h2('Not copied, or different here'),
    notes.map(({ kind, subject, message, command }) => {
      const description = sentence(`${[kind, subject].filter(Boolean).join(' ')}: ${message}`);
      return command ? Command({ description, text: command }) : p(description);
    }),
    omittedNotes > 0 && p({ class: 'hint' }, `And ${plural(omittedNotes, 'more note')}. Run braid mirror plan to see all of them.`),
  );

export const Mirror = component((/** @type {{ name: string }} */ { name }) => {
  /** @type {Loaded<Api.MirrorDetails>} */
  const status = useList(['mirrors', name], {}, REFRESH_MS);
  return [
    div({ class: 'title' }, h1({ tabIndex: -1, class: 'name' }, name)),
    loaded(status, (mirror) => [Summary(mirror), Promotions(mirror), Partitions(mirror), Notes(mirror)]),
  ];
});
