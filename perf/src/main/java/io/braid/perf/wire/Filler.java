package io.braid.perf.wire;

import io.braid.perf.measure.Driver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Writes in rounds, each of which adds one record to every partition. Uses one batch per record and many batches per
 * request. Each partition always uses the same connection, which preserves its order. Blocks; uses one thread per
 * connection.
 */
public final class Filler {
    /** The last Produce version that uses topic names. */
    private static final short VERSION = 12;

    private static final int TIMEOUT_MS = 60_000;
    private static final long RETRY_MS = 100;

    private final InetSocketAddress address;
    private final FillPlan plan;

    /** Creates a filler for the broker that leads all the partitions. */
    public Filler(InetSocketAddress address, FillPlan plan) {
        this.address = address;
        this.plan = plan;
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
        for (int i = 0; i < plan.connections(); i++) {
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
        RecordPattern pattern = new RecordPattern(plan.recordBytes(), null);
        ByteBuffer batches = ByteBuffer.allocate(plan.partitionsPerRequest() * pattern.batchBytes());
        List<int[]> sent = new ArrayList<>();
        try (Connection connection = new Connection(address)) {
            for (int round = fromRound; round < fromRound + rounds; round++) {
                for (int chunk = number; chunk < plan.chunks(); chunk += plan.connections()) {
                    connection.send(ApiKeys.PRODUCE, VERSION, request(pattern, batches, chunk, round));
                    sent.add(new int[] {chunk, round});
                    if (sent.size() == plan.inFlight()) {
                        await(connection, sent.remove(0));
                    }
                }
            }
            while (!sent.isEmpty()) {
                await(connection, sent.remove(0));
            }
        }
    }

    private ProduceRequestData request(RecordPattern pattern, ByteBuffer batches, int chunk, int round) {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(TIMEOUT_MS);
        batches.clear();
        ProduceRequestData.TopicProduceData topic = null;
        for (int index = plan.firstOf(chunk); index < plan.endOf(chunk); index++) {
            String name = plan.topics().topicOf(index);
            if (topic == null || !topic.name().equals(name)) {
                topic = new ProduceRequestData.TopicProduceData().setName(name);
                request.topicData().add(topic);
            }
            int start = batches.position();
            pattern.put(batches, index, round, plan.idempotent() ? plan.producerId(index) : -1, round);
            topic.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(plan.topics().partitionOf(index))
                            .setRecords(MemoryRecords.readableRecords(batches.slice(start, pattern.batchBytes()))));
        }
        return request;
    }

    private void await(Connection connection, int[] sent) throws IOException {
        ByteBuffer reply = connection.receive(ApiKeys.PRODUCE, VERSION);
        ProduceResponseData response = new ProduceResponseData(new ByteBufferAccessor(reply), VERSION);
        for (ProduceResponseData.TopicProduceResponse topic : response.responses()) {
            for (ProduceResponseData.PartitionProduceResponse partition : topic.partitionResponses()) {
                if (partition.errorCode() != Errors.NONE.code()) {
                    throw new IOException(topic.name() + "-" + partition.index() + " round " + sent[1] + ": "
                            + Errors.forCode(partition.errorCode()) + " " + partition.errorMessage());
                }
                if (plan.alone() && partition.baseOffset() != sent[1]) {
                    throw new IOException(topic.name() + "-" + partition.index() + ": offset " + partition.baseOffset()
                            + " instead of " + sent[1]);
                }
            }
        }
    }
}
