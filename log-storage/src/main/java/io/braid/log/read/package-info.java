/**
 * Reads a log on any thread through immutable snapshots: a partition's batches for consumers
 * ({@link io.braid.log.read.PartitionView}), entries in LSN order for followers
 * ({@link io.braid.log.read.EntryReader}), and the batches of all partitions in append order for view topics
 * ({@link io.braid.log.read.LogOrderReader}). Other modules may use this package.
 */
package io.braid.log.read;
