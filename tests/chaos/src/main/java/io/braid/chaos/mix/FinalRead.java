package io.braid.chaos.mix;

import io.braid.chaos.history.Op;
import io.braid.chaos.load.Clients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads all committed records of the feature mix after the faults and the workloads have ended. Used by one thread. */
final class FinalRead {
    private static final String BARRIER = "mix-barrier";
    private static final Map<String, Object> COMMITTED = Map.of("isolation.level", "read_committed");

    private interface Attempt {
        void run() throws InterruptedException, ExecutionException;
    }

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

    void run(List<MixWorkload> workloads) throws InterruptedException {
        try (KafkaConsumer<byte[], byte[]> offsets = clients.consumer(Op.FINAL_READER, Map.of())) {
            retry(() -> awaitMetadata(viewPartitions));
            retry(() -> read(offsets, MixTopics.ALL_VIEW, MixTopics.PREFIX));
            // Read twice: compaction can remove a tombstone during a pass, after the reader saw the older value.
            retry(() -> read(offsets, MixTopics.TABLE, MixTopics.TABLE));
            retry(() -> read(offsets, MixTopics.TABLE, MixTopics.TABLE));
            for (MixWorkload workload : workloads) {
                retry(workload::readFinalState);
            }
        } catch (KafkaException e) {
            clients.history().stuck(Op.FINAL_READER, "cannot read the feature mix: " + e);
        }
    }

    /** Writes to a new topic in every shard. A leader that accepts the write has applied all earlier topic deletions. */
    private void awaitMetadata(int shards) throws InterruptedException, ExecutionException {
        MixTopics.create(admin, MixTopics.topic(BARRIER, Optional.of(shards)));
        try (KafkaProducer<byte[], byte[]> producer = clients.producer(BARRIER, Map.of())) {
            List<Future<RecordMetadata>> writes = IntStream.range(0, shards)
                    .mapToObj(partition -> producer.send(new ProducerRecord<>(BARRIER, partition, null, new byte[0])))
                    .toList();
            for (Future<RecordMetadata> write : writes) {
                write.get();
            }
        }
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

    private void retry(Attempt attempt) throws InterruptedException {
        while (true) {
            try {
                attempt.run();
                return;
            } catch (KafkaException | ExecutionException e) {
                if (clients.history().nowMs() > deadlineMs) {
                    throw new KafkaException(e);
                }
                clients.history().error(Op.FINAL_READER, e);
                Thread.sleep(500);
            }
        }
    }
}
