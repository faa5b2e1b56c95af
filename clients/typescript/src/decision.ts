import { type Aggregate, replay } from './aggregate.js';
import type { Client } from './client.js';
import { BraidError } from './errors.js';
import { bytes, decode, encode, newRecord } from './model.js';
import type { AppendJson, Key, RecordHeaders, Value } from './model.js';

/** One attempt of a command. Each key that it loads becomes a condition of its append. */
export interface Decision {
  /** Returns the state of a key, including the events that this attempt has appended. */
  load<State, Event extends Value>(aggregate: Aggregate<State, Event>, key: Key): Promise<State>;
  /** Adds an event, which the client stores when the command returns. */
  append<State, Event extends Value>(aggregate: Aggregate<State, Event>, key: Key, event: NoInfer<Event> | null, headers?: RecordHeaders): void;
}

export class Attempt implements Decision {
  readonly #client: Client;
  readonly #keys = new Map<string, AppendJson>();

  constructor(client: Client) {
    this.#client = client;
  }

  get appends(): AppendJson[] {
    return [...this.#keys.values()];
  }

  async load<State, Event extends Value>(aggregate: Aggregate<State, Event>, key: Key): Promise<State> {
    const { state, version } = await this.#client.get(aggregate, key);
    if (version === undefined) throw new BraidError('NO_VERSION', `the key ${String(key)} in ${aggregate.topic} has no version; set key.partitioner on the topic`);
    const entry = this.#entry(aggregate.topic, key);
    entry.ifVersion ??= version;
    return replay(aggregate, state, (entry.records ?? []).map(record => decode(structuredClone(record.value))));
  }

  append<State, Event extends Value>(aggregate: Aggregate<State, Event>, key: Key, event: Event | null, headers: RecordHeaders = {}) {
    const record = newRecord(event, headers);
    (this.#entry(aggregate.topic, key).records ??= []).push(JSON.parse(JSON.stringify(record)) as typeof record);
  }

  #entry(topic: string, key: Key): AppendJson {
    const name = `${topic}/${bytes(key).toHex()}`;
    const entry = this.#keys.get(name) ?? { topic, key: encode(key) };
    this.#keys.set(name, entry);
    return entry;
  }
}
