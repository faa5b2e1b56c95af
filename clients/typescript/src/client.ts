import { type Aggregate, type Entity, loadEntity } from './aggregate.js';
import { Attempt, type Decision } from './decision.js';
import { BraidError, Conflict, IncompleteHistory, Unavailable } from './errors.js';
import { appendJson, decode, encode, newRecord, parseRecord } from './model.js';
import type { Append, Appended, AppendJson, Commit, Delivery, History, Key, KeyJson, ListedKey, Page } from './model.js';
import type { ReadOptions, RecordHeaders, RecordJson, StoredRecord, Value } from './model.js';
import { type Options, Session } from './session.js';

/** Each of these flags invalidates the cursor of a history. */
const BROKEN_CURSOR = [['erased', 'ERASED'], ['overtaken', 'RECORDS_DELETED'], ['logTruncated', 'LOG_TRUNCATED']] as const;
/** These warnings only delay records. Any other one means that records are missing or repeated. */
const DELAYS = ['OPEN_TRANSACTION', 'UNAVAILABLE', 'TOPIC_MISSING'];
/** This warning concerns any keys of a topic, and leaves no gap in the later records. */
const ERASED = 'RECORDS_ERASED';
/** This is the most that every listener allows. The default of the admin port would truncate ordinary records. */
const MAX_VALUE_BYTES = 1 << 20;
const MAX_PATH_KEY_LENGTH = 512;

interface Warning {
  code: string;
  message: string;
}

interface PageJson extends Partial<Record<'partial' | 'openTransaction' | (typeof BROKEN_CURSOR)[number][0], boolean>> {
  records: RecordJson[];
  cursor: string;
  end: boolean;
  version?: string;
  lastErasure?: number;
  until?: string;
  warnings?: Warning[];
}

/** Every call retries temporary failures on the next node, and throws `Unavailable` after `retryForMs`. */
export class Client {
  readonly #session: Session;

  /** @param nodes the URLs of HTTP listeners, as an array or separated by commas */
  constructor(nodes: string | readonly string[], options: Options = {}) {
    this.#session = new Session(nodes, options);
  }

  /** Calls any operation of the HTTP API, such as `GET /v1/topics`. A retry can repeat its effect. */
  request<T = unknown>(method: string, target: string, body?: unknown): Promise<T> {
    return this.#session.request(method, target, body);
  }

  // Histories

  /**
   * Returns all records of a key, or those after a cursor. Waits for open transactions of the key.
   *
   * Throws `IncompleteHistory` if an erasure or a deletion has invalidated `after`. It also does so if the oldest records
   * may have been deleted, unless `allowPartial` is set.
   */
  async load<V = unknown>(topic: string, key: Key, options: ReadOptions = {}): Promise<History<V>> {
    const subject = `${String(key)} in ${topic}`;
    return key.length > MAX_PATH_KEY_LENGTH || !fitsPath(escape(key))
      ? this.#history(path('topics', topic, 'history'), { key: encode(key) }, subject, options)
      : this.#history(path('topics', topic, 'keys', key), undefined, subject, options);
  }

  /** Returns the records that have a header value, like `load`. The topic's `key.index.headers` must name the header. */
  async byHeader<V = unknown>(topic: string, name: string, value: Key, options: ReadOptions = {}): Promise<History<V>> {
    if (value.length === 0) throw new TypeError(`the value of header ${name} is empty; a read by header needs at least one byte`);
    return this.#history(path('topics', topic, 'headers', name, value), undefined, `${String(value)} in ${topic}`, options);
  }

