package io.braid.simulation.queues;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.queue.core.WideTopics;
import io.braid.client.RecordHeader;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.protocol.message.ShareExtensions;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The topics of three tenants, and a producer whose records have delays. */
final class Jobs extends Actor {
    static final String PREFIX = "jobs.";
    static final long MALFORMED = Long.MAX_VALUE;
    private static final long DAY_MS = 86_400_000;

    final List<TopicHistory> topics = new ArrayList<>();
    private final SeededRandom random;

    /** Whether the brokers accept any delay, as earlier releases did. */
    private final boolean storesInvalidDelays;

    private final Map<Integer, Long> dueTimes = new HashMap<>();

    /** The last record that is due only after the run, or null. All such records are in the first partition of the first topic. */
    private Write distant;

    private final Deque<TopicHistory> grown = new ArrayDeque<>();

    Jobs(Cluster cluster) {
        super(cluster);
        random = world.random("jobs");
        storesInvalidDelays = random.oneIn(2);
        if (storesInvalidDelays) {
            Probes.skip("io.braid.broker.produce.RecordRules.findInvalidDelays", List.of());
        }
    }

    void start() throws Exception {
        create("a.reminders", 1);
        create("b.mail", 2);
        create(
                "c.images",
                random.pick(List.of(1, WideTopics.MAX_NARROW_PARTITIONS, WideTopics.MAX_NARROW_PARTITIONS + 1)));
        world.spawnWriter("jobs", this::produce);
    }

    private void create(String name, int partitions) throws Exception {
        cluster.createTopic(PREFIX + name, partitions);
        topics.add(cluster.ledger.add(PREFIX + name, partitions));
    }

    /** Returns the time in a record's header, 0 without one, or {@link #MALFORMED}. */
    long dueMs(Write write) {
        return dueTimes.getOrDefault(write.id, 0L);
    }

    private void produce() throws InterruptedException {
        try (Producer<String, String> producer =
                Cluster.braidProducer(cluster.bootstrap()).build()) {
            while (world.isWriting()) {
                // A new partition gets the next records, as it would from a busy producer.
                int choices = grown.isEmpty() ? 6 : 1;
                TopicHistory topic = grown.isEmpty() ? random.pick(topics) : grown.remove();
                int partition = topic.partitions - 1 - random.below(Math.min(choices, topic.partitions));
                for (long left = random.between(1, random.oneIn(10) ? 16 : 4); left > 0; left--) {
                    Write write = cluster.ledger.newWrite("jobs", topic, partition, random);
                    long nowMs = SimProcess.current().clock().wallMs();
                    producer.send(
                            new ProducerRecord<>(
                                    topic.name,
                                    OptionalInt.of(partition),
                                    OptionalLong.of(nowMs),
                                    write.key,
                                    write.value,
                                    random.oneIn(3) ? List.of(delay(write, nowMs)) : List.of()),
                            (stored, failure) -> {
                                world.check(
                                        failure == null, "every record is acknowledged", () -> write + ": " + failure);
                                cluster.ledger.onStored(write, failure == null ? stored.offset() : -1);
                            });
                }
                Thread.sleep(random.between(100, 2_000));
            }
            producer.flush();
            if (!storesInvalidDelays) {
                sendInvalidDelay(producer);
            }
        }
    }

    private void sendInvalidDelay(Producer<String, String> producer) {
        producer.send(
                new ProducerRecord<>(
                        topics.get(0).name,
                        OptionalInt.of(0),
                        OptionalLong.empty(),
                        "invalid",
                        "invalid",
                        List.of(header(ShareExtensions.DELIVER_AFTER, "soon", "30d"))),
                (stored, failure) ->
                        world.check(failure != null, "an invalid delay is rejected", () -> "stored " + stored));
        producer.flush();
    }

    private RecordHeader delay(Write write, long nowMs) {
        if (storesInvalidDelays && random.oneIn(8)) {
            dueTimes.put(write.id, MALFORMED);
            return header(ShareExtensions.DELIVER_AT, "tomorrow", "2023-11-15T10:00:00");
        }
        long delayMs = 1000 * random.between(1, random.oneIn(5) ? 6 : 2);
        if (write.topic.equals(topics.get(0)) && random.oneIn(3)) {
            delayMs = storesInvalidDelays && random.oneIn(2)
                    ? 30 * DAY_MS
                    : DAY_MS; // The longer delay exceeds the retention.
            distant = write;
        }
        long dueMs = nowMs + delayMs;
        dueTimes.put(write.id, dueMs);
        return random.oneIn(2)
                ? header(ShareExtensions.DELIVER_AFTER, delayMs, delayMs / 1000 + "s", Duration.ofMillis(delayMs))
                : header(ShareExtensions.DELIVER_AT, dueMs, dueMs / 1000 + 1, Instant.ofEpochMilli(dueMs));
    }

    private RecordHeader header(String key, Object... forms) {
        return new RecordHeader(key, random.pick(List.of(forms)).toString().getBytes(UTF_8));
    }

    /** Returns whether a queue may set the record aside without a delivery, because its delay is malformed or exceeds the retention. */
    boolean hasInvalidDelay(Write write) {
        return dueMs(write) > SimProcess.current().clock().wallMs() + 7 * DAY_MS;
    }

    void addPartitions(SeededRandom choices) throws InterruptedException {
        TopicHistory topic = choices.pick(topics.subList(1, topics.size()));
        int count = topic.partitions + 1 + choices.below(2);
        if (cluster.changes().grow(topic, count)) {
            grown.add(topic);
        }
    }

    void deleteRecords(SeededRandom choices) throws InterruptedException {
        List<Write> stored = cluster.ledger.owed(topics).toList();
        if (!stored.isEmpty()) {
            deleteThrough(choices.pick(stored));
        }
    }

    private boolean deleteThrough(Write last) throws InterruptedException {

        return cluster.changes().deleteRecords(last.topic, last.partition, last.offset() + 1);
    }

    /** Deletes the records that would block their keys beyond the run. */
    void drain() throws Exception {

        world.await("the deletion of distant jobs", () -> distant == null || deleteThrough(distant));
    }
}
