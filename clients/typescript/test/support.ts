// Topics, accounts, tokens and a faulty proxy for the tests, which tests/http-clients.sh runs.
import { createHmac, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { type Aggregate, type BraidError, Client, type Decision, type Page } from 'braid-client';

export const nodes = process.env['TEST_NODES']!.split(',');
export const streams = process.env['TEST_STREAMS']!.split(',');
export const client = new Client(nodes, { timeoutMs: 50_000, retryForMs: 120_000 });
export const indexed = { 'key.index': 'true', 'key.partitioner': 'murmur2' };

export async function newTopic(partitions = 1, settings: object = indexed, name = `typescript-${randomUUID()}`) {
  await client.request('POST', '/v1/topics', { name, partitions, settings }).catch((error: BraidError) => {
    if (error.code !== 'TOPIC_ALREADY_EXISTS') throw error; // An attempt that timed out has created it.
  });
  // A broker that has not yet received the new topic would reject it.
  for (const node of nodes) await until(async () => (await fetch(`${node}/v1/topics/${name}`, { method: 'HEAD' })).ok);
  return name;
}

export async function until(condition: () => Promise<boolean>) {
  while (!(await condition())) await setTimeout(20);
}

export type Accounts = Aggregate<number, { amount: number }>;

export function accountsIn(topic: string): Accounts {
  return { topic, initial: () => 0, evolve: (balance, event) => balance + event.amount };
}

export function transfer(accounts: Accounts, source: string, target: string, amount: number) {
  return async (decision: Decision) => {
    if ((await decision.load(accounts, source)) < amount) throw new Error('declined');
    decision.append(accounts, source, { amount: -amount });
    decision.append(accounts, target, { amount });
  };
}

export const values = (page: Page) => page.records.map(record => record.value);

/** Returns the values of the next page that has records. */
export async function nextValues(pages: AsyncGenerator<Page, void>): Promise<unknown[]> {
  const page = (await pages.next()).value!;
  return page.records.length > 0 ? values(page) : nextValues(pages);
}

export function sign(topic: string, seconds: number, claims = {}) {
  const payload = { topics: [topic], operations: ['read', 'write'], exp: Math.floor(Date.now() / 1000 + seconds), ...claims };
  const signed = [{ alg: 'HS256', kid: 'test' }, payload].map(part => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${signed}.${createHmac('sha256', process.env['TEST_SECRET']!).update(signed).digest('base64url')}`;
}

/** Relays connections to a node, and keeps the requests. It loses the responses to the next `lose` appends, or all data if `silent`. */
export async function startProxy(node = nodes[0]!) {
  const sockets: Socket[] = [];
  const server = createServer(async caller => {
    const target = connect(Number(new URL(node).port), '127.0.0.1');
    let doomed = false;
    sockets.push(caller, target);
    target.on('data', data => (doomed ? caller.destroy() : caller.write(data)));
    target.on('error', () => {}).on('close', () => caller.end());
    try {
      for await (const data of caller as AsyncIterable<Buffer>) {
        proxy.requests += data.toString();
        await proxy.beforeRequest(data.toString());
        if (proxy.lose > 0 && data.toString().startsWith('POST /v1/append')) [doomed, proxy.lose] = [true, proxy.lose - 1];
        if (!proxy.silent) target.write(data);
      }
    } catch { // The connection was cut.
    }
    target.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    lose: 0,
    silent: false,
    requests: '',
    beforeRequest: (_request: string): unknown => undefined,
    cut: () => sockets.splice(0).forEach(socket => socket.destroy()),
    [Symbol.dispose]() {
      server.close();
      this.cut();
    },
  };
  return proxy;
}
