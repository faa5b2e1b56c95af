// The definition of an entity's state, and its snapshots.
import type { Client } from './client.js';
import { BraidError, Conflict, IncompleteHistory } from './errors.js';
import { appendJson, type History, type Key, type StoredRecord, type Value } from './model.js';
import type { Session } from './session.js';

/** Stores a key's state whenever a load has replayed enough events. */
export interface Snapshots<State> {
  /** Needs `key.index=true`, and `key.partitioner` unless it has one partition. Should be compacted, and serves one aggregate. */
  topic: string;
  /** The number of events. The default is 100. */
  every?: number;
  /** Change it when `evolve` changes. The default is 1. */
  revision?: number;
  /** Converts a state that is not plain JSON. */
  save?(state: State): unknown;
  restore?(saved: never): State;
}

/** A kind of entity, whose events are the records of one key. A tombstone resets the state. */
export interface Aggregate<State, Event extends Value = Value> {
  topic: string;
  initial: () => State;
  /** Returns the state after an event, and may change its argument. */
  evolve: (state: State, event: Event) => State;
  snapshots?: Snapshots<State>;
  /** Accepts a history whose oldest events may have been deleted. */
  allowPartial?: boolean;
}

/** The current state of a key. `replayed` has the records after its snapshot, and `follow` continues from `cursor`. */
export interface Entity<State> {
  state: State;
  version: string | undefined;
  cursor: string;
  partial: boolean;
  replayed: StoredRecord[];
}

interface Snapshot {
  topic: string;
  revision: number;
  cursor: string;
  state: unknown;
}

export function replay<State, Event extends Value>(aggregate: Aggregate<State, Event>, start: State, events: unknown[]): State {
  return events.reduce<State>((state, event) => (event === null ? aggregate.initial() : aggregate.evolve(state, event as Event)), start);
}

export async function loadEntity<State, Event extends Value>(
  client: Client, session: Session, aggregate: Aggregate<State, Event>, key: Key,
): Promise<Entity<State>> {
  const { topic, snapshots, allowPartial } = aggregate;
  const revision = snapshots?.revision ?? 1;
  const stored = snapshots && (await client.load<Snapshot>(snapshots.topic, key, { after: 'last:1', allowPartial: true }));
  const latest = stored?.records.at(-1)?.value;
  const snapshot = latest?.topic === topic && latest.revision === revision ? latest : undefined;
  const recent = snapshot && (await loadSince(client, topic, key, snapshot.cursor));
  const { records, version, cursor, partial } = recent ?? (await client.load(topic, key, { allowPartial }));
  const start = !recent ? aggregate.initial() : snapshots?.restore ? snapshots.restore(snapshot.state as never) : (snapshot.state as State);
  const state = replay(aggregate, start, records.map(record => record.value));
  let next: Snapshot | null = null;
  if (snapshots && records.length >= (snapshots.every ?? 100) && !partial) {
    next = { topic, revision, cursor, state: snapshots.save ? snapshots.save(state) : state };
    if (!isJson(next.state)) throw new TypeError(`a snapshot in ${snapshots.topic} would change the state; define save and restore`);
  }
  if (snapshots && stored && (next || (snapshot && !recent))) {
    try {
      await replaceSnapshot(session, snapshots.topic, key, stored, next);
    } catch (error) { // The state is correct without it. A conflict means that another load or an erasure came first.
      if (!(error instanceof BraidError)) throw error;
      if (!(error instanceof Conflict)) console.warn(`braid: cannot store a snapshot in ${snapshots.topic}: ${error.message}`);
    }
  }
  return { state, version, cursor, partial, replayed: records };
}

/** Returns nothing if the cursor has lost records, or belongs to a deleted topic. */
async function loadSince(client: Client, topic: string, key: Key, after: string) {
  try {
    return await client.load(topic, key, { after });
  } catch (error) {
    if (error instanceof IncompleteHistory) return undefined;
    throw error;
  }
}

/** Writes only if the snapshot's key is as it was before the events were loaded, so that a concurrent `erase` rejects the write. */
async function replaceSnapshot(session: Session, topic: string, key: Key, { version, lastErasure }: History, snapshot: Snapshot | null) {
  if (version === undefined) throw new BraidError('NO_VERSION', 'its keys have no version; set key.partitioner on the topic');
  const append = { ...appendJson({ topic, key, values: [snapshot], ifVersion: version }), ifLastErasure: lastErasure };
  await session.request('POST', '/v1/append', { appends: [append] }, { retryForMs: 0 });
}

function isJson(value: unknown): boolean {
  if (Array.isArray(value)) return value.every(isJson);
  if (typeof value !== 'object' || value === null) return value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
  return Object.getPrototypeOf(value) === Object.prototype && Object.values(value).every(field => field === undefined || isJson(field));
}
