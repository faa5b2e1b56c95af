/**
 * Entries, the units that a shard's log appends and replicates in order. {@link io.braid.log.entry.EntryHeader}
 * describes the format. A <em>document</em> is Chronicle's unit of writing and holds one or more entries.
 *
 * <p>Other modules use {@link io.braid.log.entry.EntryBatch} (entries to append), {@link io.braid.log.entry.EntryRun}
 * (entries sent to a follower) and {@link io.braid.log.entry.AppliedEntries}. The other classes read and validate
 * entries within this module.
 */
package io.braid.log.entry;
