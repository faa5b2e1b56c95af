package io.braid.simulation;

import io.braid.broker.shard.TransactionalWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Errors;

/** The immutable messages between clients and brokers, reduced to the fields that affect correctness. */
final class ClientMessages {
    private ClientMessages() {}

    /**
     * @param batch the batch, which the broker copies before modifying it
     * @param writer present for a transactional batch
     * @param expectedOffset present for a conditional append
     */
    record Produce(
            Partition partition, ByteBuffer batch, Optional<TransactionalWriter> writer, OptionalLong expectedOffset) {
        Produce(Partition partition, ByteBuffer batch, Optional<TransactionalWriter> writer) {
            this(partition, batch, writer, OptionalLong.empty());
        }
    }

    /**
     * @param baseOffset the batch's base offset, or the log end offset if a conditional append was rejected
     * @param hint the leader according to the broker's metadata
     */
    record Produced(Errors error, long baseOffset, Route hint) {}

    /** @param committed whether the isolation level is read_committed */
    record Fetch(Partition partition, int leaderEpoch, long offset, boolean committed, int maxBatches) {}

    /** An aborted transaction that has batches in a fetch response. */
    record Aborted(long producerId, long firstOffset) {}

    /**
     * @param logStart the log start offset, or -1 on error
     * @param batches complete batches from the fetch offset up to the high watermark, or up to the last stable
     *     offset for read_committed
     * @param aborted the aborted transactions among the batches, for read_committed
     */
    record Fetched(
            Errors error,
            long logStart,
            long highWatermark,
            List<LogEntry> batches,
            List<Aborted> aborted,
            Route hint) {
        static Fetched failed(Errors error, Route hint) {
            return new Fetched(error, -1, -1, List.of(), List.of(), hint);
        }
    }

    /** A coordinator's response. Its value is null on error. */
    record Coordinated<A>(Errors error, A value) {}

    /** The leader of a partition's shard. */
    record Route(int shardId, int leader, int leaderEpoch) {
        static final Route UNKNOWN = new Route(-1, -1, -1);
    }
}
