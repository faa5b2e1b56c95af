package io.braid.broker.shard.erasure;

import io.braid.broker.shard.replica.AppendRule;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.log.SharedLog;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Fills the offsets that an unclean election has lost with an empty batch, if an erasure would remove new records there.
 * Owned by the shard thread.
 */
public record ErasedOffsets(ErasureIndex erasures, SharedLog log, ShardReplica replica) implements AppendRule {
    @Override
    public void beforeBatch(PartitionAppend append, int row, long nowMs) throws IOException {
        long lost = erasures.endOffset(log.partitions(), row) - log.partitions().nextOffset(row);
        if (lost > 0 && lost <= Integer.MAX_VALUE) {
            long timestampMs =
                    BatchHeader.maxTimestamp(append.batch(), append.batch().position());
            ByteBuffer empty = ByteBuffer.allocate(BatchHeader.SIZE);
            BatchHeader.write(empty, 0, BatchHeader.SIZE, 0, 0, lost - 1, -1, timestampMs, 0);
            replica.appendToEach(new int[] {row}, empty, false, nowMs);
        }
    }
}
