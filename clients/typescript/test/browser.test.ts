import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { newTopic, sign, streams } from './support.ts';

const page = (topic: string) => `<!doctype html>
<script type="importmap">{"imports": {"braid-client": "/braid-client/dist/index.js", "eventsource-parser": "/eventsource-parser/dist/index.js"}}</script>
<script>onerror = message => fetch('/result', { method: 'POST', body: message });</script>
<script type="module">
  import { Client } from 'braid-client';
  const topic = '${topic}';
  const tokens = ${JSON.stringify([sign(topic, 600), sign(topic, -600)])};
  const client = new Client(${JSON.stringify(streams)}, { token: () => tokens.pop() });
  const accounts = { topic, initial: () => 0, evolve: (balance, event) => balance + event.amount };
  const { cursor } = await client.get(accounts, 'ann');
  const deposit = async decision => decision.append(accounts, 'ann', { amount: await decision.load(accounts, 'ann') + 1 });
  await Promise.all([client.decide(deposit), client.decide(deposit)]);
  const events = [];
  for await (const { records } of client.follow(topic, { key: 'ann', after: cursor })) {
    if (events.push(...records.map(record => record.value.amount)) === 2) break;
  }
  await fetch('/result', { method: 'POST', body: events.join() });
</script>`;

test('a page of another origin decides and follows with a renewed token', async () => {
  const topic = await newTopic();
  const result = Promise.withResolvers<string>();
  await using server = createServer(async ({ url = '/' }, response) => {
    if (url === '/result') result.resolve(await text(response.req));
    response.setHeader('Content-Type', url.endsWith('.js') ? 'text/javascript' : 'text/html');
    response.end(url.endsWith('.js') ? await readFile(`${import.meta.dirname}/node_modules${url}`) : page(topic));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  await using profile = await mkdtempDisposable(`${tmpdir()}/braid-browser-`);
  const flags = ['headless', 'disable-gpu', 'disable-quic', 'no-first-run', 'disable-background-networking', 'disable-component-update', 'disable-sync'];
  if (process.getuid?.() === 0) flags.push('no-sandbox');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const browser = spawn('chromium', [...flags.map(flag => `--${flag}`), `--user-data-dir=${profile.path}`, url]);
  const log = text(browser.stderr); // It ends when all of the browser's processes have exited.
  try {
    assert.equal(await Promise.race([result.promise, log]), '1,2');
  } finally {
    browser.kill();
    await log;
  }
});
