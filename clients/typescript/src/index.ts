export type { Aggregate, Entity, Snapshots } from './aggregate.js';
export { Client } from './client.js';
export type { Decision } from './decision.js';
export { BraidError, Conflict, IncompleteHistory, Unavailable } from './errors.js';
export type { Append, Appended, Commit, Delivery, History, Key, ListedKey, Page, ReadOptions, RecordHeaders, StoredRecord, Value } from './model.js';
export type { Options } from './session.js';