  async #history<V>(target: string, body: unknown, subject: string, { after, allowPartial }: ReadOptions): Promise<History<V>> {
    let records: StoredRecord<V>[] = [];
    let cursor = after;
    let partial = false;
    const backoff = this.#session.backoff();
    for (;;) {
      const page = await this.#session.request<PageJson>(body ? 'POST' : 'GET', target + query({ from: cursor }), body);
      if (page.partial) {
        const broken = BROKEN_CURSOR.find(([flag]) => page[flag]);
        if (broken) {
          const error = new IncompleteHistory(broken[1], `the history of ${subject} has lost records; load it without a cursor`);
          if (after !== undefined) throw error;
          await backoff.pauseOrThrow(error);
          [records, cursor, partial] = [[], undefined, false];
          continue;
        }
        if (!allowPartial) throw new IncompleteHistory('HISTORY_PARTIAL', `deleted records may have had ${subject}; set allowPartial to accept that`);
        partial = true;
      }
      records.push(...page.records.map(parseRecord<V>));
      cursor = page.cursor;
      if (page.openTransaction) await backoff.pauseOrThrow(new Unavailable('OPEN_TRANSACTION', `a transaction with ${subject} is still open`));
      else if (page.end) return { records, cursor, partial, version: page.version, lastErasure: page.lastErasure ?? 0 };
    }
  }

  /**
   * Yields the keys that start with the prefix, in order, except those that end with a tombstone. With `latest`, each has its newest record.
   * Throws `IncompleteHistory` if keys may be missing, unless `allowPartial` is set.
   */
  async *keys<V = unknown>(
    topic: string,
    { prefix, latest = false, allowPartial }: { prefix?: Key; latest?: boolean; allowPartial?: boolean } = {},
  ): AsyncGenerator<ListedKey<V>, void> {
    let after: string | undefined;
    do {
      const target = path('topics', topic, 'keys') + query({ prefix, latest, after, limit: 1000 });
      const page = await this.#session.request<{ keys: { key: KeyJson; latest?: RecordJson }[]; next?: string; partial?: boolean }>('GET', target);
      if (page.partial && !allowPartial) {
        throw new IncompleteHistory('LISTING_PARTIAL', `${topic} has lost records or has keys that are too long to list; set allowPartial to accept that`);
      }
      for (const entry of page.keys) yield { key: decode(entry.key), latest: entry.latest ? parseRecord<V>(entry.latest) : undefined };
      after = page.next;
    } while (after !== undefined);
  }

  // Appends

  /** Stores all records exactly once, or throws `Conflict` and stores none. With the same `id`, you can repeat the call for a day. */
  async append(appends: Append | Append[], { id }: { id?: string } = {}): Promise<Commit> {
    // An unknown version must not turn into an unconditional append.
    const unknown = [appends].flat().find(append => 'ifVersion' in append && append.ifVersion === undefined);
    if (unknown) throw new TypeError(`ifVersion of ${String(unknown.key)} in ${unknown.topic} is undefined; set key.partitioner on the topic, or omit ifVersion`);
    return this.#commit([appends].flat().map(appendJson), id);
  }

  async #commit(appends: AppendJson[], id = crypto.getRandomValues(new Uint8Array(16)).toHex()): Promise<Commit> {
    checkId(id);
    type Result = { appends: (Omit<Appended, 'key'> & { key: KeyJson })[]; duplicate?: boolean };
    const response = await this.#session.request<Result>('POST', '/v1/append', { appends }, { id }).catch((error: unknown) => {
      if (!(error instanceof Conflict && error.followsUnanswered)) throw error;
      // A version never returns, but a key can still be created.
      const failed = (error.body['error'] as { keys?: { index: number }[] } | undefined)?.keys;
      if (!failed?.every(key => appends[key.index]?.ifExists)) throw error;
      throw new Unavailable('OUTCOME_UNKNOWN', 'a key does not exist, but a delayed attempt is stored if it is created first', { cause: error });
    });
    const written = response.appends.filter((_, index) => appends[index]?.records).map(result => ({ ...result, key: decode(result.key) }));
    return { appends: written, duplicate: response.duplicate ?? false };
  }

  // Aggregates

  /** Returns the current state of a key. Starts from its snapshot if that is valid, and stores a new one when it is due. */
  get<State, Event extends Value>(aggregate: Aggregate<State, Event>, key: Key): Promise<Entity<State>> {
    return loadEntity(this, this.#session, aggregate, key);
  }

  /**
   * Runs a command, and stores its events atomically if no key that it has loaded has changed. Otherwise runs it again.
   *
   * The command must have no side effects, and declines by throwing or by appending nothing.
   * With the same `id`, you can repeat the call for a day. The result is a duplicate if the first call has stored events
   * in a topic that the repeat uses. Name in `topics` any topic that only some runs of the command use.
   */
  async decide(command: (decision: Decision) => unknown, { id, topics = [] }: { id?: string; topics?: readonly string[] } = {}): Promise<Commit> {
    if (id !== undefined) checkId(id);
    const backoff = this.#session.backoff();
    for (;;) {
      const attempt = new Attempt(this);
      try {
        await command(attempt);
        const earlier = await this.#earlierCommit(id, attempt, topics);
        if (earlier) return earlier;
        return attempt.appends.some(append => append.records) ? await this.#commit(attempt.appends, id) : { appends: [], duplicate: false };
      } catch (error) {
        if (error instanceof Conflict) {
          await backoff.pauseOrThrow(error);
          continue;
        }
        const unrelated = error instanceof BraidError && error.code !== 'IDEMPOTENCY_KEY_REUSED';
        const earlier = unrelated ? undefined : await this.#earlierCommit(id, attempt, topics);
        if (earlier) return earlier;
        throw error;
      }
    }
  }

  /** Searches all partitions, because a repeated command sees its own effect, and may decline or choose other keys. */
  async #earlierCommit(id: string | undefined, attempt: Attempt, topics: readonly string[]): Promise<Commit | undefined> {
    const names = [...new Set(attempt.appends.map(append => append.topic).concat(topics))];
    if (id === undefined || names.length === 0) return undefined;
    const { positions } = await this.#session.request<{ positions: Omit<Appended, 'key'>[] }>('POST', '/v1/append/search', { topics: names }, { id });
    return positions.length > 0 ? { appends: positions.map(position => ({ ...position, key: null })), duplicate: true } : undefined;
  }

  /**
   * Permanently erases keys of a topic, or of an aggregate and its snapshots, and returns a receipt per topic. Needs the admin port.
   * A tombstone lets projections delete their copies, but keeps the key readable. `deadline` is a duration such as `25d`.
   */
  async erase(
    source: string | { topic: string; snapshots?: { topic: string } },
    keys: Key | Key[],
    { tombstone = false, deadline }: { tombstone?: boolean; deadline?: string } = {},
  ): Promise<{ erasure: string; state: string; deadline: string }[]> {
    const { topic, snapshots } = typeof source === 'string' ? { topic: source, snapshots: undefined } : source;
    const request = { keys: [keys].flat().map(encode), deadline };
    if (request.keys.length === 0) throw new TypeError(`the erasure in ${topic} has no keys; pass at least one`);
    const start = (body: object) => this.#session.request<{ erasure: string; state: string; deadline: string }>('POST', '/v1/erasures', body, { waitMs: 30_000 });
    const receipts = [await start({ ...request, topic, tombstone })];
    if (snapshots) {
      try {
        await this.#fenceSnapshots(snapshots.topic, [keys].flat());
      } finally {
        receipts.push(await start({ ...request, topic: snapshots.topic }));
      }
    }
    return receipts;
  }

  /** Changes the keys' versions. A snapshot from before the erasure then either precedes that write and is erased with it, or is rejected. */
  async #fenceSnapshots(topic: string, keys: Key[]) {
    try {
      for (const key of keys) await this.#session.request('POST', '/v1/append', { appends: [appendJson({ topic, key, values: [null] })] });
    } catch (error) {
      if (!(error instanceof BraidError && error.status === 404)) throw error;
    }
  }

  // Projections

  /** Yields the records of all keys after a cursor, until the current end. Throws `IncompleteHistory` at a gap, unless `allowPartial` is set. */
  async *read<V = unknown>(topic: string, { after = 'earliest', allowPartial }: ReadOptions = {}): AsyncGenerator<Page<V>, void> {
    let backoff = this.#session.backoff();
    let until: string | undefined; // Later transactions must not prolong the read.
    for (;;) {
      const target = recordsPath(topic, after, { until, limit: 1000 });
      const page = await this.#session.request<PageJson>('GET', target, undefined, { waitMs: 10_000 });
      const { records, cursor, end, warnings = [] } = page;
      [after, until] = [cursor, page.until ?? until];
      const gaps = warnings.filter(warning => warning.code !== ERASED);
      yield { records: records.map(parseRecord<V>), cursor, partial: hasGap(topic, gaps, allowPartial), erased: gaps.length < warnings.length };
      const delay = warnings.find(warning => DELAYS.includes(warning.code));
      if (delay && records.length === 0) await backoff.pauseOrThrow(new Unavailable(delay.code, delay.message));
      else if (end && !delay) return;
      else backoff = this.#session.backoff();
    }
  }

  /**
   * Like `read`, but also yields new records as they arrive, and resumes after failures without gaps or duplicates.
   * With `key`, it follows one key, and `after` can be the cursor of its history. `signal` ends it by throwing its reason.
   */
  async *follow<V = unknown>(
    topic: string,
    { key, after = 'earliest', allowPartial, signal }: ReadOptions & { key?: string; signal?: AbortSignal } = {},
  ): AsyncGenerator<Page<V>, void> {
    for await (const events of this.#session.events(recordsPath(topic, after, { key, exactKey: key === undefined ? undefined : true }), signal)) {
      const named = (name: string) => events.filter(event => event.name === name).map(event => event.data);
      const warnings = named('warnings').flat() as Warning[];
      // A reader of one key cannot rule out that an erasure of unknown keys concerns it.
      const partial = hasGap(topic, warnings.filter(warning => key !== undefined || warning.code !== ERASED), allowPartial);
      const erased = warnings.some(warning => warning.code === ERASED || warning.code === 'KEY_ERASED');
      after = events.findLast(event => event.id !== undefined)?.id ?? after;
      yield { records: (named('record') as RecordJson[]).map(parseRecord<V>), cursor: after, partial, erased };
    }
  }

  /** Waits until a consumer group has committed offsets beyond a write. Throws `Unavailable` after `timeoutMs`. */
  async waitFor(group: string, commit: Commit, { timeoutMs = 30_000 }: { timeoutMs?: number } = {}): Promise<void> {
    const positions = commit.appends.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
    const waitMs = Math.min(timeoutMs, 2000);
    if (positions.length > 0) await this.#session.request('POST', path('groups', group, 'wait'), { positions, waitMs }, { waitMs, retryForMs: timeoutMs });
  }

  // Queues

  /** Writes a record to any topic, such as a job to a queue. A retry can store it twice; `append` cannot. */
  async send(topic: string, value: Value, { key = null, headers }: { key?: Key | null; headers?: RecordHeaders } = {}): Promise<Commit> {
    const body = { ...newRecord(value, headers), key: encode(key) };
    const { records } = await this.#session.request<{ records: RecordJson[] }>('POST', path('topics', topic, 'records'), body);
    return { appends: records.map(({ partition, offset }) => ({ topic, key, partition, offset })), duplicate: false };
  }

  /** Locks records for a worker of a share group. Returns none after `waitMs`, which can be at most 30 s. */
  async receive<V = unknown>(
    group: string,
    topic: string,
    { maxRecords = 1, waitMs = 20_000, signal }: { maxRecords?: number; waitMs?: number; signal?: AbortSignal } = {},
  ): Promise<Delivery<V>[]> {
    type Result = { records: (RecordJson & { receipt: string; deliveryCount: number })[]; lockMs: number };
    const { records, lockMs } = await this.#session.request<Result>('POST', path('queues', group, 'receive'), { topic, maxRecords, waitMs }, { waitMs, signal });
    return records.map(one => ({ record: parseRecord<V>(one), group, receipt: one.receipt, attempt: one.deliveryCount, lockMs }));
  }

  /** Finishes records. If locks were lost, the error has status 409, and its `body` lists the receipts as `failed`. */
  acknowledge(...deliveries: Delivery[]): Promise<void> {
    return this.#settle('acknowledge', deliveries);
  }

  /** Returns records to the queue for another attempt. */
  release(...deliveries: Delivery[]): Promise<void> {
    return this.#settle('release', deliveries);
  }

  /** Sends records to the dead-letter topic, or discards them if there is none. */
  reject(...deliveries: Delivery[]): Promise<void> {
    return this.#settle('reject', deliveries);
  }

  /** Restarts the locks of records. */
  extend(...deliveries: Delivery[]): Promise<void> {
    return this.#settle('extend', deliveries);
  }

  async #settle(action: string, deliveries: Delivery[]) {
    for (const [group, members] of Map.groupBy(deliveries, delivery => delivery.group)) {
      await this.#session.request('POST', path('queues', group, action), { receipts: members.map(delivery => delivery.receipt) });
    }
  }
}

