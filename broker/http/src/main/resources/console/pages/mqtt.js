/** The MQTT sessions of the cluster, with their connections. */
import { component, div, h1 } from '../core/elements.js';
import { count, duration, timestamp } from '../core/format.js';
import { figure } from '../parts/figures.js';
import { FilterBar, FilterField, List, useList } from '../parts/list.js';
import { Command, Empty, loaded } from '../parts/states.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 5000;

const Disabled = () =>
  Empty({
    title: 'MQTT is disabled on this node',
    children: Command({ description: 'Start the brokers with a listener for devices:', text: 'braid start --set mqtt.listener=127.0.0.1:1883' }),
  });

/** @param {Api.MqttSession} session */
const subscriptions = ({ filters, subscriptions: total }) => [...filters, ...(total > filters.length ? [`and ${count(total - filters.length)} more`] : [])].join(', ') || '–';

/** @param {Api.MqttSession} session */
const expiry = ({ expirySeconds }) => (expirySeconds === undefined ? 'Never' : expirySeconds === 0 ? 'On disconnect' : duration(expirySeconds * 1000));

/** @type {(page: Api.MqttSessionPage, query: Ui.Query) => Ui.Child} */
const Sessions = (page, { prefix, after }) => [
  div(
    { class: 'figures' },
    figure(`Connections to node ${page.nodeId}`, count(page.connections)),
    prefix || after || page.next ? figure('Sessions at the last count', count(page.storedSessions)) : figure('Sessions', count(page.sessions.length)),
  ),
  List({
    page,
    noun: 'session',
    empty: Empty({ title: prefix ? 'No matching sessions' : 'There are no sessions yet' }),
    label: 'Sessions',
    rows: page.sessions,
    keyOf: ({ owner, clientId }) => JSON.stringify([owner, clientId]),
    columns: [
      { title: 'Client ID', kind: 'name', sort: ({ clientId }) => clientId, cell: ({ clientId }) => clientId },
      { title: 'Owner', kind: 'name wide', sort: ({ owner }) => owner, cell: ({ owner }) => owner },
      { title: 'State', sort: ({ broker }) => broker, cell: ({ broker }) => (broker === undefined ? 'Offline' : `On broker ${broker}`) },
      { title: 'Since', kind: 'wide', sort: ({ since }) => since, cell: ({ since }) => timestamp(since) },
      { title: 'Address', kind: 'name wide', cell: ({ address }) => address ?? '–' },
      { title: 'Subscriptions', kind: 'name', sort: (session) => session.subscriptions, cell: subscriptions },
      { title: 'Expiry', kind: 'wide', cell: expiry },
      { title: 'Will', kind: 'wide', cell: ({ will }) => (will ? 'Yes' : '–') },
    ],
  }),
];

export const Mqtt = component((/** @type {{ query: Ui.Query }} */ { query }) => {
  /** @type {Loaded<Api.MqttSessionPage>} */
  const list = useList(['mqtt', 'sessions'], { prefix: query.prefix }, REFRESH_MS);
  return [
    h1({ tabIndex: -1 }, 'MQTT'),
    list.data?.enabled !== false && FilterBar(FilterField('OWNER/CLIENT_ID starts with', 'prefix')),
    loaded(list, (page) => (page.enabled ? Sessions(page, query) : Disabled())),
  ];
});
