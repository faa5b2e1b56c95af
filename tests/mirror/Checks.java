import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Checks a migration with Kafka's own clients.
 *
 * <pre>
 * Checks read-only SOURCE TARGET   the target rejects a write to a mirrored topic
 * Checks promoted SOURCE TARGET    consumers read the same from both clusters; the group resumes; new producers lose nothing
 * </pre>
 */
final class Checks {
    private static final List<String> TOPICS = List.of("plain", "transactional", "trimmed", "late", "compacted");

    /** More than the load uses, so that the target assigns the ids of all the source's producers again. */
    private static final int NEW_PRODUCERS = 24;

    public static void main(String[] args) throws Exception {
        if (args[0].equals("read-only")) {
            writeIsRejected(args[2]);
            return;
        }
        for (String topic : TOPICS) {
            sameRecords(args[1], args[2], topic, "read_uncommitted");
            sameRecords(args[1], args[2], topic, "read_committed");
        }
        settingIsCopied(args[2]);
        groupResumes(args[1], args[2]);
        newProducersLoseNothing(args[2]);
    }

    private static void writeIsRejected(String target) throws InterruptedException {
        try (var producer = Clients.producer(target, Map.of())) {
            producer.send(new ProducerRecord<>("plain", "key", "rejected")).get();
            throw new IllegalStateException("the mirrored topic accepted a write");
        } catch (ExecutionException e) {
            Clients.require(e.getMessage().contains("braid mirror promote"), "unclear error: " + e);
            System.out.println("a write is rejected: " + e.getCause().getMessage());
        }
    }

    private static String text(ConsumerRecord<String, String> record) {
        List<String> headers = new ArrayList<>();
        record.headers().forEach(header -> headers.add(header.key() + "=" + new String(header.value())));
        return record.offset() + " " + record.timestampType() + " " + record.timestamp() + " " + record.key() + " "
                + record.value() + " " + headers;
    }

    private static void sameRecords(String source, String target, String topic, String isolation) {
        var expected = Clients.readAll(source, topic, isolation);
        var actual = Clients.readAll(target, topic, isolation);
        Clients.require(expected.keySet().equals(actual.keySet()), topic + " has partitions " + actual.keySet());
        int count = 0;
        for (int partition : expected.keySet()) {
            String where = topic + "-" + partition + " at " + isolation;
            Map<Long, String> there = byOffset(expected.get(partition));
            Map<Long, String> here = byOffset(actual.get(partition));
            if (topic.equals("compacted")) {
                // Each cluster compacts on its own schedule, which also removes aborted records.
                if (isolation.equals("read_committed")) {
                    Clients.require(
                            latest(expected.get(partition)).equals(latest(actual.get(partition))),
                            where + " has other latest values");
                }
                there.keySet().retainAll(here.keySet());
                here.keySet().retainAll(there.keySet());
            }
            there.forEach((offset, record) -> Clients.require(
                    record.equals(here.get(offset)), where + " has " + here.get(offset) + " instead of " + record));
            Clients.require(here.size() == there.size(), where + " has " + here.size() + " records, not " + there.size());
            count += here.size();
        }
        Clients.require(count > 0, topic + " is empty");
        System.out.println(topic + ": the same " + count + " records at " + isolation);
    }

    private static Map<Long, String> byOffset(List<ConsumerRecord<String, String>> records) {
        Map<Long, String> all = new TreeMap<>();
        records.forEach(record -> Clients.require(all.put(record.offset(), text(record)) == null, "repeated: " + record));
        return all;
    }

    private static Map<String, String> latest(List<ConsumerRecord<String, String>> records) {
        Map<String, String> values = new HashMap<>();
        records.forEach(record -> values.compute(record.key(), (key, old) -> record.value() == null ? null : text(record)));
        return values;
    }

    private static void settingIsCopied(String target) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", target))) {
            ConfigResource plain = new ConfigResource(ConfigResource.Type.TOPIC, "plain");
            String retention = admin.describeConfigs(List.of(plain)).all().get().get(plain).get("retention.ms").value();
            Clients.require(retention.equals("86400000"), "retention.ms of plain is " + retention);
        }
    }

    /** The group must read exactly the records that follow its last commit on the source. */
    private static void groupResumes(String source, String target) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> committed;
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", source))) {
            committed = admin.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata().get();
        }
        Clients.require(committed.values().stream().anyMatch(c -> c.offset() > 0), "the group committed " + committed);
        Set<String> unread = new HashSet<>();
        Clients.readAll(source, "plain", "read_uncommitted").forEach((partition, records) -> records.stream()
                .filter(r -> r.offset() >= committed.get(new TopicPartition("plain", partition)).offset())
                .forEach(r -> unread.add(partition + " " + text(r))));
        int count = unread.size();
        Clients.require(count > 0, "the group has no lag");
        try (KafkaConsumer<String, String> consumer =
                Clients.consumer(target, Map.of("group.id", "readers", "auto.offset.reset", "none"))) {
            consumer.subscribe(List.of("plain"));
            long deadlineNs = System.nanoTime() + Clients.LIMIT.toNanos();
            while (!unread.isEmpty()) {
                Clients.require(System.nanoTime() < deadlineNs, "the group did not read " + unread.size() + " records");
                consumer.poll(Clients.POLL)
                        .forEach(r -> Clients.require(unread.remove(r.partition() + " " + text(r)), "read again: " + r));
            }
        }
        System.out.println("the group resumed and read its remaining " + count + " records once");
    }

    /** A producer that receives the id of a copied batch must not have its first batches dropped as duplicates. */
    private static void newProducersLoseNothing(String target) throws Exception {
        Map<String, RecordMetadata> written = new HashMap<>();
        List<String> topics = List.of("plain", "transactional");
        for (int i = 0; i < NEW_PRODUCERS; i++) {
            boolean transactional = i % 4 == 3;
            try (var producer = Clients.producer(target, transactional ? Map.of("transactional.id", "new" + i) : Map.of())) {
                if (transactional) {
                    producer.initTransactions();
                    producer.beginTransaction();
                }
                for (String topic : topics) {
                    for (int partition = 0; partition < 3; partition++) {
                        String value = "new " + i + " " + topic + " " + partition;
                        written.put(value, producer.send(new ProducerRecord<>(topic, partition, "key", value)).get());
                    }
                }
                if (transactional) {
                    producer.commitTransaction();
                }
            }
        }
        int count = written.size();
        long deadlineNs = System.nanoTime() + Clients.LIMIT.toNanos();
        while (!written.isEmpty()) { // the last markers are written after the commit returns
            Clients.require(System.nanoTime() < deadlineNs, "acknowledged but not stored: " + written);
            for (String topic : topics) {
                Clients.readAll(target, topic, "read_committed").values().forEach(records -> records.forEach(r -> {
                    RecordMetadata acknowledged = written.remove(r.value());
                    Clients.require(acknowledged == null || acknowledged.offset() == r.offset(), "wrong offset: " + r);
                }));
            }
        }
        System.out.println(NEW_PRODUCERS + " new producers wrote " + count + " records, and none is missing");
    }
}
