/** One consumer group: its lag, members and stalled partitions. */
import { a, button, component, div, h1, h2, li, p, section, span, strong, ul, useMemo } from '../core/elements.js';
import { close, currentQuery, go, link, relink, replace } from '../core/router.js';
import { call, url } from '../core/api.js';
import { count, duration, plural } from '../core/format.js';
import { trackStalls } from '../core/stalls.js';
import { AffectedTopics } from '../parts/affected.js';
import { Chart } from '../parts/chart.js';
import { toast } from '../parts/toast.js';
import { FormDialog } from '../parts/dialog.js';
import { useList } from '../parts/list.js';
import { Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';
import { lagOf, stateOf } from './groups.js';
import { ResetOffsets } from './reset-offsets.js';

/** @import { Loaded } from '../core/load.js' */
/** @typedef {(partition: Api.GroupPartition) => number} StalledMs */

const REFRESH_MS = 5000;
const STALL_THRESHOLD_MS = 20_000; // consumers commit every 5 s by default
const HIGH_LAG_MS = 60_000;
const MAX_LISTED_STALLS = 5;

/** @param {{ group: Api.Group, onClose: () => void }} props */
const DeleteGroup = ({ group, onClose }) =>
  FormDialog(
    {
      title: 'Delete this consumer group?',
      label: 'Delete group',
      danger: true,
      onClose,
      onSubmit: async () => {
        await call('DELETE', url(['groups', group.id]));
        toast(`${group.id} was deleted.`);
        replace(link(['groups']));
      },
    },
    p(strong({ class: 'name', dir: 'auto' }, group.id)),
    p('This deletes the committed offsets of the group, so consumers that reuse its id start as a new group. No records are deleted.'),
    AffectedTopics(group.partitions.map(({ topic }) => topic), Boolean(group.next || currentQuery().after)),
  );

/** @param {Api.GroupPartition} partition */
const nextRecordLink = ({ topic, partition, committed = 0 }) => link(['topics', topic], { partition, from: committed, record: `${partition}:${committed}` });

/**
 * Returns the client id of the member to which a partition is assigned.
 * @type {(group: Api.Group, partition: Api.GroupPartition) => string | undefined}
 */
const clientOf = ({ members }, { member }) => members.find(({ id }) => id === member)?.clientId || member;

/** @param {{ group: Api.Group, stalledMs: StalledMs }} props */
const Stalls = ({ group, stalledMs }) => {
  const stalled = group.partitions.filter((row) => stalledMs(row) >= STALL_THRESHOLD_MS);
  return (
    stalled.length > 0 &&
    section(
      { class: 'attention', 'aria-label': 'Stalled partitions' },
      ul(
        stalled.slice(0, MAX_LISTED_STALLS).map((row) =>
          li(
            { class: 'warning' },
            strong(`Partition ${row.partition} of ${row.topic} is stalled`),
            p(
              `No progress for ${duration(stalledMs(row))}, with a lag of ${plural(row.lag, 'record')}. `,
              row.member ? ['The partition is assigned to ', span({ dir: 'auto' }, clientOf(group, row)), '.'] : 'The partition is not assigned to a member.',
            ),
            p({ class: 'action' }, a({ href: nextRecordLink(row) }, 'View the next record'), row.member ? " and check that consumer's log." : '. Start a consumer to resume.'),
          ),
        ),
      ),
      stalled.length > MAX_LISTED_STALLS && p(`And ${plural(stalled.length - MAX_LISTED_STALLS, 'more partition')} on this page.`),
    )
  );
};

/** @param {Api.Group} group */
const Missed = ({ missed }) =>
  Boolean(missed) && p({ class: 'notice' }, `The lag includes ${plural(missed, 'missed record')}, which retention or a deletion removed before the group committed them.`);

/** @param {Api.Group['history']} history */
const LagChart = ({ from, stepMs, lag }) =>
  lag.length > 1 && section({ class: 'charts' }, Chart({ title: 'Lag', format: count, fromMs: from, stepMs, series: [{ name: 'records', values: lag }] }));

/** @param {Api.Group} group */
const timeLagOf = ({ lagMs, lagMsIsPartial }) => (lagMs ? `${lagMsIsPartial ? 'at least ' : ''}${duration(lagMs)}` : 'unknown');

/** @param {Api.Group} group */
const Members = ({ members, memberCount }) =>
  section(
    h2('Members'),
    members.length < memberCount && p({ class: 'hint' }, `Showing ${count(members.length)} of ${count(memberCount)}.`),
    members.length === 0
      ? p({ class: 'hint' }, 'The group has no active members.')
      : Table({
          label: 'Members',
          rows: members,
          keyOf: ({ id }) => id,
          columns: [
            { title: 'Client ID', kind: 'name', sort: ({ clientId }) => clientId, cell: ({ clientId }) => span({ dir: 'auto' }, clientId || '(empty)') },
            { title: 'Host', kind: 'name', sort: ({ host }) => host, cell: ({ host }) => host.replace(/^\//, '') },
            { title: 'Partitions', kind: 'number', sort: ({ partitions }) => partitions, cell: ({ partitions }) => count(partitions) },
            { title: 'Member ID', kind: 'name wide', cell: ({ id }) => id },
          ],
        }),
  );

/** @param {{ group: Api.Group, stalledMs: StalledMs, after?: string }} props */
const Offsets = ({ group, stalledMs, after }) =>
  section(
    h2('Partitions'),
    group.partitions.length === 0 && !after
      ? Empty({ title: 'The group has no committed offsets' })
      : [
          Table({
            label: 'Partitions',
            rows: group.partitions,
            keyOf: ({ topic, partition }) => `${topic}:${partition}`,
            classOf: (row) => (stalledMs(row) >= STALL_THRESHOLD_MS ? 'warning' : ''),
            columns: [
              {
                title: 'Partition',
                kind: 'name',
                sort: ({ topic, partition }) => `${topic}:${partition}`,
                cell: ({ topic, partition }) => a({ href: link(['topics', topic], { partition }) }, `${topic}:${partition}`),
              },
              { title: 'Assigned to', kind: 'name wide', sort: (row) => clientOf(group, row), cell: (row) => span({ dir: 'auto', title: row.member }, clientOf(group, row) ?? '–') },
              { title: 'Current offset', kind: 'number', sort: ({ committed }) => committed, cell: ({ committed }) => count(committed) },
              { title: 'End offset', kind: 'number wide', sort: ({ end }) => end, cell: ({ end }) => count(end) },
              { title: 'Lag', kind: 'number', sort: ({ lag }) => lag, cell: (row) => lagOf({ ...row, hasCommits: row.committed !== undefined }) },
              { title: 'Time lag', kind: 'number', sort: ({ lagMs }) => lagMs, cell: ({ lagMs }) => (lagMs ? span({ class: lagMs > HIGH_LAG_MS ? 'late' : '' }, duration(lagMs)) : '–') },
            ],
          }),
          Pager({ next: group.next }),
        ],
  );

const Details = component((/** @type {{ group: Api.Group, after?: string }} */ { group, after }) => {
  const stalledMs = useMemo(() => trackStalls(`${group.id} ${after ?? ''}`, group.partitions, Date.now()), [group]);
  return [
    p(
      { class: 'facts' },
      span({ class: 'fact' }, 'State ', strong(stateOf(group))),
      span({ class: 'fact' }, 'Lag ', strong(lagOf(group))),
      Boolean(group.lagMs || group.lagMsIsPartial) && span({ class: 'fact' }, 'Time lag ', strong(timeLagOf(group))),
      group.coordinator >= 0 && span({ class: 'fact' }, 'Coordinator ', strong(`broker ${group.coordinator}`)),
      group.assignor && span({ class: 'fact' }, 'Assignor ', strong(group.assignor)),
    ),
    Missed(group),
    Stalls({ group, stalledMs }),
    LagChart(group.history),
    Members(group),
    Offsets({ group, stalledMs, after }),
  ];
});

export const Group = component((/** @type {{ id: string, query: Ui.Query }} */ { id, query: { after, reset, remove } }) => {
  /** @type {Loaded<Api.Group>} */
  const group = useList(['groups', id], { recent: true }, REFRESH_MS);
  const onClose = () => close(relink({ reset: '', remove: '' }));
  return [
    div(
      { class: 'title' },
      h1({ tabIndex: -1, class: 'name', dir: 'auto' }, id),
      group.data &&
        div(
          { class: 'actions' },
          button({ type: 'button', onClick: () => go(relink({ reset: 1 })) }, 'Reset offsets'),
          button({ type: 'button', onClick: () => go(relink({ remove: 1 })) }, 'Delete group'),
        ),
    ),
    loaded(group, (data) => [
      Details({ group: data, after }),
      reset && ResetOffsets({ group: data, reload: group.reload, onClose }),
      remove && DeleteGroup({ group: data, onClose }),
    ]),
  ];
});
