import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { Client, Conflict, IncompleteHistory } from 'braid-client';
import { client, indexed, newTopic, nodes, startProxy, values } from './support.ts';

test('keys, values and headers return unchanged', async () => {
  const topic = await newTopic();
  const written = ['é 🙂', { a: [1, null], base64: 'x' }, [2], Uint8Array.of(255, 0), '', null];
  const headers = { type: 'x', raw: Uint8Array.of(254) };
  for (const key of ['a/b?c=%20+ü', '', '.', '..', 'k'.repeat(9000), Uint8Array.of(255, 46)]) {
    const { appends } = await client.append({ topic, key, values: written, headers });
    const history = await client.load(topic, key);
    assert.deepEqual(values(history), written);
    assert.deepEqual([history.records[0]?.key, history.records[0]?.headers, history.version], [key, headers, appends[0]?.version]);
  }
});

test('input that would change its meaning is rejected', async () => {
  const append = { topic: 'unused', key: 'a', values: ['x'] };
  // @ts-expect-error
  await assert.rejects(client.append({ ...append, values: [7] }), /cannot store 7/);
  await assert.rejects(client.append({ ...append, values: [{ base64: 'AA==' }] }), /binary/);
  await assert.rejects(client.append({ ...append, values: [{ amount: NaN }] }), /cannot store NaN in "amount"/);
  await assert.rejects(client.append({ ...append, values: [{ items: new Map() }] }), /cannot store the Map/);
  await assert.rejects(client.append({ ...append, ifVersion: undefined }), /ifVersion of a/);
  await assert.rejects(client.append(append, { id: '' }), /the id ""/);
  await assert.rejects(client.byHeader('unused', 'customer', '..'), /use another name/);
  await assert.rejects(client.erase('unused', []), /has no keys/);
});

test('a missing key is no conflict while an attempt is unanswered', async () => {
  using proxy = await startProxy();
  const append = { topic: await newTopic(), key: 'a', values: ['x'], ifExists: true };
  await assert.rejects(new Client(proxy.url).append(append), Conflict);
  proxy.lose = 1;
  await assert.rejects(new Client(proxy.url).append(append), { name: 'Unavailable', code: 'OUTCOME_UNKNOWN' });
});

test('a failed condition writes to no key, and an id stores an append once', async () => {
  const topic = await newTopic();
  const append = { topic, key: 'a', values: ['first'], ifExists: false };
  const first = await client.append(append, { id: `${append.topic}:17` });
  assert.deepEqual(await client.append(append, { id: `${append.topic}:17` }), { ...first, duplicate: true });
  await assert.rejects(client.append({ ...append, values: ['other'] }, { id: `${append.topic}:17` }), { code: 'IDEMPOTENCY_KEY_REUSED' });
  const guarded = [{ topic, key: 'a', ifVersion: first.appends[0]?.version }, { topic, key: 'b', values: ['guarded'] }];
  assert.deepEqual((await client.append(guarded)).appends.map(one => one.key), ['b']);
  await client.append({ topic, key: 'a', values: ['second'] });
  await assert.rejects(client.append(guarded), Conflict);
  assert.deepEqual(values(await client.load(topic, 'b')), ['guarded']);
});

test('deleted records are never overlooked', async () => {
  const topic = await newTopic();
  await client.append({ topic, key: 'a', values: ['first'] });
  const { cursor } = await client.load(topic, 'a');
  await client.append({ topic, key: 'a', values: ['second', 'third'] });
  assert.deepEqual(values(await client.load(topic, 'a', { after: cursor })), ['second', 'third']);
  await client.request('DELETE', `/v1/topics/${topic}/records?before=2`);
  await assert.rejects(client.load(topic, 'a'), IncompleteHistory);
  await assert.rejects(client.load(topic, 'a', { after: cursor, allowPartial: true }), { code: 'RECORDS_DELETED' });
  const history = await client.load(topic, 'a', { allowPartial: true });
  assert.deepEqual([values(history), history.partial], [['third'], true]);
});

test('a load reads all pages, and restarts after an erasure between them', async () => {
  using proxy = await startProxy();
  const topic = await newTopic();
  const written = Array.from({ length: 1001 }, (_, i) => `v${i}`);
  await client.append({ topic, key: 'a', values: written });
  const history = await client.load(topic, 'a');
  assert.deepEqual(values(history), written);
  proxy.beforeRequest = request => request.includes('?from=') && client.erase(topic, 'a', { tombstone: true });
  assert.deepEqual(values(await new Client(proxy.url).load(topic, 'a')), [null]);
  await assert.rejects(client.load(topic, 'a', { after: history.cursor }), { code: 'ERASED' });
});

test('a load waits for an open transaction', async context => {
  using proxy = await startProxy();
  const topic = await newTopic();
  await client.append({ topic, key: 'a', values: ['before'] });
  const producer = spawn('/usr/bin/python3', [process.env['TEST_TRANSACTION']!, topic, 'a', 'inside']);
  context.after(() => producer.stdin.end());
  await once(producer.stdout, 'data');
  await assert.rejects(new Client(nodes, { retryForMs: 200 }).load(topic, 'a'), { code: 'OPEN_TRANSACTION' });
  proxy.beforeRequest = request => request.includes('?from=') && producer.stdin.end();
  assert.deepEqual(values(await new Client(proxy.url).load(topic, 'a')), ['before', 'inside']);
});

test('listings and reads by header span pages', async () => {
  const topic = await newTopic(3, { ...indexed, 'key.index.headers': 'customer', 'max.message.bytes': '2000000' });
  const keys = Array.from({ length: 1100 }, (_, i) => `a b+${String(i).padStart(4, '0')}`);
  const records = [...keys.map(key => ({ key, value: 'old', headers: { customer: 'ann/x' } })), { key: 'a', value: '' }, { key: keys[0], value: 'new' }];
  await client.request('POST', `/v1/topics/${topic}/records`, { records });
  const listed = await Array.fromAsync(client.keys(topic, { prefix: 'a b+', latest: true }));
  assert.deepEqual(listed.map(one => [one.key, one.latest?.value]), keys.map((key, i) => [key, i === 0 ? 'new' : 'old']));
  assert.deepEqual((await client.byHeader(topic, 'customer', 'ann/x')).records.map(record => String(record.key)).toSorted(), keys);
  await client.append({ topic, key: 'b'.repeat(600), values: ['listed'] });
  assert.deepEqual((await Array.fromAsync(client.keys(topic, { prefix: 'b' }))).map(one => one.key), ['b'.repeat(600)]);
  await client.request('POST', `/v1/topics/${topic}/records`, { records: [{ key: 'b'.repeat(1_100_000), value: 'unlisted' }] });
  await assert.rejects(client.keys(topic, { prefix: 'b' }).next(), { code: 'LISTING_PARTIAL' });
});
