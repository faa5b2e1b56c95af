package io.braid.simulation.live;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.producer.ProducerRecord;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Follows keys from the cursors of their histories, and waits until a group has passed an offset. */
public final class ProjectionWorkload extends Actor implements Workload {
    public static final List<Bug> BUGS = List.of(new Bug(
            "group-wait-ends-early",
            "a wait ends although the group has not committed beyond its offset",
            "projections",
            cluster -> Probes.skip("io.braid.protocol.group.GroupTargets.isPassed", true)));

    static final String TOPIC = "projected";
    private static final String GROUP = "projection";
    private static final List<String> KEYS = List.of("a", "b", "c");

    private final Nodes nodes;
    private final List<HistoryFollower> followers = new ArrayList<>();
    private final List<TopicPartition> partitions = new ArrayList<>();

    /** The highest offset that the group has tried to commit. */
    private long sentOffset;

    public ProjectionWorkload(Cluster cluster) {
        super(cluster);
        nodes = new Nodes(cluster);
    }

    @Override
    public void start() throws Exception {
        int count = world.random("projections").pick(List.of(1, 3));
        cluster.topics.create(TOPIC, count, "key.index=true key.partitioner=murmur2 segment.ms=1000");
        IntStream.range(0, count).forEach(partition -> partitions.add(new TopicPartition(TOPIC, partition)));
        KEYS.subList(0, 2).forEach(key -> followers.add(new HistoryFollower(cluster, nodes, key)));
        for (String name : List.of("projected-writer-0", "projected-writer-1")) {
            world.spawnWriter(name, () -> keepWriting(name));
        }
        world.spawnWriter("projection-committer", this::keepCommitting);
        world.spawnWriter("projection-waiter", this::keepWaiting);
    }

    /** Overlapping transactions make a history pass offsets at which a stream must still wait. */
    private void keepWriting(String name) throws InterruptedException {
        SeededRandom random = world.random(name);
        while (world.isWriting()) {
            try (var producer = Cluster.braidProducer(cluster.bootstrap())
                    .transactionTimeout(Duration.ofSeconds(3))
                    .buildTransactional(name)) {
                while (world.isWriting()) {
                    producer.begin();
                    var unused = producer.send(new ProducerRecord<>(TOPIC, random.pick(KEYS), name));
                    Thread.sleep(random.below(600));
                    if (random.oneIn(4)) {
                        producer.abort();
                    } else {
                        producer.commit();
                    }
                }
            } catch (KafkaException | IllegalStateException e) {
                world.log(name + " replaces its producer: " + e);
                Thread.sleep(200);
            }
        }
    }

    private void keepCommitting() throws InterruptedException {
        SeededRandom random = world.random("projection-committer");
        var consumer = cluster.kafkaConsumer("group.id=" + GROUP, "default.api.timeout.ms=5000");
        while (world.isWriting()) {
            Thread.sleep(random.below(1_500));
            try {
                consumer.commitSync(nextCommit());
            } catch (KafkaException e) {
                world.log("the projection's commit failed: " + e);
            }
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> nextCommit() {
        sentOffset++;
        return partitions.stream().collect(Collectors.toMap(one -> one, one -> new OffsetAndMetadata(sentOffset)));
    }

    private Consumer<String, String> waiter() {
        return Consumer.builder(cluster.bootstrap(), Deserializer.string(), Deserializer.string())
                .build();
    }

    private void keepWaiting() {
        SeededRandom random = world.random("projection-waiter");
        try (var waiter = waiter()) {
            while (world.isWriting()) {
                long offset = sentOffset + random.below(2);
                boolean passed = hasPassed(waiter, offset, random.below(3_000));
                world.check(
                        !passed || sentOffset > offset,
                        "a wait ends only after a commit beyond its offset",
                        () -> "the wait for " + offset + " ended at " + sentOffset);
                world.tally.count(passed ? "group waits passed" : "group waits timed out");
            }
        }
    }

    private boolean hasPassed(Consumer<String, String> waiter, long offset, long waitMs) {
        try {
            waiter.awaitGroup(
                    GROUP,
                    partitions.stream().collect(Collectors.toMap(one -> one, one -> offset)),
                    Duration.ofMillis(waitMs));
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    @Override
    public void verify() throws Exception {
        Map<String, List<Long>> stored = new TreeMap<>();
        world.run("projection-scanner", "a scan of the projected topic, and a wait for its group", () -> {
            var ends = cluster.kafkaConsumer("default.api.timeout.ms=150000").endOffsets(partitions);
            var consumer = cluster.kafkaConsumer(
                    "group.id=" + GROUP,
                    "enable.auto.commit=false",
                    "isolation.level=read_committed",
                    "default.api.timeout.ms=150000",
                    "request.timeout.ms=5000");
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> stored.computeIfAbsent(record.key(), key -> new ArrayList<>())
                                .add(record.offset()));
            }
            try (var waiter = waiter()) {
                long offset = sentOffset;
                do { // a delayed commit can overwrite a later one
                    consumer.commitSync(nextCommit());
                } while (!hasPassed(waiter, offset, 5_000));
            }
        });
        for (HistoryFollower follower : followers) {
            List<Long> expected = stored.getOrDefault(follower.key, List.of());
            world.await(
                    "the last record of key " + follower.key,
                    () -> expected.isEmpty() || follower.received.contains(expected.get(expected.size() - 1)));
            world.check(
                    follower.received.equals(expected),
                    "a history and its stream have exactly the key's committed records",
                    () -> follower.key + " received " + follower.received + " instead of " + expected);
        }
    }
}
