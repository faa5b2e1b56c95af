package io.braid.broker.operator;

/**
 * The status of a broker's replica of a shard. Immutable.
 *
 * @param bytes the size of the log on disk
 * @param nextLsn the end of the log
 * @param commitLsn all entries below this LSN are known to be committed
 * @param appendedBytes the size of the batches that this broker has appended as the leader since the process
 *     started
 */
public record ShardStatus(int shardId, boolean leads, long bytes, long nextLsn, long commitLsn, long appendedBytes) {}
