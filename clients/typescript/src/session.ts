// Credentials, retries and the choice of a node.
import { createParser } from 'eventsource-parser';
import { BraidError, responseError, Unavailable } from './errors.js';
import { bytes } from './model.js';

const AVOID_MS = 30_000;
const HEARTBEAT_MS = 10_000;
const FINAL_END_CODES = ['UNKNOWN_TOPIC_ID', 'TOPIC_AUTHORIZATION_FAILED', 'CORRUPT_MESSAGE'];

export interface Options {
  /** A bearer token, or a function that the client calls for the first token and whenever a node rejects the current one. */
  token?: string | (() => string | Promise<string>);
  auth?: { user: string; password: string };
  /** The time after which a silent node counts as failed. The default is 10 s. */
  timeoutMs?: number;
  /** The time after which a call starts no further attempt. The default is 60 s. */
  retryForMs?: number;
}

interface RequestOptions {
  id?: string;
  /** The time for which the node may hold the request. */
  waitMs?: number;
  retryForMs?: number;
  signal?: AbortSignal | undefined;
}

interface StreamEvent {
  name: string | undefined;
  data: unknown;
  id: string | undefined;
}

/** The pauses between the attempts of one call. The first retry is immediate. */
export class Backoff {
  renewedToken = false;
  readonly #deadline: number;
  #ceilingMs = 0;

  constructor(ms: number) {
    this.#deadline = performance.now() + ms;
  }

