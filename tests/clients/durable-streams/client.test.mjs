// Uses the protocol's JavaScript client with default settings, after client.py. Writes to the first node and reads from the last.
import { DurableStream, IdempotentProducer, stream } from '@durable-streams/client';
import { expect, test } from 'vitest';

const urls = process.env.STREAM_URLS.split(',');
const create = (path, contentType) => DurableStream.create({ url: `${urls[0]}/v1/stream/${path}`, contentType });
const read = (path, live) => stream({ url: `${urls.at(-1)}/v1/stream/${path}`, live });

test('reads the messages of the Python client', async () => {
  expect(await (await read('python/orders', false)).json()).toEqual([{ item: 'thé' }, [1, 2], 'paid']);
});

test.each(['long-poll', 'sse'])('follows text with %s until the stream is closed', async (live) => {
  const parts = ['Hello', ' world', '\n\nevent: control\n', '  ✓ 🙂'];
  const writer = await create(`javascript/${live}`, 'text/plain');
  const reader = await read(`javascript/${live}`, live);
  let text = '';
  const reading = (async () => {
    for await (const part of reader.textStream()) text += part;
  })();
  for (const part of parts) {
    await writer.append(part);
    await expect.poll(() => text.endsWith(part), { timeout: 20_000 }).toBe(true);
  }
  await writer.close();
  await reading;
  expect(text).toBe(parts.join(''));
});

test('stores the full, pipelined batches of an idempotent producer in order', async () => {
  const errors = [];
  const writer = await create('javascript/batches', 'application/json');
  const producer = new IdempotentProducer(writer, 'service', { onError: (error) => errors.push(error) });
  const numbers = [...Array(15_000).keys()];
  numbers.forEach((number) => producer.append(JSON.stringify({ number, text: 'x'.repeat(200) })));
  await producer.flush();
  expect(errors).toEqual([]);
  const messages = await (await read('javascript/batches')).json();
  expect(messages.map((message) => message.number)).toEqual(numbers);
});
