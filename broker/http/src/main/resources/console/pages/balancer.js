/** The balancer's state, the loads that it sees, and its decisions with their reasons. */
import { component, h1, h2, li, p, section, ul } from '../core/elements.js';
import { url } from '../core/api.js';
import { bytes, clock, day, sentence } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { fact } from '../parts/figures.js';
import { loaded } from '../parts/states.js';
import { Table } from '../parts/table.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 5000;

/** @param {Api.Balancer} balancer */
const Summary = ({ mode, state, notes }) => [
  p({ class: 'facts' }, fact('Mode', mode), fact('State', state)),
  mode !== 'on' && p({ class: 'hint' }, 'The balancer starts no moves. To switch it on, set balancer.mode=on for all brokers.'),
  notes.length > 0 && ul(notes.map((note) => li(sentence(note)))),
];

/** @param {Api.Balancer} balancer */
const Loads = ({ brokers }) =>
  brokers.length > 0 &&
  section(
    h2('Load'),
    Table({
      label: 'Load',
      rows: brokers,
      keyOf: ({ broker }) => broker,
      columns: [
        { title: 'Broker', sort: ({ broker }) => broker, cell: ({ broker }) => broker },
        { title: 'Traffic', kind: 'number', sort: (row) => row.trafficBytesPerSecond, cell: (row) => `${bytes(row.trafficBytesPerSecond)}/s` },
        { title: 'Stored', kind: 'number', sort: (row) => row.bytes, cell: (row) => bytes(row.bytes) },
        { title: 'Fullest disk', kind: 'number wide', sort: (row) => row.diskPercent, cell: (row) => `${row.diskPercent}%` },
      ],
    }),
  );

/** @param {Api.Balancer} balancer */
const Decisions = ({ decisions }) =>
  section(
    h2('Decisions'),
    decisions.length === 0
      ? p({ class: 'hint' }, 'The active controller has not chosen any moves.')
      : ul(decisions.map(({ time, action, outcome, reason }) => li(`${day(time)} ${clock(time)}, ${outcome}: ${action}.`, p({ class: 'hint' }, sentence(reason))))),
  );

export const Balancer = component(() => {
  /** @type {Loaded<Api.Balancer>} */
  const status = useLoad(url(['balancer']), REFRESH_MS);
  return [h1({ tabIndex: -1 }, 'Balancer'), loaded(status, (balancer) => [Summary(balancer), Loads(balancer), Decisions(balancer)])];
});
