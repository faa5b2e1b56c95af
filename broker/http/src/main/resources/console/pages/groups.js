/** The lists of consumer groups: all groups, and the consumers of one topic. */
import { a, component, h1, p, span } from '../core/elements.js';
import { groupLink, link } from '../core/router.js';
import { count } from '../core/format.js';
import { ClientCommand } from '../parts/client-command.js';
import { FilterBar, FilterField, List, useList } from '../parts/list.js';
import { Empty, loaded } from '../parts/states.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 15_000;
const REBALANCE_STATES = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling'];

/**
 * Returns Kafka's name of the group state, or "Rebalancing" for any phase of a rebalance.
 * @param {{ state: string }} group
 */
export const stateOf = ({ state }) => (REBALANCE_STATES.includes(state) ? 'Rebalancing' : state);

/**
 * Without a committed offset, the position of a consumer is unknown.
 * @param {Api.Lag} group
 */
export function lagOf({ lag, lagIsPartial, hasCommits, uncommittedPartitions, missed }) {
  const total = hasCommits === false ? 'unknown: no commits' : `${lagIsPartial || uncommittedPartitions ? 'at least ' : ''}${count(lag)}`;
  return [total, missed ? [' ', span({ class: 'late' }, `(${count(missed)} missed)`)] : undefined];
}

/** @type {(page: Api.GroupPage, lagTitle: string, empty: Ui.Child) => Ui.Child} */
const GroupList = (page, lagTitle, empty) =>
  List({
    page,
    empty,
    noun: 'consumer group',
    label: 'Consumer groups',
    rows: page.groups,
    keyOf: ({ id }) => id,
    columns: [
      { title: 'Group ID', kind: 'name', sort: ({ id }) => id, cell: ({ id, type }) => a({ href: groupLink(id, type), dir: 'auto' }, id || '(empty)') },
      { title: 'State', sort: stateOf, cell: stateOf },
      { title: 'Members', kind: 'number wide', sort: ({ members }) => members, cell: ({ members }) => count(members) },
      { title: lagTitle, kind: 'number', sort: ({ lag }) => lag, cell: lagOf },
      { title: 'Protocol', kind: 'wide', sort: ({ type }) => type, cell: ({ type }) => type },
    ],
  });

/** @param {string} prefix */
const NoGroups = (prefix) =>
  prefix
    ? Empty({ title: `No consumer group starts with ${prefix}`, children: a({ href: link(['groups']) }, 'All consumer groups') })
    : Empty({
        title: 'There are no consumer groups yet',
        children: ClientCommand({ description: 'Start a consumer with a group id to create one:', text: (address) => `kcat -b ${address} -G readers greetings` }),
      });

export const Groups = component((/** @type {{ query: Ui.Query }} */ { query: { prefix = '', contains } }) => {
  /** @type {Loaded<Api.GroupPage>} */
  const list = useList(['groups'], { prefix, contains, lag: true, gaps: true, recent: true }, REFRESH_MS);
  return [
    h1({ tabIndex: -1 }, 'Consumer groups'),
    FilterBar(FilterField('Group ID contains'), FilterField('Group ID prefix', 'prefix')),
    loaded(list, (page) => GroupList(page, 'Lag', NoGroups(prefix))),
  ];
});

export const TopicConsumers = component((/** @type {{ topic: Api.Topic }} */ { topic }) => {
  /** @type {Loaded<Api.GroupPage>} */
  const list = useList(['topics', topic.name, 'groups'], { gaps: true, recent: true }, REFRESH_MS);
  const empty = Empty({ title: 'No consumer group reads this topic', children: p('A group appears here when it is assigned a partition or commits an offset.') });
  return loaded(list, (page) => GroupList(page, 'Lag in this topic', empty));
});
