/** The first page: whether all is well, what to do if not, and what the cluster does. */
import { a, component, div, h1, h2, li, p, section, span, strong, ul } from '../core/elements.js';
import { link } from '../core/address.js';
import { url } from '../core/api.js';
import { about, bytes, count, duration, many, rate, sentence } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { Chart } from '../parts/chart.js';
import { ClientCommand } from '../parts/client-command.js';
import { Command, Empty, loaded } from '../parts/states.js';
import { Table } from '../parts/table.js';

const FRESH_MS = 5000;
const HISTORY_MS = 15_000;

const Attention = ({ attention }) =>
  attention.length === 0
    ? p({ class: 'health well' }, span({ class: 'sign', 'aria-hidden': 'true' }, '✓'), 'Everything is in order.')
    : section(
        { class: 'attention', 'aria-label': 'What needs attention' },
        ul(
          attention.map(({ severity, subject, message, action }) =>
            li({ class: severity }, strong(severity === 'error' ? 'Error: ' : 'Warning: ', subject), p(sentence(message)), action && p({ class: 'action' }, sentence(action))),
          ),
        ),
      );

const figure = (name, value, href) => div({ class: 'figure' }, span({ class: 'value' }, value), href ? a({ href }, name) : span(name));

export const disk = ({ diskUsed, diskTotal }) =>
  diskTotal > 0
    ? div(
        { class: 'disk' },
        div(
          { class: `bar ${diskUsed / diskTotal > 0.85 ? 'full' : ''}`, 'aria-hidden': 'true' },
          div({ style: { width: `${Math.min(100, (100 * diskUsed) / diskTotal)}%` } }),
        ),
        `${bytes(diskUsed)} of ${bytes(diskTotal)}`,
      )
    : bytes(diskUsed);

const STATES = { up: 'serves', fenced: 'does not answer', draining: 'is being emptied' };

export const Brokers = ({ brokers }) =>
  Table({
    label: 'Brokers',
    rows: brokers,
    keyOf: ({ id }) => id,
    classOf: ({ state }) => (state === 'up' ? '' : 'off'),
    columns: [
      { title: 'Broker', cell: ({ id }) => id },
      { title: 'Address', kind: 'name wide', cell: ({ host, port }) => `${host}:${port}` },
      { title: 'State', cell: ({ state }) => STATES[state] ?? state },
      { title: 'Leads', kind: 'number', cell: ({ leads }) => count(leads) },
      { title: 'Shards', kind: 'number wide', cell: ({ shards }) => count(shards) },
      { title: 'Rack', kind: 'wide', cell: ({ rack }) => rack || '–' },
      { title: 'Disk', cell: disk },
    ],
  });

const Charts = component(() => {
  const { data } = useLoad(url(['history'], { minutes: 60 }), HISTORY_MS);
  const { series = {}, from: fromMs = 0, stepMs = 0 } = data ?? {};
  const length = Math.max(0, ...Object.values(series).map((values) => values.length));
  if (length < 2) {
    return undefined;
  }
  const times = (series.produceP99Ms ?? []).map((ms) => ms || undefined); // 0 when nobody wrote
  const chart = (title, format, names, unit) =>
    Chart({ title, format, unit, fromMs, stepMs, series: names.map(([name, key]) => ({ name, values: series[key] ?? [] })) });
  return section(
    { class: 'charts', 'aria-label': 'The last hour of this node' },
    chart('Throughput', rate, [['in', 'bytesIn'], ['out', 'bytesOut']], 1024),
    chart('Records a second', about, [['written', 'recordsIn']]),
    times.some(Number.isFinite) && Chart({ title: 'Time to write', format: duration, fromMs, stepMs, series: [{ name: '99 of 100 within', values: times }] }),
  );
});

const Beginning = () =>
  Empty({
    title: 'There are no topics yet',
    children: [
      ClientCommand({ about: 'Write a first record, which makes its topic:', text: (_, option) => `echo hello | bin/braid produce greetings${option}` }),
      Command({ about: 'Or with nothing but curl:', text: firstRecord() }),
      p(a({ href: link(['topics'], { create: 1 }) }, 'Create a topic here')),
    ],
  });

const firstRecord = () =>
  `curl ${new URL('v1/topics/greetings/records', location.href)} -H 'Content-Type: application/json' -d '{"value": "hello"}'`;

export const Overview = component(() => [
  h1({ tabIndex: -1 }, 'Overview'),
  loaded(useLoad(url(['overview']), FRESH_MS), (data) => [
    Attention({ attention: data.attention ?? [] }),
    div(
      { class: 'figures' },
      figure('written', rate(data.rates?.bytesIn)),
      figure('read', rate(data.rates?.bytesOut)),
      figure('records a second', about(data.rates?.recordsIn)),
      figure(data.topics === 1 ? 'topic' : 'topics', count(data.topics), link(['topics'])),
      figure(data.partitions === 1 ? 'partition' : 'partitions', count(data.partitions)),
      data.groups !== undefined && figure(data.groups === 1 ? 'group' : 'groups', count(data.groups), link(['groups'])),
    ),
    data.topics === 0 && Beginning(),
    Charts(),
    section(h2('Brokers'), Brokers(data)),
    p(
      { class: 'facts' },
      `Cluster ${data.clusterId}, seen by node ${data.nodeId}, Braid ${data.version}, metadata version ${data.metadataVersion}.`,
      data.controller?.voters?.length > 1 && ` Node ${data.controller.leader} leads ${many(data.controller.voters.length, 'controller')}.`,
    ),
  ]),
]);
