package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the heap of clients that have been used and are now idle. They share the process-wide event loop. The node
 * runs in this JVM, so its per-connection state is included.
 */
class IdleClientsTest {
    private static final int CLIENTS = 9;
    private static final int PARTITIONS = 16;
    private static final int RECORDS = 320;
    private static final int VALUE_BYTES = 1_000;
    /** The documented limit is 2 MB. Actual use is tens of kilobytes, including the broker's part. */
    private static final long LIMIT_BYTES = 512 << 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path data;

    private BraidServer server;
    private final List<AutoCloseable> clients = new ArrayList<>();

    /** Creates a client, uses it, and leaves it idle. */
    private interface Worked {
        AutoCloseable client() throws Exception;
    }

    @BeforeEach
    void start() throws Exception {
        server = BraidServer.start(data);
        RoundTrips.createTopic(server.bootstrap(), "t", PARTITIONS, Map.of());
        clients.add(producer());
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        server.close();
    }

    private AutoCloseable producer() throws Exception {
        Producer<byte[], byte[]> producer = Producer.builder(server.bootstrap(), Serializer.bytes(), Serializer.bytes())
                .build();
        for (int i = 0; i < RECORDS; i++) {
            var unused = producer.send(new ProducerRecord<>("t", i % PARTITIONS, null, new byte[VALUE_BYTES]));
        }
        producer.flushAsync().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return producer;
    }

    private AutoCloseable consumer() {
        Consumer<byte[], byte[]> consumer = Consumer.builder(
                        server.bootstrap(), Deserializer.bytes(), Deserializer.bytes())
                .build();
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition("t", partition))
                .toList();
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        AtomicInteger read = new AtomicInteger();
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(TIMEOUT)
                .until(() ->
                        read.addAndGet(consumer.poll(Duration.ofMillis(100)).count()) >= RECORDS);
        return consumer;
    }

    /**
     * Returns the median heap per client. Garbage from other tests can be freed at any time and would distort a mean.
     */
    private long heapOfEach(Worked worked) throws Exception {
        clients.add(worked.client()); // excludes one-time initialization
        long[] added = new long[CLIENTS];
        long before = heap();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(worked.client());
            long now = heap();
            added[i] = now - before;
            before = now;
        }
        Arrays.sort(added);
        return added[CLIENTS / 2];
    }

    /** Returns the heap that a full garbage collection leaves, without the allocation buffers that threads take after it. */
    private static long heap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    @Test
    void idleProducerUsesFarLessThanTwoMegabytesOfHeap() throws Exception {
        assertThat(heapOfEach(this::producer)).as("bytes per producer").isLessThan(LIMIT_BYTES);
    }

    @Test
    void idleConsumerUsesFarLessThanTwoMegabytesOfHeap() throws Exception {
        assertThat(heapOfEach(this::consumer)).as("bytes per consumer").isLessThan(LIMIT_BYTES);
    }

    @Test
    void measurementDetectsRetainedMemory() throws Exception {
        long bytes = heapOfEach(() -> {
            byte[] kept = new byte[(int) LIMIT_BYTES];
            return () -> assertThat(kept).isNotEmpty();
        });

        assertThat(bytes).isGreaterThan(LIMIT_BYTES / 2);
    }
}
