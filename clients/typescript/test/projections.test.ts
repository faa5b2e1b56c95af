import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from 'braid-client';
import { client, newTopic, nextValues, nodes, startProxy, values } from './support.ts';

test('a read ends, and continues from its cursor', async () => {
  const topic = await newTopic(2);
  const written = [...Array.from({ length: 1100 }, (_, i) => `v${i}`), 'x'.repeat(100_000)];
  await client.append({ topic, key: 'a', values: written });
  const pages = await Array.fromAsync(client.read(topic));
  await client.append({ topic, key: 'b', values: ['later'] });
  assert.deepEqual(pages.flatMap(values), written);
  assert.deepEqual(await nextValues(client.read(topic, { after: pages.at(-1)?.cursor })), ['later']);
});

test('a stream continues a history on another node, until it is aborted', async () => {
  using proxy = await startProxy();
  const [topic, key] = [await newTopic(), 'a*'];
  await client.append({ topic, key, values: ['loaded'] });
  const { cursor } = await client.load(topic, key);
  const controller = new AbortController();
  await using pages = new Client([proxy.url, nodes[1]!]).follow(topic, { key, after: cursor, signal: controller.signal });
  for (const value of ['first', '🙂'.repeat(50_000)]) {
    await client.append([{ topic, key: 'ab', values: ['other key'] }, { topic, key, values: [value] }]);
    assert.deepEqual(await nextValues(pages), [value]);
    proxy.cut();
  }
  const waiting = nextValues(pages);
  controller.abort();
  await assert.rejects(waiting, { name: 'AbortError' });
});

test('a gap is never overlooked', async () => {
  const topic = await newTopic();
  await client.append({ topic, key: 'a', values: ['first'] });
  const after = (await client.read(topic).next()).value?.cursor;
  await client.append({ topic, key: 'a', values: ['second', 'third'] });
  await client.request('DELETE', `/v1/topics/${topic}/records?before=2`);
  for (const method of ['read', 'follow'] as const) {
    await assert.rejects(nextValues(client[method](topic, { after })), { name: 'IncompleteHistory', code: 'RECORDS_DELETED' });
    let reported = false;
    for await (const page of client[method](topic, { after, allowPartial: true })) {
      reported ||= page.partial;
      if (page.records.length > 0) break;
    }
    assert.ok(reported);
    await assert.rejects(nextValues(client[method](topic)), { name: 'IncompleteHistory', code: 'RECORDS_DELETED' });
  }
});

test('a stream reports an erasure without a tombstone', async () => {
  const [topic, key] = [await newTopic(), 'a'];
  await client.append({ topic, key, values: ['old'] });
  await using ofKey = client.follow(topic, { key });
  await using ofTopic = client.follow(topic);
  assert.deepEqual([await nextValues(ofKey), await nextValues(ofTopic)], [['old'], ['old']]);
  await client.erase(topic, key);
  await client.append({ topic, key, values: ['new'] });
  await assert.rejects(nextValues(ofKey), { name: 'IncompleteHistory', code: 'KEY_ERASED' });
  for await (const page of ofTopic) {
    if (page.erased) break;
    assert.deepEqual(page.records, []);
  }
});

test('a wait ends when the group has passed the write', async () => {
  const topic = await newTopic();
  await client.request('POST', `/v1/groups/${topic}/offsets`, { topic, to: 'earliest' });
  const commit = await client.append({ topic, key: 'a', values: ['x'] });
  await assert.rejects(client.waitFor(topic, commit, { timeoutMs: 100 }), { name: 'Unavailable', status: 504 });
  await client.request('POST', `/v1/groups/${topic}/offsets`, { topic, to: 'latest' });
  await client.waitFor(topic, commit);
});

test('a queue delivers until a job is settled', async () => {
  const topic = await newTopic(1, {});
  await client.request('PATCH', `/v1/queues/${topic}/settings`, { settings: { 'share.retry.backoff.ms': '0' } });
  for (const job of ['done', 'again', 'bad']) await client.send(topic, { job }, { key: job });
  const jobs = [];
  while (jobs.length < 3) jobs.push(...(await client.receive(topic, topic, { maxRecords: 3 })));
  await client.extend(...jobs);
  await client.acknowledge(jobs[0]!);
  await client.reject(jobs[2]!);
  await client.release(jobs[1]!);
  const repeated = await client.receive(topic, topic, { maxRecords: 3 });
  assert.deepEqual(repeated.map(job => [job.record.key, job.record.value, job.attempt]), [['again', { job: 'again' }, 2]]);
  await assert.rejects(client.extend(jobs[0]!), { status: 409 });
  await client.acknowledge(...repeated);
  assert.deepEqual(await client.receive(topic, topic, { waitMs: 0 }), []);
});
