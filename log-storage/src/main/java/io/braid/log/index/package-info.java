/**
 * Locates a partition's batches in the shared log. Read {@link io.braid.log.index.PartitionIndex} first. A segment is
 * indexed in memory ({@link io.braid.log.index.ActiveIndex}) until its index file
 * ({@link io.braid.log.index.SegmentIndex}) is written. Each partition's segments form a chain from newest to oldest,
 * in memory and on disk, so rolling, sealing or deleting a segment needs no per-partition update.
 */
package io.braid.log.index;
