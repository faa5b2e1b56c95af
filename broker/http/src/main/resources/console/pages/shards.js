/** Where data lies: shards by brokers, who leads them, and what moves. */
import { component, div, h1, h2, p, section, span } from '../core/elements.js';
import { url } from '../core/api.js';
import { bytes, many } from '../core/format.js';
import { useLoad } from '../core/load.js';
import { loaded } from '../parts/states.js';
import { Pager, Table } from '../parts/table.js';
import { Brokers } from './overview.js';

const FRESH_MS = 5000;
const MOST_COLUMNS = 12; // brokers that fit beside each other

const movingTo = ({ moving }) => [moving?.to ?? []].flat();

/** What a broker is to a shard, as a word and a class for it. */
function part(shard, id) {
  const target = movingTo(shard);
  if (target.includes(id) && !shard.inSync.includes(id)) {
    return ['arrives', 'arrives'];
  }
  if (!shard.replicas.includes(id)) {
    return ['', ''];
  }
  if (shard.leader === id) {
    return ['leads', 'leads'];
  }
  if (target.length > 0 && !target.includes(id)) {
    return ['leaves', 'arrives'];
  }
  return shard.inSync.includes(id) ? ['in sync', 'in-sync'] : ['behind', 'behind'];
}

const Part = ({ shard, id }) => {
  const [word, kind] = part(shard, id);
  return word && span({ class: `part ${kind}` }, word);
};

const percent = (progress) => (progress > 1 ? progress : Math.round(progress * 100));

const Moves = ({ shards }) => {
  const moves = shards.filter(({ moving }) => moving);
  return section(
    h2('Moves'),
    moves.length === 0
      ? p({ class: 'hint' }, 'Nothing moves among the brokers.')
      : Table({
          label: 'Moves',
          rows: moves,
          keyOf: ({ id }) => id,
          columns: [
            { title: 'Shard', cell: ({ id }) => id },
            { title: 'To', cell: (shard) => `broker ${movingTo(shard).join(', ')}` },
            {
              title: 'Progress',
              cell: ({ moving: { progress } }) =>
                progress === undefined
                  ? 'under way'
                  : div({ class: 'disk' }, div({ class: 'bar', 'aria-hidden': 'true' }, div({ style: { width: `${percent(progress)}%` } })), `${percent(progress)} %`),
            },
          ],
        }),
  );
};

const Shard = ({ list, brokers, after }) => {
  const ids = brokers.map(({ id }) => id);
  const places =
    ids.length <= MOST_COLUMNS
      ? ids.map((id) => ({ title: `Broker ${id}`, cell: (shard) => Part({ shard, id }) }))
      : [{ title: 'Brokers', cell: (shard) => shard.replicas.map((id) => [id, ' ', Part({ shard, id }), ' ']) }];
  return section(
    h2('Shards'),
    Table({
      label: 'Shards',
      rows: list.shards,
      keyOf: ({ id }) => id,
      columns: [
        { title: 'Shard', cell: ({ id }) => id },
        { title: 'Pool', kind: 'wide', cell: ({ pool }) => pool },
        { title: 'Size', kind: 'number', cell: ({ bytes: size }) => bytes(size) },
        ...places,
      ],
    }),
    Pager({ parts: ['shards'], query: { after }, next: list.next }),
  );
};

export const Shards = component(({ query: { after } }) => {
  const overview = useLoad(url(['overview']), FRESH_MS);
  const list = useLoad(url(['shards'], { after }), FRESH_MS);
  return [
    h1({ tabIndex: -1 }, 'Shards'),
    p({ class: 'hint' }, 'Partitions lie in shards: what is stored, copied and led is a shard, however many partitions are in it.'),
    loaded(overview, ({ brokers }) => [
      section(h2(many(brokers.length, 'broker')), Brokers({ brokers })),
      loaded(list, (data) => [Moves(data), Shard({ list: data, brokers, after })]),
    ]),
  ];
});
