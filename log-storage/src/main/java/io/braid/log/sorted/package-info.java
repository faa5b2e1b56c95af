/**
 * Sorted segment files and the manifest that lists the valid ones. Read {@link io.braid.log.sorted.SegmentManifest}
 * first, then {@link io.braid.log.sorted.SortedWriter}; {@link io.braid.log.sorted.SortedFormat} describes the byte
 * layout. Internal to this module.
 */
package io.braid.log.sorted;
