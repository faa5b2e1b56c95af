/**
 * Selects the records of a compacted topic that survive: the last of each key.
 * {@link io.braid.log.compact.LatestRecordSelector} implements the rule and the {@code merge} package applies it.
 * Instances are used by one thread at a time. Other modules use {@link io.braid.log.compact.CompactionScan} with its
 * parameter and result types.
 */
package io.braid.log.compact;
