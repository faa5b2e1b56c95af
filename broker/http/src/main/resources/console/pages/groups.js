/** The list of consumer groups. */
import { a, component, form, h1, input, label } from '../core/elements.js';
import { link, replace } from '../core/router.js';
import { url } from '../core/api.js';
import { count } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { ClientCommand } from '../parts/client-command.js';
import { Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 30_000;
const REBALANCE_STATES = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling'];

/**
 * Returns Kafka's name of the group state, or "Rebalancing" for any phase of a rebalance.
 * @param {{ state: string }} group
 */
export const stateOf = ({ state }) => (REBALANCE_STATES.includes(state) ? 'Rebalancing' : state);

/** @param {{ prefix: string }} props */
const NoGroups = ({ prefix }) =>
  prefix
    ? Empty({ title: `No consumer group starts with ${prefix}`, children: a({ href: link(['groups']) }, 'All consumer groups') })
    : Empty({
        title: 'There are no consumer groups yet',
        children: ClientCommand({ description: 'Start a consumer with a group id to create one:', text: (address) => `kcat -b ${address} -G readers greetings` }),
      });

export const Groups = component((/** @type {{ query: Ui.Query }} */ { query: { prefix = '', after } }) => {
  /** @type {Loaded<Api.GroupPage>} */
  const list = useLoad(url(['groups'], { prefix, after }), REFRESH_MS);
  return [
    h1({ tabIndex: -1 }, 'Consumer groups'),
    form(
      { class: 'bar', role: 'search', onSubmit: (event) => event.preventDefault() },
      label(
        'Group ID prefix',
        input({ type: 'search', value: prefix, spellcheck: false, autocomplete: 'off', onInput: (event) => replace(link(['groups'], { prefix: event.currentTarget.value })) }),
      ),
    ),
    loaded(list, ({ groups, next }) =>
      groups.length === 0 && !after
        ? NoGroups({ prefix })
        : [
            Table({
              label: 'Consumer groups',
              rows: groups,
              keyOf: ({ id }) => id,
              columns: [
                { title: 'Group ID', kind: 'name', cell: ({ id }) => a({ href: link(['groups', id]), dir: 'auto' }, id || '(empty)') },
                { title: 'State', cell: stateOf },
                { title: 'Members', kind: 'number', cell: ({ members }) => count(members) },
                { title: 'Protocol', kind: 'wide', cell: ({ type }) => type },
              ],
            }),
            Pager({ parts: ['groups'], query: { prefix, after }, next }),
          ],
    ),
  ];
});
