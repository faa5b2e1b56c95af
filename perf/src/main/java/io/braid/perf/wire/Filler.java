package io.braid.perf.wire;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.load.LoadTopics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Writes in rounds, each of which adds one record to every partition. Uses one batch per record and many batches per
 * request. Each partition always uses the same connection, which preserves its order. Blocks; uses one thread per
 * connection.
 *
 * @param address the broker that leads all the partitions
 * @param idempotent whether each partition gets its own producer id
 * @param alone whether this is the only writer, so that the record of round N must get offset N
 */
public record Filler(
        InetSocketAddress address,
        LoadTopics topics,
        int recordBytes,
        Pipelining pipelining,
        boolean idempotent,
        boolean alone) {
    private static final long FIRST_PRODUCER_ID = 1L << 40;
    private static final long RETRY_MS = 100;

    /** The partitions per request, the concurrent connections, and the in-flight requests of each connection. */
    public record Pipelining(int perRequest, int connections, int inFlight) {
        public static final Pipelining DEFAULT = new Pipelining(1_000, 2, 4);
    }

    /**
     * Writes the given rounds to every partition. The broker acknowledges repeated idempotent batches as duplicates.
     *
     * @param fromRound the first sequence number, which is also the first offset if there is no other writer
     * @param rounds the number of rounds
     * @throws IOException if the broker rejects a batch or assigns an unexpected offset
     */
    public void fill(int fromRound, int rounds) throws IOException {
        Driver driver = new Driver();
        for (int i = 0; i < pipelining.connections(); i++) {
            int connection = i;
            driver.start("filler-" + i, () -> fillOver(connection, fromRound, rounds));
        }
        try {
            driver.finish();
        } catch (KafkaException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        }
    }

    /**
     * Writes one round, retrying while the broker knows the new partitions but does not accept writes yet.
     *
     * @param onRetry called before each retry
     */
    public void fillWhenReady(int round, Duration timeout, Runnable onRetry) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                fill(round, 1);
                return;
            } catch (IOException e) {
                boolean retriable =
                        String.valueOf(e.getMessage()).matches("(?s).*(NOT_LEADER|UNKNOWN_TOPIC|UNKNOWN_SERVER).*");
                if (!retriable || System.nanoTime() - deadlineNs > 0) {
                    throw e;
                }
            }
            Thread.sleep(RETRY_MS);
            onRetry.run();
        }
    }

    private void fillOver(int number, int fromRound, int rounds) throws IOException {
        int perRequest = Math.min(pipelining.perRequest(), topics.partitions());
        int stride = perRequest * pipelining.connections();
        RecordPattern pattern = new RecordPattern(recordBytes, null);
        ByteBuffer batches = ByteBuffer.allocate(perRequest * pattern.batchBytes());
        try (Connection connection = new Connection(address)) {
            RequestWindow window = new RequestWindow(connection, Api.PRODUCE, pipelining.inFlight());
            for (int round : IntStream.range(fromRound, fromRound + rounds).toArray()) {
                for (int from = number * perRequest; from < topics.partitions(); from += stride) {
                    int[] indexes = topics.range(from, perRequest);
                    window.send(
                            request(pattern, batches.clear(), indexes, round), (body, tookNs) -> check(body, round));
                }
            }
            window.drain();
        }
    }

    private ProduceRequestData request(RecordPattern pattern, ByteBuffer batches, int[] indexes, int round) {
        IntFunction<MemoryRecords> batch =
                i -> pattern.put(batches, indexes[i], round, idempotent ? FIRST_PRODUCER_ID + indexes[i] : -1, round);
        return Requests.produce(topics.at(indexes), batch).setAcks((short) 1);
    }

    private void check(ByteBuffer body, int round) throws IOException {
        for (var topic : Api.PRODUCE.parse(body).responses()) {
            for (ProduceResponseData.PartitionProduceResponse partition : topic.partitionResponses()) {
                if (partition.errorCode() != Errors.NONE.code()) {
                    throw new IOException(topic.name() + "-" + partition.index() + " round " + round + ": "
                            + Errors.forCode(partition.errorCode()) + " " + partition.errorMessage());
                }
                if (alone && partition.baseOffset() != round) {
                    throw new IOException(topic.name() + "-" + partition.index() + ": offset " + partition.baseOffset()
                            + " instead of " + round);
                }
            }
        }
    }
}
