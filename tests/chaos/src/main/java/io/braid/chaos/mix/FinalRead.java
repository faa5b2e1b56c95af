package io.braid.chaos.mix;

import io.braid.chaos.history.Op;
import io.braid.chaos.load.Clients;
import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Wait;
import io.braid.perf.measure.load.KafkaLoadProducer;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.SendFailures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads all committed records of the feature mix after the faults and the workloads have ended. Used by one thread. */
final class FinalRead {
    private static final String BARRIER = "mix-barrier";
    private static final Map<String, Object> COMMITTED = Map.of("isolation.level", "read_committed");

    private final Clients clients;
    private final Admin admin;
    private final int viewPartitions;
    private final long deadlineMs;
    private int readers;

    /** @param viewPartitions the view's partition count before moves added to it */
    FinalRead(MixWorkload.Route route, int viewPartitions, Duration timeout) {
        this.viewPartitions = viewPartitions;
        this.clients = route.clients();
        this.admin = route.admin();
        this.deadlineMs = clients.history().nowMs() + timeout.toMillis();
    }

    void run(List<MixWorkload> workloads) {
        try (KafkaConsumer<byte[], byte[]> offsets = clients.consumer(Op.FINAL_READER, Map.of())) {
            retry(() -> awaitMetadata(viewPartitions));
            retry(() -> read(offsets, MixTopics.ALL_VIEW, MixTopics.PREFIX));
            // Read twice: compaction can remove a tombstone during a pass, after the reader saw the older value.
            retry(() -> read(offsets, MixTopics.TABLE, MixTopics.TABLE));
            retry(() -> read(offsets, MixTopics.TABLE, MixTopics.TABLE));
            workloads.forEach(workload -> retry(workload::readFinalState));
        } catch (KafkaException e) {
            clients.history().stuck(Op.FINAL_READER, "cannot read the feature mix: " + e);
        }
    }

    /** Writes to a new topic in every shard. A leader that accepts the write has applied all earlier topic deletions. */
    private void awaitMetadata(int shards) {
        MixTopics.create(admin, AdminCalls.topic(BARRIER, shards));
        SendFailures failures = new SendFailures();
        try (LoadProducer producer = new KafkaLoadProducer(clients.producer(BARRIER, Map.of()))) {
            IntStream.range(0, shards).forEach(partition -> producer.send(BARRIER, partition, new byte[0], failures));
            producer.flush();
        }
        failures.throwIfAny("cannot write to " + BARRIER);
    }

    /** @param prefix the prefix of the topics whose records the source returns */
    private void read(KafkaConsumer<byte[], byte[]> offsets, String source, String prefix) {
        String process = Op.FINAL_READER + "-" + ++readers;
        try (RecordingReader reader = new RecordingReader(clients, process, COMMITTED)) {
            reader.assign(source);
            Map<TopicPartition, Long> ends =
                    offsets.endOffsets(reader.positions().keySet());
            while (reader.positions().entrySet().stream().anyMatch(at -> at.getValue() < ends.get(at.getKey()))) {
                if (clients.history().nowMs() > deadlineMs) {
                    throw new TimeoutException("the reader is at " + reader.positions() + ", the ends are " + ends);
                }
                reader.poll();
            }
            int partitions = source.equals(MixTopics.ALL_VIEW) ? viewPartitions : ends.size();
            Map<String, Object> fields = Map.of("source", source, "prefix", prefix, "partitions", partitions);
            clients.history().event(process, "read-all", fields);
        }
    }

    private void retry(Runnable attempt) {
        Wait.retry(Duration.ofMillis(deadlineMs - clients.history().nowMs()), 500, () -> {
            try {
                attempt.run();
            } catch (KafkaException e) {
                clients.history().error(Op.FINAL_READER, e);
                throw e;
            }
        });
    }
}
