package io.braid.simulation.archive;

import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.Ledger;
import io.braid.simulation.ledger.Write;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads topics from the start, and compares them with the ledger of their originals.
 *
 * @param prefix precedes the original names
 */
record CopyReader(Cluster cluster, Ledger ledger, String prefix) {
    /** Requires these records at their original offsets, and no uncommitted ones. */
    void require(List<Write> owed) throws Exception {
        Map<TopicPartition, NavigableMap<Long, Write>> left = new HashMap<>();
        owed.forEach(write -> left.computeIfAbsent(
                        new TopicPartition(prefix + write.topic.name, write.partition), partition -> new TreeMap<>())
                .put(write.offset(), write));
        if (left.isEmpty()) {
            return;
        }
        SimProcess reader = cluster.world.spawn("archive-reader", () -> {
            KafkaConsumer<String, String> consumer =
                    cluster.kafkaConsumer("auto.offset.reset=earliest", "isolation.level=read_committed");
            consumer.assign(left.keySet());
            while (true) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record ->
                                onRecord(record, left.get(new TopicPartition(record.topic(), record.partition()))));
            }
        });
        cluster.world.awaitNone(() -> left.values().stream()
                .flatMap(writes -> writes.values().stream().limit(1))
                .map(this::describe)
                .toList());
        reader.kill();
    }

    private void onRecord(ConsumerRecord<String, String> record, NavigableMap<Long, Write> left) {
        left.remove(record.offset());
        cluster.world.check(
                left.lowerKey(record.offset()) == null,
                "archived and restored topics are complete",
                () -> "a reader skipped " + describe(left.firstEntry().getValue()));
        if (record.value() != null) {
            Write write = ledger.onRead(
                    record.topic().substring(prefix.length()), record.partition(), record.offset(), record.value());

            cluster.world.check(
                    write.mayBeCommitted(),
                    "a restore commits no transaction",
                    () -> describe(write) + " is " + write.decision.get());
        }
    }

    private String describe(Write write) {
        return write + " in " + prefix + write.topic.name + " of cluster " + cluster.name;
    }
}
