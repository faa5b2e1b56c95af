package io.braid.client.consumer;

import io.braid.protocol.scan.ShardPosition;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;

/**
 * The batches of one partition from one fetch response. Guarded by the {@link Fetcher}'s lock, except while a reading
 * thread has taken it.
 */
final class Chunk {
    final AssignedPartition partition;
    final int generation; // the partition's generation at the time of the fetch
    final long fromOffset; // earlier records are skipped
    final long nextOffset; // the offset after the last batch
    final int nextEpoch; // the leader epoch of the last batch
    final int bytes;
    final List<AbortedTransaction> aborted;
    ByteBuffer batches; // complete batches, from 0 to the limit
    Frame frame;
    ShardPosition scannedFrom; // a position before the batches, or null unless a scan found them
    RecordReader reader; // null until reading starts
    ConsumerRecord<?, ?> failed; // the record to redeliver after a handler failure, or null
    int attempts; // failed attempts for that record

    Chunk(
            AssignedPartition partition,
            long fromOffset,
            BatchWalk.End end,
            ByteBuffer batches,
            List<AbortedTransaction> aborted,
            Frame frame) {
        this.partition = partition;
        this.generation = partition.generation;
        this.fromOffset = fromOffset;
        this.nextOffset = end.nextOffset();
        this.nextEpoch = end.leaderEpoch();
        this.batches = batches;
        this.bytes = batches.remaining();
        this.aborted = aborted;
        this.frame = frame;
        frame.retain();
    }

    /** Returns false if the partition has been repositioned or unassigned since the fetch. */
    boolean current() {
        return generation == partition.generation;
    }
}
