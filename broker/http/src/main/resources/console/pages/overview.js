/** The start page: cluster health with suggested actions, traffic and brokers. */
import { a, component, div, h1, h2, li, p, section, span, strong, ul } from '../core/elements.js';
import { link } from '../core/router.js';
import { url } from '../core/api.js';
import { bytes, compact, count, duration, isNumber, rate, sentence } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { Chart } from '../parts/chart.js';
import { ProduceCommand } from '../parts/client-command.js';
import { Command, Empty, loaded } from '../parts/states.js';
import { Table } from '../parts/table.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 5000;
const HISTORY_REFRESH_MS = 15_000;

/**
 * Links to the page on which to investigate an issue, if there is one.
 * @param {Api.HealthIssue} issue
 */
function IssueLink({ alert = '', subject }) {
  const [title, href] =
    {
      BraidTransactionOpenTooLong: ['Show open transactions', link(['transactions'], { open: 1, sort: '-Open for' })],
      BraidOpenTransactionsNearLimit: ['Show open transactions', link(['transactions'], { open: 1, sort: '-Partitions' })],
      BraidGroupLagGrows: ['Show the group', link(['groups', subject.replace(/^group /, '')])],
      BraidQueueBacklogGrows: ['Show the queue', link(['queues', subject.replace(/^group /, '')])],
      BraidDeadLettersBlocked: ['Show the queue', link(['queues', subject.replace(/^group /, '')])],
      BraidQueueProblem: ['Show the queue', link(['queues', subject.replace(/^group /, '')])],
      BraidPrefixNearlyFull: ['Show quotas', link(['access', 'quotas'])],
      BraidShardsOffline: ['Show shards', link(['shards'])],
      BraidShardsUnderReplicated: ['Show shards', link(['shards'])],
    }[alert] ?? [];
  return href && a({ href }, title);
}

/** @param {{ issues: Api.HealthIssue[] }} props */
const Health = ({ issues }) =>
  issues.length === 0
    ? p({ class: 'health healthy' }, span({ class: 'icon', 'aria-hidden': 'true' }, '✓'), 'The cluster is healthy.')
    : section(
        { class: 'attention', 'aria-label': 'Health issues' },
        ul(
          issues.map((issue) =>
            li(
              { class: issue.severity },
              strong(issue.severity === 'error' ? 'Error: ' : 'Warning: ', issue.subject),
              p(sentence(issue.message)),
              p({ class: 'action' }, sentence(issue.action), ' ', IssueLink(issue)),
            ),
          ),
        ),
      );

/** @type {(name: string, value: string, href?: string) => Ui.Node} */
const figure = (name, value, href) => div({ class: 'figure' }, span({ class: 'value' }, value), href ? a({ href }, name) : span(name));

/**
 * Omits the total, because `diskUsed` and `diskTotal` include the blocks that the file system reserves.
 * @param {Api.Broker} broker
 */
const diskUsage = ({ diskUsed = 0, diskTotal, diskPercent }) =>
  div(
    { class: 'disk' },
    diskPercent !== undefined && [
      div({ class: `bar ${diskPercent > 85 ? 'full' : ''}`, 'aria-hidden': 'true' }, div({ style: { width: `${diskPercent}%` } })),
      span({ title: 'The fullest disk of the broker' }, `${diskPercent}% used`),
    ],
    span({ class: 'hint' }, diskTotal ? `${bytes(diskTotal - diskUsed)} free` : '–'),
  );

const STATES = { up: 'Online', fenced: 'Fenced', draining: 'Draining', unreachable: 'Unreachable' };

