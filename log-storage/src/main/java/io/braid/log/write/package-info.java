/**
 * The write path: {@link io.braid.log.write.SegmentWriter} appends entries through Chronicle Queue to preallocated
 * files and pages, and {@link io.braid.log.write.GroupFlusher} fsyncs them. Internal to this module.
 */
package io.braid.log.write;