  async pauseOrThrow(error: BraidError, signal?: AbortSignal): Promise<void> {
    const remainingMs = this.#deadline - performance.now();
    if (remainingMs <= error.retryAfterMs) throw error;
    const { promise, resolve } = Promise.withResolvers<unknown>();
    const timer = setTimeout(resolve, Math.min(remainingMs, error.retryAfterMs + Math.random() * this.#ceilingMs));
    signal?.addEventListener('abort', resolve);
    await promise;
    clearTimeout(timer);
    signal?.removeEventListener('abort', resolve);
    this.#ceilingMs = Math.min(1000, Math.max(5, 2 * this.#ceilingMs));
  }
}

/** Sends requests to one node until that node fails. */
export class Session {
  readonly #nodes: string[];
  readonly #options: Options;
  readonly #timeoutMs: number;
  readonly #avoidedUntil = new Map<string, number>();
  #node: string;
  #token: Promise<string> | undefined;

  constructor(nodes: string | readonly string[], options: Options) {
    const urls = (typeof nodes === 'string' ? nodes.split(',') : nodes).map(node => URL.parse(node));
    if (!urls[0] || !urls.every(url => url !== null && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`)) {
      throw new TypeError(`the nodes ${JSON.stringify(nodes)} are invalid; pass URLs without a path, such as http://127.0.0.1:9644`);
    }
    if (options.token !== undefined && options.auth) throw new TypeError('token and auth exclude each other; pass only one');
    this.#nodes = urls.map(url => url!.origin);
    this.#node = urls[0].origin;
    this.#options = options;
    this.#timeoutMs = options.timeoutMs ?? 10_000;
  }

  backoff(ms = this.#options.retryForMs ?? 60_000): Backoff {
    return new Backoff(ms);
  }

  /** Repeats the request until a node responds. */
  async request<T>(method: string, path: string, body?: unknown, { id, waitMs = 0, retryForMs, signal }: RequestOptions = {}): Promise<T> {
    const headers = new Headers({ 'Accept-Encoding': 'identity' });
    const content = body === undefined ? null : JSON.stringify(body, rejectLossy);
    if (content !== null) headers.set('Content-Type', 'application/json');
    if (id !== undefined) headers.set('Idempotency-Key', id);
    const backoff = this.backoff(retryForMs);
    for (let unanswered = false; ; ) {
      const node = this.#node;
      const token = await this.#authorize(headers);
      let text;
      try {
        const timeout = AbortSignal.timeout(this.#timeoutMs + waitMs);
        text = await (await send(node + path, { method, headers, body: content }, timeout, signal)).text();
      } catch (error) {
        if (error instanceof BraidError) error.followsUnanswered = unanswered;
        unanswered ||= !(error instanceof BraidError && (error.status === 401 || error.status === 429));
        await this.#recover(error, node, token, backoff, signal);
        continue;
      }
      return JSON.parse(text || '{}') as T;
    }
  }

  /** Yields the events of a stream as they arrive, and resumes after the last id on any node. */
  async *events(path: string, signal: AbortSignal | undefined): AsyncGenerator<StreamEvent[], never> {
    const headers = new Headers({ Accept: 'text/event-stream' });
    let backoff = this.backoff();
    for (;;) {
      const node = this.#node;
      const token = await this.#authorize(headers);
      const opened = performance.now();
      const connection = new AbortController();
      const inTime = <T>(step: Promise<T>) => {
        const timer = setTimeout(() => connection.abort(new Error('the stream is silent')), this.#timeoutMs + HEARTBEAT_MS);
        return step.finally(() => clearTimeout(timer));
      };
      const pending: StreamEvent[] = [];
      const parser = createParser({ onEvent: ({ event, data, id }) => pending.push({ name: event, data: JSON.parse(data), id }) });
      let received = false;
      let failure: unknown = new Unavailable('STREAM_ENDED', `${node} ended the stream`);
      try {
        const response = await inTime(send(node + path, { headers }, connection.signal, signal));
        const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
        for (let chunk; !(chunk = await inTime(reader.read())).done; ) {
          received = true;
          parser.feed(chunk.value);
          const events = pending.splice(0);
          const end = events.at(-1)?.name === 'end' ? (events.pop()!.data as { code: string; message: string }) : undefined;
          const lastId = events.findLast(event => event.id !== undefined)?.id;
          if (lastId !== undefined) headers.set('Last-Event-ID', lastId);
          if (events.length > 0) yield events;
          if (end) throw new (FINAL_END_CODES.includes(end.code) ? BraidError : Unavailable)(end.code, end.message);
        }
      } catch (error) {
        failure = error;
      } finally {
        connection.abort();
      }
      if (received && performance.now() - opened > 1000) backoff = this.backoff(); // An overloaded node ends each stream immediately.
      await this.#recover(failure, node, token, backoff, signal);
    }
  }

  /** Returns the source of the token that it has used. Concurrent calls share one request for a token. */
  async #authorize(headers: Headers): Promise<{ source?: Promise<string> }> {
    const { token, auth } = this.#options;
    if (auth) headers.set('Authorization', `Basic ${bytes(`${auth.user}:${auth.password}`).toBase64()}`);
    if (typeof token === 'string') headers.set('Authorization', `Bearer ${token}`);
    if (typeof token !== 'function') return {};
    const source = (this.#token ??= Promise.try(token));
    try {
      headers.set('Authorization', `Bearer ${await source}`);
    } catch (error) {
      if (this.#token === source) this.#token = undefined;
      throw error;
    }
    return { source };
  }

  /** Prepares the next attempt, or throws the error. */
  async #recover(cause: unknown, node: string, token: { source?: Promise<string> }, backoff: Backoff, signal: AbortSignal | undefined) {
    signal?.throwIfAborted();
    const error = cause instanceof BraidError ? cause : new Unavailable('NETWORK_ERROR', `the request to ${node} failed: ${String(cause)}`, { cause });
    if (error.status === 401 && token.source && !backoff.renewedToken) {
      backoff.renewedToken = true;
      if (this.#token === token.source) this.#token = undefined;
      return;
    }
    if (!(error instanceof Unavailable)) throw error;
    backoff.renewedToken = false;
    if (error.status !== 429) this.#leave(node, error.code === 'NETWORK_ERROR');
    await backoff.pauseOrThrow(error, signal);
  }

  /** Selects the next node. An unreachable node comes last for a while, because each attempt on it can cost a timeout. */
  #leave(node: string, unreachable: boolean) {
    const now = performance.now();
    if (unreachable) this.#avoidedUntil.set(node, now + AVOID_MS);
    if (this.#node !== node) return;
    const following = this.#nodes.indexOf(node) + 1;
    const usableAt = (candidate: string) => Math.max(now, this.#avoidedUntil.get(candidate) ?? 0);
    this.#node = [...this.#nodes.slice(following), ...this.#nodes.slice(0, following)].reduce((best, next) => (usableAt(next) < usableAt(best) ? next : best));
  }
}

/** Rejects the values that JSON would silently turn into null or an empty object. */
function rejectLossy(name: string, value: unknown): unknown {
  const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (typeof value === 'number' ? !Number.isFinite(value) : typeof value === 'object' && !['Object', 'Array', 'Null'].includes(type)) {
    throw new TypeError(`cannot store ${typeof value === 'number' ? value : `the ${type}`} in "${name}" as JSON; use plain objects, arrays and finite numbers`);
  }
  return value;
}

async function send(url: string, request: RequestInit, timeout: AbortSignal, signal: AbortSignal | undefined): Promise<Response> {
  const response = await fetch(url, { ...request, cache: 'no-store', redirect: 'manual', signal: signal ? AbortSignal.any([timeout, signal]) : timeout });
  if (!response.ok) throw await responseError(response);
  return response;
}
