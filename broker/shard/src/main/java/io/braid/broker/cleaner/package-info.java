/**
 * The log cleaner: one thread per node that visits each shard and compacts its eligible partitions. Start with
 * {@link io.braid.broker.cleaner.LogCleaner}. The compaction pass itself is in {@code io.braid.log.compact}.
 */
package io.braid.broker.cleaner;
