/**
 * Selects the records of a compacted topic that survive: the last of each key.
 * {@link io.braid.log.compact.LatestRecordSelector} implements the rule and the {@code merge} package applies it.
 * Instances are used by one thread at a time. Other modules use {@link io.braid.log.compact.CompactionScan} with its
 * parameter and result types.
 *
 * <p>The first pass removes aborted records and stops listing their transactions; abort markers follow
 * {@code delete.retention.ms} later. From {@code metadata.version} 11, a commit marker also outlives its records by
 * that time, because a cluster that mirrors the partition needs it. A read that holds the older list restarts, because
 * a consumer that is notified of an abort but never sees its marker would skip committed records.
 */
package io.braid.log.compact;
