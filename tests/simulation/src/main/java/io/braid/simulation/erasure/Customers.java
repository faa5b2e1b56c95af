package io.braid.simulation.erasure;

import io.braid.image.TopicImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;

/** Writes the records that erasures remove or must spare, and reads them back. */
final class Customers extends Actor {
    static final String PREFIX = "customers.";
    static final String ORDERS = PREFIX + "orders";
    static final String PROFILES = PREFIX + "profiles";

    /** These topics are written only once, and are erased entirely. */
    static final List<String> IDLE = List.of(PREFIX + "a.1", PREFIX + "a.2", PREFIX + "b.1", PREFIX + "b.2");

    private static final int KEYS = 8;
    private static final int TRANSACTION_TIMEOUT_MS = 15_000;

    final List<MarkedRecord> records = new ArrayList<>();

    final boolean allowsTombstones = world.random("tombstones").oneIn(2);

    /** The keys whose tombstone no later erasure can have removed. */
    final Set<String> tombstones = new TreeSet<>();

    private final SeededRandom random;
    private final List<String> keys = new ArrayList<>();

    Customers(Cluster cluster) {
        super(cluster);
        random = world.random("customers");
        Stream.generate(() -> Markers.next(random)).limit(KEYS).forEach(keys::add);
    }

    void start() throws Exception {
        // The search decompresses only zstd, so no other codec may become the topics' default.
        cluster.topics.create(
                ORDERS,
                3,
                "compression.type=producer",
                "key.index=" + random.oneIn(2),
                "key.partitioner=" + (allowsTombstones ? "murmur2" : "none"));
        cluster.topics.create(
                PROFILES,
                2,
                "compression.type=producer",
                "cleanup.policy=compact",
                "max.compaction.lag.ms=" + random.pick(List.of("3000", "3600000")));
        for (String topic : IDLE) {
            cluster.topics.create(topic, 1, "compression.type=producer");
        }
        world.spawnWriter("customer-writer", this::write);
        world.await(
                "the records of the idle topics",
                () -> records.stream().anyMatch(record -> !IDLE.contains(record.topic)));
        world.spawnWriter("customer-transactor", this::transact);
    }

    /** Selects the customer of an erasure. Half of the customers keep writing afterward. */
    String leave(SeededRandom choices) {
        int index = choices.below(KEYS);
        return choices.oneIn(2) ? keys.get(index) : keys.set(index, Markers.next(choices));
    }

    private void write() throws InterruptedException {
        try (KafkaProducer<String, String> producer =
                cluster.kafkaProducer("compression.type=" + random.pick(List.of("none", "zstd")))) {
            IDLE.forEach(topic -> decide(send(producer, topic), Write.Decision.COMMITTED));
            producer.flush();
            while (world.isWriting()) {
                decide(send(producer, random.oneIn(3) ? PROFILES : ORDERS), Write.Decision.COMMITTED);
                Thread.sleep(random.between(10, 600));
            }
        }
    }

    /** Keeps some transactions open for longer than an erasure takes. */
    private void transact() throws InterruptedException {
        while (world.isWriting()) {
            KafkaProducer<String, String> producer = cluster.kafkaProducer(
                    "transactional.id=customers", "transaction.timeout.ms=" + TRANSACTION_TIMEOUT_MS);
            try {
                producer.initTransactions();
                while (world.isWriting()) {
                    transactOnce(producer);
                }
            } catch (KafkaException e) {
                world.log("the transaction failed: " + e);
                Thread.sleep(500);
            }
            producer.close(Duration.ZERO);
        }
    }

    private void transactOnce(KafkaProducer<String, String> producer) throws InterruptedException {
        producer.beginTransaction();
        List<MarkedRecord> sent = send(producer, random.oneIn(4) ? PROFILES : ORDERS);
        long endMs = world.nowMs() + random.between(100, random.oneIn(3) ? 10_000 : 1_000);
        while (world.isWriting() && world.nowMs() < endMs) {
            Thread.sleep(100);
        }
        if (random.oneIn(3)) {
            decide(sent, Write.Decision.ABORTED);
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            decide(sent, Write.Decision.COMMITTED);
        }
    }

    private static void decide(List<MarkedRecord> sent, Write.Decision decision) {
        sent.forEach(record -> record.decision = decision);
    }

    private List<MarkedRecord> send(KafkaProducer<String, String> producer, String topic) {
        List<MarkedRecord> sent = new ArrayList<>();
        for (long left = random.between(1, 6); left > 0; left--) {
            MarkedRecord record = new MarkedRecord(topic, keyIn(topic, random.pick(keys)), Markers.next(random));
            if (topic.equals(PROFILES)) {
                allowCompaction(record);
            }
            records.add(record);
            sent.add(record);
            var unused = producer.send(
                    new ProducerRecord<>(topic, record.key, record.value),
                    (stored, failure) -> record.offset = failure == null ? stored.offset() : -1);
        }
        return sent;
    }

    /** Returns a customer's key in a topic. It differs between topics, so that its marker must vanish with one erasure. */
    String keyIn(String topic, String customer) {
        return Markers.next(world.random(topic + customer));
    }

    private void allowCompaction(MarkedRecord newest) {
        for (MarkedRecord earlier : records) {
            if (earlier.key.equals(newest.key)) {
                earlier.removable = true;
                newest.removable |= earlier.offset < 0; // The other producer's record may still be stored after it.
            }
        }
    }

    /** Reads the remaining topics of the cluster or its standby with {@code read_committed}. */
    void verify(Cluster site) throws Exception {

        site.topics.awaitReads(() -> {
            List<String> topics = site.image().topicsWithPrefix(PREFIX).stream()
                    .map(TopicImage::name)
                    .sorted()
                    .toList();
            Map<String, Long> offsets = new HashMap<>();
            Set<String> missing = new TreeSet<>(tombstones);
            for (ConsumerRecord<String, String> read : site.topics.read(topics, IsolationLevel.READ_COMMITTED)) {
                if (read.value() == null) {
                    missing.remove(read.key());
                    continue;
                }
                world.check(
                        offsets.put(read.value(), read.offset()) == null,
                        "a retry after an erasure is stored once",
                        read::toString);
            }
            for (MarkedRecord record : records) {
                world.check(
                        !offsets.containsKey(record.value)
                                || (!record.erased && record.decision != Write.Decision.ABORTED),
                        "consumers receive no erased or aborted record",
                        () -> site.name + " has " + record);
            }
            if (!missing.isEmpty()) {
                return List.of(site.name + " to return the tombstones of " + missing);
            }
            return records.stream()
                    .filter(record -> record.mustSurvive() && offsets.getOrDefault(record.value, -1L) != record.offset)
                    .map(record -> site.name + " to return the unerased record " + record)
                    .toList();
        });
    }
}
