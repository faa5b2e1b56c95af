package io.braid.simulation;

import io.braid.broker.shard.TransactionalWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Errors;

/** What clients and brokers say to each other, as far as a client's correctness hangs on it. All immutable. */
final class ClientMessages {
    private ClientMessages() {}

    /**
     * @param batch copied by the broker before it writes into it
     * @param writer of a transactional batch
     * @param expectedOffset of a conditional append
     */
    record Produce(
            Partition partition, ByteBuffer batch, Optional<TransactionalWriter> writer, OptionalLong expectedOffset) {
        Produce(Partition partition, ByteBuffer batch, Optional<TransactionalWriter> writer) {
            this(partition, batch, writer, OptionalLong.empty());
        }
    }

    /**
     * @param baseOffset of the batch, or the end of the partition if the condition was rejected
     * @param hint the leader in the broker's metadata
     */
    record Produced(Errors error, long baseOffset, Route hint) {}

    /** @param committed whether to answer with batches of transactions that have ended only */
    record Fetch(Partition partition, int leaderEpoch, long offset, boolean committed, int maxBatches) {}

    /** A transaction of which there are batches in an answer, but which was aborted. */
    record Aborted(long producerId, long firstOffset) {}

    /**
     * @param logStart first offset that there is, -1 with an error
     * @param batches from the offset on, whole, all below the high watermark, or the last stable offset for who asks for that
     * @param aborted of these, for who asks for committed ones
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

    /** @param value null with an error */
    record Coordinated<A>(Errors error, A value) {}

    /** Who leads a partition. */
    record Route(int leader, int leaderEpoch) {
        static final Route UNKNOWN = new Route(-1, -1);
    }
}
