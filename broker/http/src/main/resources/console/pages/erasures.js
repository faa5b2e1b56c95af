/** The list of erasures, and the receipt of one. */
import { a, button, component, div, h1, p, span } from '../core/elements.js';
import { close, go, link } from '../core/router.js';
import { url } from '../core/api.js';
import { plural, sentence } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { fact } from '../parts/figures.js';
import { List, useList } from '../parts/list.js';
import { Empty, loaded } from '../parts/states.js';
import { Table } from '../parts/table.js';
import { Erase } from './erase.js';

/** @import { Loaded } from '../core/load.js' */

const REFRESH_MS = 5000;

/** @type {Record<string, string | undefined>} */
const STATE_CLASSES = { complete: 'allow', overdue: 'deny', incomplete: 'deny', abandoned: 'deny' };

/** @param {{ state: string }} row */
const State = ({ state }) => span({ class: `tag ${STATE_CLASSES[state] ?? ''}` }, state);

/**
 * Keeps the date and the time zone, because a receipt is evidence.
 * @param {string} instant
 */
const utc = (instant) => instant.replace('T', ' ').replace('Z', ' UTC');

/** @param {Api.Erasure} erasure */
const scopeOf = ({ topic, prefix, keys }) => `${keys ? `${plural(keys, 'key')} of ` : ''}${topic ?? `${prefix}*`}`;

export const Erasures = component((/** @type {{ query: Ui.Query }} */ { query: { create, topic } }) => {
  /** @type {Loaded<Api.Page & { erasures: Api.Erasure[] }>} */
  const list = useList(['erasures'], {}, REFRESH_MS);
  return [
    div({ class: 'title' }, h1({ tabIndex: -1 }, 'Erasures'), button({ type: 'button', class: 'primary', onClick: () => go(link(['erasures'], { create: 1 })) }, 'Erase data')),
    loaded(list, (page) =>
      List({
        page,
        noun: 'erasure',
        empty: Empty({ title: 'There are no erasures yet', children: p('An erasure removes a topic, a prefix or keys from every copy by a deadline, and keeps a receipt.') }),
        label: 'Erasures',
        rows: page.erasures,
        keyOf: ({ erasure }) => erasure,
        columns: [
          { title: 'Receipt', kind: 'name', cell: ({ erasure }) => a({ href: link(['erasures', erasure]) }, erasure) },
          { title: 'Scope', kind: 'name', cell: scopeOf },
          { title: 'State', sort: ({ state }) => state, cell: State },
          { title: 'User', kind: 'name wide', cell: ({ user }) => user },
          { title: 'Requested', kind: 'wide', sort: ({ requested }) => requested, cell: ({ requested }) => utc(requested) },
          { title: 'Deadline', kind: 'wide', sort: ({ deadline }) => deadline, cell: ({ deadline }) => utc(deadline) },
        ],
      }),
    ),
    create && Erase({ topic, onClose: () => close(link(['erasures'])) }),
  ];
});

export const Receipt = component((/** @type {{ id: string }} */ { id }) => {
  /** @type {Loaded<Api.Erasure>} */
  const receipt = useLoad(url(['erasures', id]), REFRESH_MS);
  return [
    div({ class: 'title' }, h1({ tabIndex: -1 }, `Erasure ${id}`), receipt.data && a({ href: url(['erasures', id]), download: `erasure-${id}.json` }, 'Download the receipt')),
    loaded(receipt, (one) => [
      p({ class: 'name' }, scopeOf(one)),
      p(
        { class: 'facts' },
        fact('State', State(one)),
        one.erasedRecords !== undefined && fact('Erased records', String(one.erasedRecords)),
        one.erasedRecordsAtLeast !== undefined && fact('Erased records', `at least ${one.erasedRecordsAtLeast}`),
        one.tombstones !== undefined && fact('Tombstones', String(one.tombstones)),
        one.unmatchedKeys !== undefined && fact('Keys without a record', String(one.unmatchedKeys)),
        fact('User', one.user),
        fact('Requested', utc(one.requested)),
        fact('Deadline', utc(one.deadline)),
        one.ended && fact('Ended', utc(one.ended)),
      ),
      one.starts && p({ class: 'notice' }, `This standby starts the erasure at ${utc(one.starts)}. To cancel it here, run braid erasures ${id} --cancel.`),
      one.restored && p({ class: 'notice' }, 'The cluster was restored from an earlier point, so it repeats this erasure.'),
      one.locations.length === 0
        ? Empty({ title: 'No location has reported yet' })
        : Table({
            label: 'Locations',
            rows: one.locations,
            keyOf: (step) => step.location,
            columns: [
              { title: 'Location', kind: 'name', cell: (step) => step.location },
              { title: 'State', cell: State },
              { title: 'End time or obstacle', cell: ({ ended, obstacle }) => [ended && utc(ended), obstacle && sentence(obstacle)].filter(Boolean).join(' ') },
            ],
          }),
      p({ class: 'hint' }, `Braid cannot reach ${one.outOfReach}.`),
    ]),
  ];
});
