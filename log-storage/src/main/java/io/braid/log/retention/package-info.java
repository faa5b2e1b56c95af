/**
 * Finds data past its retention. A shard creates a {@link io.braid.log.retention.RetentionScan} of its log, a
 * background thread runs it, and the shard appends the resulting log start offsets.
 */
package io.braid.log.retention;
