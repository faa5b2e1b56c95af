package io.braid.perf.queue;

import io.braid.perf.measure.load.FixedSchedule;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.Connection;
import io.braid.perf.wire.Requests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Writes to a single node without metadata requests, so a million topics cost the client nothing. Owned by one thread; blocks. */
final class JobWriter implements AutoCloseable {
    /** About 16 KiB, the default batch size of Kafka's producer. */
    private static final int BATCH_RECORDS = 140;

    private static final int REQUEST_BATCHES = 1_000;
    private static final int TIMEOUT_MS = 60_000;
    private static final int RETRY_MS = 50;

    /** Adds the job that is due at a {@link System#nanoTime}. */
    @FunctionalInterface
    interface Source {
        void add(long dueNs) throws IOException, InterruptedException;
    }

    private final Connection connection;
    private final Map<TopicPartition, List<SimpleRecord>> batches = new LinkedHashMap<>();

    JobWriter(LocalCluster node) throws IOException {
        connection = new Connection(node.address(1));
    }

    /** Buffers a job, with its stream as the key. */
    void add(String topic, int partition, Job job, Header... headers) throws IOException, InterruptedException {
        byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(job.stream()).array();
        List<SimpleRecord> batch =
                batches.computeIfAbsent(new TopicPartition(topic, partition), unused -> new ArrayList<>());
        batch.add(new SimpleRecord(System.currentTimeMillis(), key, job.value(), headers));
        if (batch.size() == BATCH_RECORDS || batches.size() == REQUEST_BATCHES) {
            flush();
        }
    }

    /** Writes at a fixed rate. Overdue jobs share a request. */
    void atRate(int rate, int seconds, Source source) throws IOException, InterruptedException {
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
        for (long i = 0; i < (long) rate * seconds; i++) {
            source.add(schedule.await(i));
            if (schedule.dueNs(i + 1) - System.nanoTime() > 0) {
                flush();
            }
        }
        flush();
    }

    /** Writes the buffered jobs. Retries, because a new partition may not have its leader yet. */
    void flush() throws IOException, InterruptedException {
        for (int waitedMs = 0; !batches.isEmpty(); waitedMs += RETRY_MS) {
            var response = connection.call(Api.PRODUCE, request());
            for (var topic : response.responses()) {
                for (var partition : topic.partitionResponses()) {
                    Errors error = Errors.forCode(partition.errorCode());
                    if (error == Errors.NONE) {
                        batches.remove(new TopicPartition(topic.name(), partition.index()));
                    } else if (waitedMs >= TIMEOUT_MS || !(error.exception() instanceof RetriableException)) {
                        throw new KafkaException(
                                "cannot write to " + topic.name(), error.exception(partition.errorMessage()));
                    }
                }
            }
            if (!batches.isEmpty()) {
                Thread.sleep(RETRY_MS);
            }
        }
    }

    private ProduceRequestData request() {
        List<TopicPartition> partitions = List.copyOf(batches.keySet());
        return Requests.produce(partitions, i -> {
            SimpleRecord[] records = batches.get(partitions.get(i)).toArray(SimpleRecord[]::new);
            return MemoryRecords.withRecords(Compression.NONE, records);
        });
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
