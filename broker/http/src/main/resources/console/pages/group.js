/** One group: how far behind it is, who reads what, and where somebody stands still. */
import { a, button, component, div, h1, h2, li, p, section, span, strong, ul, useMemo } from '../core/elements.js';
import { close, go, link, replace } from '../core/address.js';
import { call, url } from '../core/api.js';
import { count, duration, many } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { standing } from '../core/progress.js';
import { Chart } from '../parts/chart.js';
import { note } from '../parts/notes.js';
import { Question } from '../parts/sheet.js';
import { Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';
import { stateOf } from './groups.js';
import { ResetOffsets } from './reset-offsets.js';

const FRESH_MS = 5000;
const STILL_MS = 20_000; // members commit every 5 s, usually
const OLD_MS = 60_000;

const DeleteGroup = ({ group, onClose }) =>
  Question(
    {
      title: 'Delete this group?',
      label: 'Delete it',
      danger: true,
      onClose,
      act: async () => {
        await call('DELETE', url(['groups', group.id]));
        note(`${group.id} was deleted.`);
        replace(link(['groups']));
      },
    },
    p(strong({ class: 'name', dir: 'auto' }, group.id)),
    p('How far it has read is forgotten: whoever reads under this name again begins anew. No record is lost.'),
  );

/** The record that is read next. */
const record = ({ topic, partition, committed = 0 }) => link(['topics', topic], { partition, from: committed, record: `${partition}:${committed}` });

const Standing = ({ partitions, stillMs, members }) => {
  const clientOf = (id) => members.find((member) => member.id === id)?.clientId ?? id;
  const standing = partitions.filter((one) => stillMs(one) >= STILL_MS);
  return (
    standing.length > 0 &&
    section(
      { class: 'attention', 'aria-label': 'What stands still' },
      ul(
        standing.slice(0, 5).map((one) =>
          li(
            { class: 'warning' },
            strong(`${one.topic}, partition ${one.partition}, stands still`),
            p(
              `For ${duration(stillMs(one))}, with ${many(one.lag, 'record')} to read, `,
              one.member ? ['read by ', span({ dir: 'auto' }, clientOf(one.member)), '.'] : 'and no member reads it.',
            ),
            p({ class: 'action' }, a({ href: record(one) }, 'See the record that is next'), one.member ? ', and what the log of that member says about it.' : '. Start a member to go on.'),
          ),
        ),
      ),
      standing.length > 5 && p(`And ${many(standing.length - 5, 'more partition')}.`),
    )
  );
};

const Lag = ({ from, stepMs, lag }) =>
  lag.length > 1 && section({ class: 'charts' }, Chart({ title: 'Records to read', format: count, fromMs: from, stepMs, series: [{ name: 'lag', values: lag }] }));

const Members = ({ members }) =>
  section(
    h2('Members'),
    members.length === 0
      ? p({ class: 'hint' }, 'None reads at the moment.')
      : Table({
          label: 'Members',
          rows: members,
          keyOf: ({ id }) => id,
          columns: [
            { title: 'Client', kind: 'name', cell: ({ clientId }) => span({ dir: 'auto' }, clientId || '(no name)') },
            { title: 'Host', kind: 'name', cell: ({ host }) => host.replace(/^\//, '') },
            { title: 'Partitions', kind: 'number', cell: ({ partitions }) => count(Array.isArray(partitions) ? partitions.length : partitions) },
            { title: 'Member', kind: 'name wide', cell: ({ id }) => id },
          ],
        }),
  );

const Offsets = ({ group, stillMs, after }) =>
  section(
    h2('Partitions'),
    group.partitions.length === 0 && !after
      ? Empty({ title: 'The group has committed nothing yet' })
      : [
          Table({
            label: 'Partitions',
            rows: group.partitions,
            keyOf: ({ topic, partition }) => `${topic}:${partition}`,
            classOf: (one) => (stillMs(one) >= STILL_MS ? 'off' : ''),
            columns: [
              { title: 'Partition', kind: 'name', cell: (one) => a({ href: link(['topics', one.topic], { partition: one.partition }) }, `${one.topic}:${one.partition}`) },
              { title: 'Read up to', kind: 'number', cell: ({ committed }) => count(committed) },
              { title: 'End', kind: 'number wide', cell: ({ end }) => count(end) },
              { title: 'To read', kind: 'number', cell: ({ lag }) => count(lag) },
              { title: 'Behind', kind: 'number', cell: ({ lagMs }) => (lagMs > 0 ? span({ class: lagMs > OLD_MS ? 'late' : '' }, duration(lagMs)) : '–') },
            ],
          }),
          Pager({ parts: ['groups', group.id], query: { after }, next: group.next }),
        ],
  );

const Content = component(({ group, after }) => {
  const stillMs = useMemo(() => standing(`${group.id} ${after ?? ''}`, group.partitions, Date.now()), [group]);
  return [
    p(
      { class: 'facts' },
      span({ class: 'fact' }, stateOf(group)),
      span({ class: 'fact' }, 'to read ', strong(`${group.lagIsPartial ? 'more than ' : ''}${count(group.lag)}`)),
      group.lagMs > 0 && span({ class: 'fact' }, 'behind ', strong(duration(group.lagMs))),
      group.coordinator >= 0 && span({ class: 'fact' }, 'coordinator ', strong(`broker ${group.coordinator}`)),
      group.assignor && span({ class: 'fact' }, 'shared out by ', strong(group.assignor)),
    ),
    Standing({ partitions: group.partitions, members: group.members, stillMs }),
    Lag(group.history),
    Members(group),
    Offsets({ group, stillMs, after }),
  ];
});

export const Group = component(({ id, query: { after, reset, remove } }) => {
  const group = useLoad(url(['groups', id], { after }), FRESH_MS);
  const here = link(['groups', id], { after });
  return [
    div(
      { class: 'title' },
      h1({ tabIndex: -1, class: 'name', dir: 'auto' }, id),
      group.data &&
        div(
          { class: 'actions' },
          button({ type: 'button', onClick: () => go(link(['groups', id], { after, reset: 1 })) }, 'Set where it reads'),
          button({ type: 'button', onClick: () => go(link(['groups', id], { after, remove: 1 })) }, 'Delete'),
        ),
    ),
    loaded(group, (data) => [
      Content({ group: data, after }),
      reset && ResetOffsets({ group: data, reload: group.reload, onClose: () => close(here) }),
      remove && DeleteGroup({ group: data, onClose: () => close(here) }),
    ]),
  ];
});
