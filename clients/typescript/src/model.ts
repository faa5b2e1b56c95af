// The arguments and results of calls, and their JSON.
import { BraidError } from './errors.js';

export type Key = string | Uint8Array;
/** A JSON object or array, a string, bytes, or null for a tombstone. */
export type Value = object | string | null;
export type RecordHeaders = Record<string, Key>;

/** A value with a schema is decoded. The client does not check the type `V`. */
export interface StoredRecord<V = unknown> {
  key: Key | null;
  /** Null for a tombstone. */
  value: V | null;
  headers: Record<string, Key | null>;
  partition: number;
  offset: number;
  /** Epoch milliseconds. */
  timestamp: number;
}

export interface ReadOptions {
  /** The cursor of an earlier read. */
  after?: string | undefined;
  /** Accepts that records may be missing, which `partial` then reports. */
  allowPartial?: boolean | undefined;
}

/** Consecutive records, possibly none. Pass `cursor` as `after` to continue. */
export interface Page<V = unknown> {
  records: StoredRecord<V>[];
  cursor: string;
  partial: boolean;
  /** Whether `follow` has learned of an erasure without tombstones, so that your copies of earlier records may be outdated. */
  erased?: boolean;
}

/** All records up to now. A read by header has no `version`, nor has a topic with several partitions and no `key.partitioner`. */
export interface History<V = unknown> extends Page<V> {
  version: string | undefined;
  /** Identifies the latest erasure of keys in the topic. */
  lastErasure: number;
}

export interface ListedKey<V = unknown> {
  key: Key;
  latest: StoredRecord<V> | undefined;
}

/** One key's part of an atomic append. Without values, it is only a condition. Each record gets the headers. */
export interface Append {
  topic: string;
  key: Key;
  values?: readonly Value[];
  headers?: RecordHeaders;
  ifVersion?: string | undefined;
  ifExists?: boolean;
}

/** The position of the last record that a write has added to a key, and the key's version if it is known. */
export interface Appended {
  topic: string;
  key: Key | null;
  partition: number;
  offset: number;
  version?: string;
  /** Whether the key had to be absent, but deleted records may have had it. */
  partial?: boolean;
}

/**
 * The keys that received records. `duplicate` means that an earlier request with the same id has stored them.
 * A duplicate of `decide` can instead have the last position in each written partition, without keys or versions.
 */
export interface Commit {
  appends: Appended[];
  duplicate: boolean;
}

/** A record that a queue has locked for `lockMs`. `attempt` starts at 1. */
export interface Delivery<V = unknown> {
  record: StoredRecord<V>;
  group: string;
  receipt: string;
  attempt: number;
  lockMs: number;
}

export type KeyJson = string | { base64: string };

export interface RecordJson {
  key: KeyJson | null;
  value: unknown;
  decodedValue?: { content?: unknown; truncated?: boolean };
  headers: { name: string; value: KeyJson | null }[];
  partition: number;
  offset: number;
  timestamp: number;
  truncated?: boolean;
}

export interface AppendJson {
  topic: string;
  key: unknown;
  records?: { value: unknown }[] | undefined;
  ifVersion?: string | undefined;
  ifExists?: boolean | undefined;
}

function isBinary(value: unknown): value is { base64: string } {
  return typeof value === 'object' && value !== null && 'base64' in value && typeof value.base64 === 'string' && Object.keys(value).length === 1;
}

/** Returns the JSON of a key or value. Rejects a value that a read would return as another type. */
export function encode(value: Value): unknown {
  if (value instanceof Uint8Array) return { base64: value.toBase64() };
  if (typeof value !== 'object' && typeof value !== 'string') {
    throw new TypeError(`cannot store ${String(value)} as a key or value; use an object, an array, a string or a Uint8Array`);
  }
  if (isBinary(value)) throw new TypeError(`${JSON.stringify(value)} is Braid's notation for binary data; pass a Uint8Array, or add another field`);
  return value;
}

export function decode<T>(value: T): Exclude<T, { base64: string }> | Uint8Array {
  return isBinary(value) ? Uint8Array.fromBase64(value.base64) : (value as Exclude<T, { base64: string }>);
}

export function bytes(key: Key): Uint8Array {
  return typeof key === 'string' ? new TextEncoder().encode(key) : key;
}

export function newRecord(value: Value, headers: RecordHeaders = {}) {
  return { value: encode(value), headers: Object.entries(headers).map(([name, content]) => ({ name, value: encode(content) })) };
}

export function appendJson({ topic, key, values = [], headers, ifVersion, ifExists }: Append): AppendJson {
  return { topic, key: encode(key), records: values.length > 0 ? values.map(value => newRecord(value, headers)) : undefined, ifVersion, ifExists };
}

export function parseRecord<V>({ key, value, decodedValue, headers, partition, offset, timestamp, truncated }: RecordJson): StoredRecord<V> {
  if (truncated || decodedValue?.truncated) {
    throw new BraidError('RECORD_TRUNCATED', `the record at offset ${offset} of partition ${partition} is too large for this read; use a Kafka consumer`);
  }
  return {
    key: decode(key),
    value: (decodedValue && 'content' in decodedValue ? decodedValue.content : decode(value)) as V | null,
    headers: Object.fromEntries(headers.map(header => [header.name, decode(header.value)])),
    partition,
    offset,
    timestamp,
  };
}
