import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from 'braid-client';
import { client, newTopic, nextValues, nodes, sign, startProxy, streams, until, values } from './support.ts';

async function closedNode() {
  using proxy = await startProxy();
  return proxy.url;
}

test('invalid nodes are rejected', () => {
  for (const invalid of ['', 'localhost:9644', 'http://127.0.0.1:9644/v1', []]) assert.throws(() => new Client(invalid), /pass URLs/);
});

test('closed and silent nodes are skipped', async () => {
  using proxy = await startProxy();
  proxy.silent = true;
  const topic = await newTopic();
  const patient = new Client([await closedNode(), proxy.url, ...nodes], { timeoutMs: 1000 });
  await patient.append({ topic, key: 'a', values: ['x'] });
  assert.deepEqual(values(await patient.load(topic, 'a')), ['x']);
  assert.match(proxy.requests, /POST \/v1\/append/);
});

test('only temporary failures are retried', async () => {
  using proxy = await startProxy();
  await assert.rejects(new Client(await closedNode(), { retryForMs: 100 }).load('missing', 'a'), { name: 'Unavailable', code: 'NETWORK_ERROR' });
  await assert.rejects(new Client(proxy.url, { auth: { user: 'ann', password: 'pä:ss' } }).load('missing', 'a'), { name: 'BraidError', status: 404 });
  assert.equal(proxy.requests.match(/Basic YW5uOnDDpDpzcw==/g)?.length, 1);
});

test('concurrent calls renew a rejected token once', async () => {
  const topic = await newTopic();
  let tokens = [sign(topic, 600, { keyPrefix: 'ann:' }), sign(topic, -600)];
  const holder = new Client(streams, { token: async () => tokens.pop()! });
  await Promise.all(['ann:1', 'ann:2'].map(key => holder.append({ topic, key, values: ['x'] })));
  await assert.rejects(holder.load(topic, 'bob:1'), { code: 'INSUFFICIENT_SCOPE' });
  tokens = Array(3).fill(sign(topic, -600));
  await assert.rejects(new Client(streams, { token: () => tokens.pop()! }).load(topic, 'a'), { code: 'INVALID_TOKEN' });
  assert.equal(tokens.length, 1);
});

test('a stream outlives its token', async () => {
  const topic = await newTopic();
  const lifetimes = [600, 2];
  await client.append({ topic, key: 'a', values: ['first'] });
  await using pages = new Client(streams, { token: () => sign(topic, lifetimes.pop()!) }).follow(topic);
  assert.deepEqual(await nextValues(pages), ['first']);
  const next = nextValues(pages);
  await until(async () => lifetimes.length === 0);
  await client.append({ topic, key: 'a', values: ['second'] });
  assert.deepEqual(await next, ['second']);
});