/** @param {{ brokers: Api.Broker[] }} props */
export const Brokers = ({ brokers }) =>
  Table({
    label: 'Brokers',
    rows: brokers,
    keyOf: ({ id }) => id,
    classOf: ({ state }) => (state === 'up' ? '' : 'warning'),
    columns: [
      { title: 'Broker', sort: ({ id }) => id, cell: ({ id }) => a({ href: link(['configuration'], { broker: id }), title: 'Show the configuration' }, id) },
      { title: 'Address', kind: 'name wide', cell: ({ host, port }) => `${host}:${port}` },
      { title: 'State', cell: ({ state }) => STATES[state] ?? state },
      { title: 'Leaders', kind: 'number', sort: ({ leads }) => leads, cell: ({ leads }) => count(leads) },
      { title: 'Shard replicas', kind: 'number wide', cell: ({ shards }) => count(shards) },
      { title: 'Rack', kind: 'wide', cell: ({ rack }) => rack || '–' },
      { title: 'Disk', sort: ({ diskPercent }) => diskPercent, cell: diskUsage },
    ],
  });

const Charts = component(() => {
  /** @type {Loaded<Api.History>} */
  const { data } = useLoad(url(['history'], { minutes: 60 }), HISTORY_REFRESH_MS);
  if (!data || Object.values(data.series).every((values) => values.length < 2)) {
    return undefined;
  }
  const { bytesIn = [], bytesOut = [], recordsIn = [], produceP99Ms = [] } = data.series;
  const axis = { fromMs: data.from + data.stepMs, stepMs: data.stepMs }; // each value is measured at the end of its step
  const latencies = produceP99Ms.map((ms) => ms || undefined); // 0 means that there were no produce requests
  return section(
    { class: 'charts', 'aria-label': 'Traffic of this node in the last hour' },
    Chart({ ...axis, title: 'Throughput', format: rate, unit: 1024, series: [{ name: 'in', values: bytesIn }, { name: 'out', values: bytesOut }] }),
    Chart({ ...axis, title: 'Records per second', format: compact, series: [{ name: 'in', values: recordsIn }] }),
    latencies.some(isNumber) && Chart({ ...axis, title: 'Produce latency', format: duration, series: [{ name: 'p99', values: latencies }] }),
  );
});

const GettingStarted = () =>
  Empty({
    title: 'There are no topics yet',
    children: [
      ProduceCommand({ description: 'Produce a record to create its topic:' }),
      Command({
        description: 'Or use curl:',
        text: `curl ${new URL('v1/topics/greetings/records', location.href)} -H 'Content-Type: application/json' -d '{"value": "hello"}'`,
      }),
      p(a({ href: link(['topics'], { create: 1 }) }, 'Create a topic in the console')),
    ],
  });

const TenantStart = () =>
  Empty({
    title: 'The overview requires DESCRIBE permission on the cluster',
    children: p('Continue with your ', a({ href: link(['topics']) }, 'topics'), ' or ', a({ href: link(['groups']) }, 'consumer groups'), '.'),
  });

export const Overview = component(() => {
  /** @type {Loaded<Api.Overview>} */
  const overview = useLoad(url(['overview']), REFRESH_MS);
  return [
    h1({ tabIndex: -1 }, 'Overview'),
    overview.failure?.status === 403 ? TenantStart() : loaded(overview, (data) => [
      Health({ issues: data.attention }),
      div(
        { class: 'figures' },
        figure('Bytes in', rate(data.rates.bytesIn)),
        figure('Bytes out', rate(data.rates.bytesOut)),
        figure('Records in per second', compact(data.rates.recordsIn)),
        figure('Topics', count(data.topics - data.internalTopics), link(['topics'])),
        figure('Partitions', count(data.partitions - data.internalPartitions)),
      ),
      data.brokers.length > 1 && p({ class: 'hint scope' }, `Rates and charts cover only node ${data.nodeId}.`),
      data.topics === data.internalTopics && GettingStarted(),
      Charts(),
      section(h2('Brokers'), Brokers(data)),
      p(
        { class: 'facts' },
        `Cluster ${data.clusterId}, connected to node ${data.nodeId}, Braid ${data.version}, metadata version ${data.metadataVersion}.`,
        data.controller.voters.length > 1 && ` The active controller is node ${data.controller.leader}, in a quorum of ${data.controller.voters.length}.`,
      ),
    ]),
  ];
});
