package io.braid.simulation.records;

import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.Write;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the shared topics after faults have destroyed every copy of some entries. All other acknowledged records must be at their
 * offsets. It ignores transactions, whose markers may be lost.
 */
public final class SurvivorAudit extends Actor {
    private static final long IDLE_MS = 100;

    private final Set<Write> received = new HashSet<>();

    public SurvivorAudit(Cluster cluster) {
        super(cluster);
    }

    public void run() throws Exception {
        world.spawn("audit", this::read);
        world.awaitNone(() ->
                missing().stream().map(write -> "the audit to receive " + write).toList());
    }

    private List<Write> missing() {
        return cluster.ledger
                .owed(cluster.ledger.shared())
                .filter(write -> !received.contains(write))
                .toList();
    }

    /** Seeks to the first missing record of each partition, which skips the destroyed ones. A late write can add one at any time. */
    private void read() throws InterruptedException {
        KafkaConsumer<String, String> consumer =
                cluster.kafkaConsumer("auto.offset.reset=earliest", "request.timeout.ms=5000");
        Map<TopicPartition, Long> sought = new HashMap<>();
        while (true) {
            Map<TopicPartition, Long> first = new HashMap<>();
            missing()
                    .forEach(write -> first.merge(
                            new TopicPartition(write.topic.name, write.partition), write.offset(), Math::min));
            if (first.isEmpty()) {
                Thread.sleep(IDLE_MS);
                continue;
            }
            consumer.assign(first.keySet());
            first.forEach((partition, offset) -> {
                if (!offset.equals(sought.put(partition, offset))) {
                    consumer.seek(partition, offset);
                }
            });
            consumer.poll(Duration.ofSeconds(1)).forEach(this::onRecord);
        }
    }

    private void onRecord(ConsumerRecord<String, String> record) {
        cluster.ledger.shared().stream()
                .filter(topic -> topic.name.equals(record.topic()))
                .map(topic -> topic.stored(record.partition()).get(record.offset()))
                .filter(write -> write != null && write.isOwed())
                .forEach(write -> {
                    world.checkAlways(
                            write.value.equals(record.value()) && write.key.equals(record.key()),
                            "surviving records never change",
                            () -> write + " was read as " + record);
                    received.add(write);
                });
    }
}
