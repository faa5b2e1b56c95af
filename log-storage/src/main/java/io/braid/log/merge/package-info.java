/**
 * Rewrites sealed segments as sorted segments without their dead data.
 *
 * <p>{@link io.braid.log.merge.MergePlanner} decides what to merge, without any I/O. {@link io.braid.log.merge.Merger}
 * scans a log and replaces adjacent segments with one; {@link io.braid.log.merge.Compactor} moves the partitions of
 * compacted topics out of their segments. Its
 * {@link io.braid.log.merge.CompactionCandidateScan} selects the partitions and its
 * {@link io.braid.log.merge.CompactionPass} writes them. Merger and compactor share one
 * {@link io.braid.log.merge.MergeBudget} and one {@link io.braid.log.merge.LiveManifest}. Internal to this module.
 *
 * <p>Adjacent segments are checked at most every {@code log.rewrite.interval.ms}. A check rereads directories only if
 * data has died, and samples large ones ({@code SegmentUsages}). Unless retention will delete them within two minutes,
 * segments are by default merged when one of these conditions holds:
 *
 * <ul>
 *   <li>Half of a file can be freed, so that at most one byte is written per byte freed.
 *   <li>Some data has been dead for {@code log.rewrite.max.dead.age.ms}, or an erasure has marked the segment.
 *   <li>Eight small segments fit into one and none exceeds half of it, so that each byte is merged a logarithmic
 *       number of times. Four suffice if they reach the limit on batches. A segment with over 8,192 batches first
 *       waits an hour.
 *   <li>They are a day old, and scattered partitions make up a quarter of their bytes.
 * </ul>
 *
 * <p>A merge includes only entries that all in-sync replicas have acknowledged and that are below the oldest
 * checkpoint; a follower that needs them later copies files instead. If a checkpoint would release more than half a
 * segment, or dead bytes of the maximum age, the log writes one even when idle.
 *
 * <p>When a disk is full, the broker rejects appends but still accepts deletions. The log first unlinks dead segments.
 * It then runs, without throttling, any merge that frees space and whose output fits on the disk. The directory's
 * reserve file provides that room.
 *
 * <p>Limitations: While a log is being compacted, its other segments can be deleted but not merged. This can take long
 * for a very large partition. A merge may copy a segment that would soon have been deleted. The age of dead bytes
 * starts once their segment is sealed.
 */
package io.braid.log.merge;
