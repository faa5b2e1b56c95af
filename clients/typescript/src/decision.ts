import { type Aggregate, replay } from './aggregate.js';
import type { Client } from './client.js';
import { BraidError } from './errors.js';
import { bytes, decode, encode, newRecord } from './model.js';
import type { Appended, AppendJson, Commit, Key, RecordHeaders, StoredRecord, Value } from './model.js';

const COMMAND_HEADER = 'braid.command';

/** One attempt of a command. Each key that it loads becomes a condition of its append. */
export interface Decision {
  /** Returns the state of a key, including the events that this attempt has appended. */
  load<State, Event extends Value>(aggregate: Aggregate<State, Event>, key: Key): Promise<State>;
  /** Adds an event, which the client stores when the command returns. */
  append<State, Event extends Value>(aggregate: Aggregate<State, Event>, key: Key, event: NoInfer<Event> | null, headers?: RecordHeaders): void;
}

interface Entry {
  key: Key;
  append: AppendJson;
  /** The last event that an earlier call has stored under this command's id. */
  earlier?: Appended;
}

export class Attempt implements Decision {
  readonly #client: Client;
  readonly #id: string | undefined;
  readonly #keys = new Map<string, Entry>();

  constructor(client: Client, id: string | undefined) {
    this.#client = client;
    this.#id = id;
  }

  get appends(): AppendJson[] {
    return [...this.#keys.values()].map(entry => entry.append);
  }

  /** A node recognizes an id only in the partitions that it writes, but a repeated command may choose other keys. */
  get hasNewEvents(): boolean {
    return this.appends.some(append => append.records) && !this.#keys.values().some(entry => entry.earlier);
  }

  async load<State, Event extends Value>(aggregate: Aggregate<State, Event>, key: Key): Promise<State> {
    const { state, version, replayed } = await this.#client.get(aggregate, key);
    if (version === undefined) throw new BraidError('NO_VERSION', `the key ${String(key)} in ${aggregate.topic} has no version; set key.partitioner on the topic`);
    const entry = this.#entry(aggregate.topic, key);
    this.#noteOwnEvents(entry, replayed);
    entry.append.ifVersion ??= version;
    return replay(aggregate, state, (entry.append.records ?? []).map(record => decode(structuredClone(record.value))));
  }

  append<State, Event extends Value>(aggregate: Aggregate<State, Event>, key: Key, event: Event | null, headers: RecordHeaders = {}) {
    const record = newRecord(event, this.#id === undefined ? headers : { ...headers, [COMMAND_HEADER]: this.#id });
    (this.#entry(aggregate.topic, key).append.records ??= []).push(JSON.parse(JSON.stringify(record)) as typeof record);
  }

  /** Searches the keys for this command's events. A repeated command sees their effect, so it may decline or choose other events. */
  async earlierCommit(): Promise<Commit | undefined> {
    for (const entry of this.#id === undefined ? [] : this.#keys.values()) {
      this.#noteOwnEvents(entry, (await this.#client.load(entry.append.topic, entry.key, { after: 'time:1d', allowPartial: true })).records);
    }
    const appends = [...this.#keys.values()].flatMap(entry => entry.earlier ?? []);
    return appends.length > 0 ? { appends, duplicate: true } : undefined;
  }

  #noteOwnEvents(entry: Entry, records: StoredRecord[]) {
    const own = this.#id === undefined ? undefined : records.findLast(record => record.headers[COMMAND_HEADER] === this.#id);
    if (own) entry.earlier = { topic: entry.append.topic, key: entry.key, partition: own.partition, offset: own.offset };
  }

  #entry(topic: string, key: Key): Entry {
    const name = `${topic}/${bytes(key).toHex()}`;
    const entry = this.#keys.get(name) ?? { key, append: { topic, key: encode(key) } };
    this.#keys.set(name, entry);
    return entry;
  }
}
