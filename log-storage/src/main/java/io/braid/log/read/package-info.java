/**
 * Reads a log on any thread through immutable snapshots: a partition's batches for consumers
 * ({@link io.braid.log.read.PartitionView}), entries in LSN order for followers
 * ({@link io.braid.log.read.EntryReader}), and the batches of all partitions in append order for view topics
 * ({@link io.braid.log.read.LogOrderReader}). Other modules may use this package.
 *
 * <p>Limitations: A timestamp lookup is linear if deleted batches of the partition had that timestamp or a later one.
 * Threads share no cache of index pages, so a fetch of very many cold partitions costs CPU for each.
 */
package io.braid.log.read;
