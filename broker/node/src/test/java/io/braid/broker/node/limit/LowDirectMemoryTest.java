package io.braid.broker.node.limit;

import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.Ports;
import io.braid.broker.node.RawConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Concurrent requests need several times the node's direct memory. No client retries. */
@Timeout(300)
class LowDirectMemoryTest {
    private static final String TOPIC = "edge";
    private static final int PRODUCE_VERSION = 9;
    private static final int FETCH_VERSION = 12;
    private static final int MIB = 1 << 20;
    private static final int CLIENTS = 32;
    private static final int SMALL_BATCHES = 2000;
    private static final int SMALL_BYTES = 3500; // copied when it is fetched
    private static final int PIPELINED = 50;

    /**
     * One partition has batches that are copied into buffers for each response, and the other has batches that are sent
     * from the file.
     */
    private static final int SMALL = 0;

    private static final int LARGE = 1;

    @TempDir
    Path data;

    @Test
    void everyRequestGetsAResponse() throws Exception {
        int port = Ports.freePort();
        Path log = data.resolve("log");
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try (NodeProcess node = NodeProcess.start(
                List.of("-Xmx256m", "-XX:MaxDirectMemorySize=64m"),
                ProcessBuilder.Redirect.to(log.toFile()),
                data.resolve("node"),
                "listeners",
                "PLAINTEXT://127.0.0.1:" + port,
                "queued.max.request.bytes",
                "1000000000")) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
                admin.createTopics(List.of(new NewTopic(TOPIC, 2, (short) 1)
                                .configs(Map.of("max.message.bytes", Integer.toString(16 * MIB)))))
                        .all()
                        .get();
            }
            awaitLeader(port, SMALL);
            awaitLeader(port, LARGE);
            produceSmall(port);
            all(clients, client -> produceLarge(port, client % 4 == 0 ? 8 * MIB : 3 * MIB));
            all(clients, client -> fetch(port, client % 4 == 0 ? LARGE : SMALL));
            all(clients, client -> {
                if (client % 2 == 0) {
                    produceLarge(port, 3 * MIB);
                } else {
                    fetch(port, SMALL);
                }
            });
            assertThat(node.isAlive()).isTrue();
            produceLarge(port, 100);
            fetch(port, LARGE);
        } finally {
            clients.shutdownNow();
        }
        assertThat(Files.readString(log))
                .contains("event=direct_memory bytes=" + 64 * MIB)
                .contains("event=setting_lowered key=queued.max.request.bytes value=1000000000 used=" + 16 * MIB)
                .doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError", "no memory for");
    }

    private interface Client {
        void run(int client) throws IOException;
    }

    private static void all(ExecutorService threads, Client client) throws Exception {
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            int number = i;
            running.add(threads.submit(() -> {
                client.run(number);
                return null;
            }));
        }
        for (Future<?> one : running) {
            one.get();
        }
    }

    /** Waits until the new topic's shard has a leader. Until then, writes fail with a retriable error. */
    private static void awaitLeader(int port, int partition) throws IOException {
        try (RawConnection connection = new RawConnection(port)) {
            awaitLong("partition " + partition + " accepts writes")
                    .until(() ->
                            errorOf(connection.call(ApiKeys.PRODUCE, PRODUCE_VERSION, produce(partition, 1))) == 0);
        }
    }

    private static void produceSmall(int port) throws IOException {
        try (RawConnection connection = new RawConnection(port)) {
            for (int sent = 0; sent < SMALL_BATCHES; sent += PIPELINED) {
                for (int i = 0; i < PIPELINED; i++) {
                    connection.send(ApiKeys.PRODUCE, PRODUCE_VERSION, produce(SMALL, SMALL_BYTES));
                }
                for (int i = 0; i < PIPELINED; i++) {
                    assertStored(connection.receive(ApiKeys.PRODUCE, PRODUCE_VERSION));
                }
            }
        }
    }

    private static void produceLarge(int port, int bytes) throws IOException {
        try (RawConnection connection = new RawConnection(port)) {
            assertStored(connection.call(ApiKeys.PRODUCE, PRODUCE_VERSION, produce(LARGE, bytes)));
        }
    }

    private static void assertStored(ProduceResponseData response) {
        assertThat(errorOf(response)).isZero();
    }

    private static short errorOf(ProduceResponseData response) {
        return response.responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .errorCode();
    }

    private static ProduceRequestData produce(int partition, int bytes) {
        byte[] value = new byte[bytes];
        new Random(bytes).nextBytes(value);
        ProduceRequestData.TopicProduceData topic = new ProduceRequestData.TopicProduceData()
                .setName(TOPIC)
                .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value)))));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData().add(topic);
        return request;
    }

    /**
     * Sends two fetch requests before reading the first response. While the fetch budget is exhausted, a connection
     * with an unread response gets no more records, so the second response may be empty. The next one is not.
     */
    private static void fetch(int port, int partition) throws IOException {
        try (RawConnection connection = new RawConnection(port)) {
            connection.send(ApiKeys.FETCH, FETCH_VERSION, fetch(partition));
            connection.send(ApiKeys.FETCH, FETCH_VERSION, fetch(partition));
            assertThat(receiveRecords(connection)).isPositive();
            if (receiveRecords(connection) == 0) {
                connection.send(ApiKeys.FETCH, FETCH_VERSION, fetch(partition));
                assertThat(receiveRecords(connection)).isPositive();
            }
        }
    }

    /** Returns the size of the records in the next response, which must not have an error. */
    private static int receiveRecords(RawConnection connection) throws IOException {
        FetchResponseData response = connection.receive(ApiKeys.FETCH, FETCH_VERSION);
        FetchResponseData.PartitionData found =
                response.responses().get(0).partitions().get(0);
        assertThat(found.errorCode()).isZero();
        return found.records().sizeInBytes();
    }

    private static FetchRequestData fetch(int partition) {
        return new FetchRequestData()
                .setMaxWaitMs(0)
                .setMinBytes(1)
                .setMaxBytes(8 * MIB)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(TOPIC)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setPartition(partition)
                                .setPartitionMaxBytes(8 * MIB)))));
    }
}
