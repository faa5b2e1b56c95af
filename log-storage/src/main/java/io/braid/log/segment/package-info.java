/**
 * Segments, the files that hold a log's entries. Read {@link io.braid.log.segment.Segment} first, then
 * {@link io.braid.log.segment.SegmentSet} (a log's segments in order) and {@link io.braid.log.segment.CompactedSet}
 * (the additional segments written by compaction). Internal to this module.
 */
package io.braid.log.segment;
