/**
 * The state of a shard's partitions and producers, and the checkpoint file that stores it. Read
 * {@link io.braid.log.table.PartitionTable} first. The shard thread owns the tables; snapshots are immutable.
 */
package io.braid.log.table;
