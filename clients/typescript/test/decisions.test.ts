import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Aggregate, Client, type Commit, type Decision } from 'braid-client';
import { type Accounts, accountsIn, client, indexed, newTopic, startProxy, transfer, values } from './support.ts';

async function funded(amount: number, partitions = 1) {
  const accounts = accountsIn(await newTopic(partitions));
  await client.append({ topic: accounts.topic, key: 'ann', values: [{ amount }] });
  return accounts;
}

const positions = (commit: Commit) => new Set(commit.appends.map(one => `${one.topic} ${one.partition} ${one.offset}`));
const balance = async (accounts: Accounts, key: string) => (await client.get(accounts, key)).state;

test('concurrent transfers with lost responses apply once, and cannot overdraw', async () => {
  using proxy = await startProxy();
  const accounts = await funded(50, 4);
  const unlucky = new Client(proxy.url);
  proxy.lose = 10;
  const results = await Promise.allSettled(Array.from({ length: 8 }, () => unlucky.decide(transfer(accounts, 'ann', 'bob', 10))));
  assert.deepEqual(results.filter(result => result.status === 'rejected').map(result => String(result.reason)), Array(3).fill('Error: declined'));
  assert.deepEqual([proxy.lose, await balance(accounts, 'ann'), await balance(accounts, 'bob')], [0, 0, 50]);
});

test('a change of a key that is only read repeats the command', async () => {
  const accounts = await funded(1);
  const seen: number[] = [];
  await client.decide(async decision => {
    seen.push(await decision.load(accounts, 'ann'));
    if (seen.length === 1) await client.append({ topic: accounts.topic, key: 'ann', values: [{ amount: 5 }] });
    decision.append(accounts, 'bob', { amount: seen.at(-1)! });
  });
  assert.deepEqual([seen, await balance(accounts, 'bob')], [[1, 6], 6]);
});

test('a command sees its own events, and needs versions', async () => {
  const once = transfer(await funded(10), 'ann', 'bob', 10);
  await assert.rejects(client.decide(decision => once(decision).then(() => once(decision))), /declined/);
  const unordered = accountsIn(await newTopic(2, { ...indexed, 'key.partitioner': 'none' }));
  await assert.rejects(client.decide(transfer(unordered, 'ann', 'bob', 0)), { code: 'NO_VERSION' });
});

test('a repeated command is a duplicate, whatever it decides', async () => {
  const accounts = await funded(100);
  const first = await client.decide(transfer(accounts, 'ann', 'bob', 10), { id: accounts.topic });
  const elsewhere = accountsIn(await newTopic());
  const behindSnapshot = { ...accounts, snapshots: { topic: await newTopic(), every: 1 } };
  await client.get(behindSnapshot, 'ann');
  for (const command of [
    ...[10, 20, 95].map(amount => transfer(behindSnapshot, 'ann', 'bob', amount)),
    transfer(accounts, 'ann', 'bob', 95),
    async (decision: Decision) => decision.append(elsewhere, 'ann', { amount: -(await decision.load(accounts, 'ann')) }),
    (decision: Decision) => decision.load(accounts, 'ann'),
  ]) {
    const { duplicate, appends } = await client.decide(command, { id: accounts.topic });
    assert.deepEqual([duplicate, appends[0]?.offset], [true, first.appends.at(-1)?.offset]);
  }
  await assert.rejects(client.decide(transfer(accounts, 'ann', 'bob', 95), { id: 'holiday' }), /declined/);
  assert.deepEqual([first.duplicate, await balance(accounts, 'ann')], [false, 90]);
});

test('a repeat with other keys has all positions of the first call', async () => {
  const [orders, outbox] = [accountsIn(await newTopic(4)), accountsIn(await newTopic())];
  const order = async (decision: Decision) => {
    if (await decision.load(orders, 'a')) throw new Error('declined');
    for (const [aggregate, key] of [[orders, 'a'], [orders, 'd'], [outbox, 'a']] as const) decision.append(aggregate, key, { amount: 1 });
  };
  const first = await client.decide(order, { id: orders.topic });
  assert.equal(positions(first).size, 3); // With four partitions, the keys a, c and d have different ones.
  for (const command of [order, (decision: Decision) => decision.append(orders, 'c', { amount: 1 })]) {
    const repeat = await client.decide(command, { id: orders.topic, topics: [outbox.topic] });
    assert.deepEqual([repeat.duplicate, positions(repeat)], [true, positions(first)]);
  }
  assert.deepEqual(values(await client.load(orders.topic, 'c')), []);
});

test('an invalid id or header value is named', async () => {
  await assert.rejects(client.decide(() => {}, { id: 17 as never }), /the id 17 is not a string/);
  await assert.rejects(client.byHeader('orders', 'customer', ''), /header customer is empty/);
});

test('a load that overlaps an erasure stores no snapshot', async () => {
  using proxy = await startProxy();
  const snapshots = { topic: await newTopic(), every: 1 };
  const accounts = { ...(await funded(5)), snapshots };
  proxy.beforeRequest = request => request.includes('"appends"') && client.erase(accounts, 'ann');
  assert.equal((await new Client(proxy.url).get(accounts, 'ann')).state, 5);
  assert.deepEqual(values(await client.load(snapshots.topic, 'ann')), []);
});

test('a snapshot replaces the replay until it is outdated or erased', async () => {
  const snapshots = { topic: await newTopic(), every: 2 };
  const accounts: Accounts = { ...(await funded(5)), snapshots };
  const { topic } = accounts;
  const get = (aggregate = accounts) => client.get(aggregate, 'ann').then(({ state, replayed }) => [state, replayed.length]);
  await client.decide(transfer(accounts, 'ann', 'bob', 1));
  assert.deepEqual([await get(), await get()], [[4, 2], [4, 0]]);
  assert.deepEqual(await get({ ...accounts, snapshots: { ...snapshots, revision: 2, every: 100 } }), [4, 2]);

  await client.request('DELETE', `/v1/topics/${topic}`);
  await client.append({ topic: await newTopic(1, indexed, topic), key: 'ann', values: [{ amount: 1 }, { amount: 2 }] });
  assert.deepEqual([await get(), await get()], [[3, 2], [3, 0]]);

  await client.erase(topic, 'ann');
  assert.deepEqual(await get(), [0, 0]);
  assert.equal(values(await client.load(snapshots.topic, 'ann')).at(-1), null);
  assert.equal((await client.erase(accounts, ['ann'])).length, 2);
  assert.deepEqual(values(await client.load(snapshots.topic, 'ann')), []);
});

test('a state that JSON would change needs a conversion', async () => {
  const snapshots = { topic: await newTopic(), every: 1 };
  const tags: Aggregate<Set<string>, string> = { topic: await newTopic(), initial: () => new Set(), evolve: (state, tag) => state.add(tag), snapshots };
  await client.decide(decision => decision.append(tags, 'a', 'red'));
  await assert.rejects(client.get(tags, 'a'), /define save and restore/);
  tags.snapshots = { ...snapshots, save: state => [...state], restore: (saved: string[]) => new Set(saved) };
  await client.get(tags, 'a');
  const { state, replayed } = await client.get(tags, 'a');
  assert.deepEqual([state, replayed], [new Set(['red']), []]);
});
