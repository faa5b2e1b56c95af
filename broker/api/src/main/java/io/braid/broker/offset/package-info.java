/**
 * Handlers for requests about individual partitions: listing offsets by position, timestamp or leader epoch, deleting
 * records, describing producers, and writing transaction markers.
 *
 * <p>They share {@link io.braid.broker.offset.PartitionLookup}, which takes a snapshot on the shard's thread and
 * searches it on a reader thread.
 */
package io.braid.broker.offset;