function checkId(id: unknown) {
  if (typeof id !== 'string') throw new TypeError(`the id ${String(id)} is not a string; convert it with String()`);
  if (!/^[!-~]+$/.test(id)) throw new TypeError(`the id "${id}" cannot be sent in a header; use visible ASCII characters without spaces`);
}

function escape(key: Key): string {
  if (typeof key === 'string') return encodeURIComponent(key);
  return key.toHex().replaceAll(/../g, hex => (hex === '2e' ? '.' : `%${hex}`));
}

/** `fetch` resolves the segments `.` and `..`, even if they are escaped. */
function fitsPath(segment: string): boolean {
  return !['', '.', '..'].includes(segment);
}

function path(...segments: Key[]): string {
  const escaped = segments.map(escape);
  if (!escaped.every(fitsPath)) throw new TypeError(`the path /v1/${escaped.join('/')} has a name that is empty, "." or ".."; use another name`);
  return `/v1/${escaped.join('/')}`;
}

function query(parameters: Record<string, Key | number | boolean | undefined>): string {
  const pairs = Object.entries(parameters).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${escape(typeof value === 'object' ? value : String(value))}`));
  return pairs.length > 0 ? `?${pairs.join('&')}` : '';
}

function recordsPath(topic: string, after: string, parameters: Parameters<typeof query>[0]): string {
  return path('topics', topic, 'records') + query({ ...parameters, from: after === 'earliest' ? 'beginning' : after, maxValue: MAX_VALUE_BYTES });
}

function hasGap(topic: string, warnings: Warning[], allowPartial: boolean | undefined): boolean {
  const gap = warnings.find(warning => !DELAYS.includes(warning.code));
  if (gap && !allowPartial) throw new IncompleteHistory(gap.code, `${gap.message} Read ${topic} from the start, or set allowPartial if that is incomplete too.`);
  return gap !== undefined;
}
