/**
 * Finds data past its retention. A shard creates a {@link io.braid.log.retention.RetentionScan} of its log, a
 * background thread runs it, and the shard appends the resulting log start offsets.
 *
 * <p>Limitations: {@code retention.bytes} walks the index chain of each changed partition, and deleting topics visits
 * every topic of a shard.
 */
package io.braid.log.retention;
