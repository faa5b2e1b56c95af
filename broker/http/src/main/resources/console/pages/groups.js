/** All groups of readers. */
import { a, component, form, h1, input, label } from '../core/elements.js';
import { link, replace } from '../core/address.js';
import { url } from '../core/api.js';
import { count } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { ClientCommand } from '../parts/client-command.js';
import { Empty, loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';

/** In plain words; a group that is in none of these is shown with the protocol's own word. */
const STATES = {
  Stable: 'reads',
  Empty: 'has no members',
  Dead: 'is gone',
  PreparingRebalance: 'shares out partitions',
  CompletingRebalance: 'shares out partitions',
  Assigning: 'shares out partitions',
  Reconciling: 'shares out partitions',
};

export const stateOf = ({ state }) => STATES[state] ?? state;

export const Groups = component(({ query: { prefix = '', after } }) => {
  const list = useLoad(url(['groups'], { prefix, after }), 30_000);
  return [
    h1({ tabIndex: -1 }, 'Groups'),
    form(
      { class: 'bar', role: 'search', onSubmit: (event) => event.preventDefault() },
      label(
        'Names that begin with',
        input({ type: 'search', value: prefix, spellcheck: false, autocomplete: 'off', onInput: (event) => replace(link(['groups'], { prefix: event.target.value })) }),
      ),
    ),
    loaded(list, ({ groups, next }) =>
      groups.length === 0 && !after
        ? Empty({
            title: prefix ? `No group begins with ${prefix}` : 'Nobody reads as a group yet',
            children: prefix ? a({ href: link(['groups']) }, 'All groups') : ClientCommand({ about: 'A consumer with a group id makes one:', text: (address) => `kcat -b ${address} -G readers greetings` }),
          })
        : [
            Table({
              label: 'Groups',
              rows: groups,
              keyOf: ({ id }) => id,
              columns: [
                { title: 'Group', kind: 'name', cell: ({ id }) => a({ href: link(['groups', id]), dir: 'auto' }, id || '(no name)') },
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
