/**
 * Requests about single partitions: where one begins and ends, which offset a time or a leader epoch has, moving the
 * log start, and who has written to it.
 *
 * <p>{@link io.braid.broker.offset.PartitionLookup} is what they share: look on the shard's thread, search on a reader.
 */
package io.braid.broker.offset;
