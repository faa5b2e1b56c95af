package io.braid.chaos.mix;

import io.braid.chaos.history.Op;
import io.braid.chaos.history.Value;
import io.braid.perf.measure.Named;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A share consumer that accepts, releases and rejects records, outlasts its locks, and stops while it holds records.
 *
 * <p>A late response or a deposed leader can deliver a finished record, so such a delivery proves nothing. The worker therefore
 * rejects every record that should be finished. That creates a dead letter only if the current leader still offers the record.
 */
final class QueueWorker extends MixWorkload {
    /** Every worker always rejects, or always releases, one value in this many. */
    private static final int POISON_INTERVAL = 29;

    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

    /** A worker's decision for a record. The names appear in the history. */
    private enum Action implements Named {
        ACCEPT(AcknowledgeType.ACCEPT),
        RELEASE(AcknowledgeType.RELEASE),
        REJECT(AcknowledgeType.REJECT),
        REJECT_CONFIRMED(AcknowledgeType.REJECT),
        REJECT_PASSED(AcknowledgeType.REJECT);

        private final AcknowledgeType type;

        Action(AcknowledgeType type) {
            this.type = type;
        }
    }

    private final QueueGroup group;

    QueueWorker(Route route, String name, QueueGroup group) {
        super(route, name);
        this.group = group;
    }

    /** Returns early to simulate a crash. The mix then starts another consumer. */
    @Override
    public void run() throws InterruptedException {
        KafkaShareConsumer<byte[], byte[]> consumer = subscribe();
        try {
            while (!stopping()) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                long receivedMs = history.nowMs();
                if (!records.isEmpty()) {
                    if (random.nextInt(80) == 0) {
                        return;
                    }
                    Thread.sleep(random.nextInt(60) == 0 ? QueueGroup.LOCK_MS + 500 : random.nextInt(100));
                    process(consumer, records, receivedMs);
                }
            }
        } finally {
            consumer.close(Duration.ofSeconds(stopping() ? 3 : 0));
        }
    }

    @Override
    public void readFinalState() {
        if (group.isFinished()) {
            return;
        }
        KafkaShareConsumer<byte[], byte[]> consumer = subscribe();
        try {
            group.finish(() -> process(consumer, consumer.poll(POLL), history.nowMs()));
        } finally {
            consumer.close(Duration.ZERO);
        }
    }

    private KafkaShareConsumer<byte[], byte[]> subscribe() {
        boolean limited = !stopping() && random.nextInt(3) == 0;
        Map<String, Object> settings = clients.settings(
                name,
                Map.of(
                        "group.id",
                        group.name,
                        "share.acknowledgement.mode",
                        "explicit",
                        "share.acquire.mode",
                        limited ? "record_limit" : "batch_optimized",
                        "max.poll.records",
                        limited ? 20 : 500,
                        "fetch.max.wait.ms",
                        200));
        var consumer = new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(group.topics);
        return consumer;
    }

    private void process(
            KafkaShareConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records, long receivedMs) {
        if (records.isEmpty()) {
            return;
        }
        records.forEach(group::onDelivered);
        List<String> delivered = new ArrayList<>();
        List<String> actions = new ArrayList<>();
        List<ConsumerRecord<byte[], byte[]>> accepted = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            long value = group.valueOf(record).orElse(0);
            Action action = decide(record, value);
            consumer.acknowledge(record, action.type);
            delivered.add(Value.text(value));
            actions.add(action.text());
            if (action == Action.ACCEPT) {
                accepted.add(record);
            }
        }
        history.add(new Op.Event(
                receivedMs, name, "deliver", Map.of("group", group.name, "v", delivered, "actions", actions)));
        consumer.commitSync(COMMIT_TIMEOUT)
                .forEach((partition, error) ->
                        error.ifPresentOrElse(reason -> onUnconfirmed(reason), () -> onConfirmed(partition, accepted)));
    }

    /**
     * Kafka's share consumer reports a disconnect or a request timeout as an UnknownServerException, because its
     * DisconnectException has no error code. The run finds real internal errors in the nodes' logs.
     */
    private void onUnconfirmed(Exception reason) {
        history.error(
                name,
                reason instanceof UnknownServerException
                        ? new DisconnectException("an acknowledgment received no response")
                        : reason);
    }

    private void onConfirmed(TopicIdPartition partition, List<ConsumerRecord<byte[], byte[]>> accepted) {
        accepted.stream()
                .filter(record ->
                        record.topic().equals(partition.topic()) && record.partition() == partition.partition())
                .forEach(group::onConfirmed);
    }

    private Action decide(ConsumerRecord<byte[], byte[]> record, long value) {
        if (value % POISON_INTERVAL == 0) {
            return Action.REJECT;
        }
        if (group.isConfirmed(record)) {
            return Action.REJECT_CONFIRMED;
        }
        if (group.isPassed(record)) {
            return Action.REJECT_PASSED;
        }
        boolean fails = value % POISON_INTERVAL == 1 || random.nextInt(10) == 0;
        return fails && !stopping() ? Action.RELEASE : Action.ACCEPT;
    }
}
