package io.braid.simulation.views;

import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.cluster.World;
import io.braid.simulation.ledger.Write;
import io.braid.simulation.topics.TopicWriter;
import io.braid.simulation.views.ViewOracle.Sighting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Reads a view of the shared topics with a group and with consumers that seek, and compares it with the topics. */
public final class ViewWorkload extends Actor implements Workload {
    public static final List<Bug> BUGS = List.of(new Bug(
            "view-keeps-forged-headers",
            "a view keeps a producer's own source headers",
            "views",
            cluster -> Probes.skip("io.braid.broker.view.SourceHeaders.replaces", false)));

    static final String VIEW = "view-of-app";
    static final String PREFIX = "app.";
    private static final String GROUP = "view-readers";

    private final ViewOracle oracle;
    private final ViewLookups lookups;
    private final ExpiryOracle expiry;
    private final BitSet received = new BitSet();

    /** The records of the latest complete read. */
    private Set<Write> shown = Set.of();

    /** The errors about missed records that brokers have sent, and that no poll has thrown. They look like corruption. */
    private int notices;

    private int deletions;

    public ViewWorkload(Cluster cluster) {
        super(cluster);
        cluster.probes.after(
                "broker.handler.ClientSoftware.fetchError",
                (machine, call, sent) -> notices += sent.equals(call.argument(Short.class)) ? 0 : 1);
        cluster.probes.after("broker.shard.read.ReaderTrails.onDeletion", (machine, call, result) -> deletions++);
        oracle = new ViewOracle(cluster);
        expiry = new ExpiryOracle(cluster);
        lookups = new ViewLookups(cluster, oracle);
    }

    @Override
    public void start() throws Exception {
        cluster.topics.create(VIEW, -1, TopicImage.VIEW_OF + "=" + PREFIX, ViewImage.REORDERING + "=true");
        // The group must read later partitions from their start too, although auto.offset.reset is latest.
        world.await("the offsets of " + GROUP, () -> cluster.changes().rewind(GROUP, cluster.topics.partitions(VIEW)));
        expiry.onViewCreated();
        world.spawn(GROUP, this::follow);
        new TopicWriter(cluster, "view-writer").keepWriting(cluster.ledger.shared());
    }

    private void follow() throws InterruptedException {
        var consumer = cluster.kafkaConsumer(
                "group.id=" + GROUP,
                "isolation.level=read_committed",
                "metadata.max.age.ms=3000",
                "max.poll.interval.ms=" + World.JOIN_TIMEOUT_MS);
        consumer.subscribe(List.of(VIEW));
        while (true) {
            // A rebalance between two polls may rewind the consumer.
            Map<Integer, Long> positions = new HashMap<>();
            for (var record : poll(consumer, 1000, () -> true)) {
                Write write = oracle.onRecord(record, positions).write();
                checkCommitted(write);
                received.set(write.id);
            }
            Thread.sleep(200);
        }
    }

    /** Continues after the errors with which a view reports missed records. */
    private ConsumerRecords<String, String> poll(
            KafkaConsumer<String, String> consumer, long timeoutMs, BooleanSupplier mayMiss) {
        try {
            return consumer.poll(Duration.ofMillis(timeoutMs));
        } catch (KafkaException e) {
            if (!String.valueOf(e.getMessage()).startsWith("Encountered corrupt message")
                    || !mayMiss.getAsBoolean()
                    || notices-- == 0) {
                throw e;
            }
            world.tally.count("errors about missed records of a view");
            return ConsumerRecords.empty();
        }
    }

    private void checkCommitted(Write write) {

        world.check(
                write.mayBeCommitted(),
                "read_committed returns only committed records",
                () -> "the view returned " + write + ", whose transaction is " + write.decision.get());
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action("look up offsets of a view", 30, lookups::lookUp),
                new Action("seek in a view", 25, random -> world.spawn("view-seeker", () -> seek(random))));
    }

    private void seek(SeededRandom random) {
        boolean committed = random.oneIn(2);
        var consumer = cluster.kafkaConsumer(
                "isolation.level=" + (committed ? "read_committed" : "read_uncommitted"),
                "auto.offset.reset=none",
                "max.partition.fetch.bytes=" + random.pick(List.of(1, 4_000, 1 << 20)));
        TopicPartition partition = random.pick(cluster.topics.partitions(VIEW));
        NavigableMap<Long, Sighting> seen = oracle.seen(partition.partition());
        long offset = seen.isEmpty() ? 0 : random.between(0, seen.lastKey());
        Map<Integer, Long> positions = new HashMap<>(Map.of(partition.partition(), offset));
        consumer.assign(List.of(partition));
        consumer.seek(partition, offset);
        for (int polls = 0; polls < 12; polls++) {
            for (var record : poll(consumer, 300, () -> true)) {
                Write write = oracle.onRecord(record, positions).write();
                if (committed) {
                    checkCommitted(write);
                }
                world.tally.count("records read from a view after a seek");
            }
        }
    }

    @Override
    public void verify() throws Exception {
        world.awaitNone(() -> owed().filter(write -> !received.get(write.id))
                .limit(2)
                .map(write -> GROUP + " to receive " + write)
                .toList());
        cluster.topics.awaitReads(this::differences);
        expiry.verify(oracle, shown);
    }

    private Stream<Write> owed() {
        return cluster.ledger.owed(cluster.ledger.shared());
    }

    /** Reads the entire view. Retention may overtake a new reader only with a deletion during its read. */
    private List<ConsumerRecord<String, String>> readView() throws Exception {
        int deletionsBefore = deletions;
        return cluster.topics.read(
                List.of(VIEW),
                IsolationLevel.READ_UNCOMMITTED,
                consumer -> poll(consumer, 100, () -> deletions > deletionsBefore));
    }

    /** Compares the view with its topics. Deletions reach the leftovers of moves a few seconds late. */
    private List<String> differences() throws Exception {
        Set<Write> stored = new HashSet<>();
        cluster.topics
                .read(cluster.ledger.sharedNames())
                .forEach(record -> stored.add(cluster.ledger.find(record.value())));
        Map<Integer, Long> positions = new HashMap<>();
        List<Sighting> records = readView().stream()
                .map(record -> oracle.onRecord(record, positions))
                .toList();
        shown = records.stream().map(Sighting::write).collect(Collectors.toSet());
        owed().forEach(write -> world.check(shown.contains(write), "a view skips no record", write::toString));
        List<String> differences = new ArrayList<>();
        records.stream()
                .filter(record -> !stored.contains(record.write()))
                .forEach(record -> differences.add("the view to drop the deleted " + record));
        for (TopicPartition partition : cluster.topics.partitions(VIEW)) {
            if (differences.isEmpty()) {
                differences.addAll(lookups.differences(
                        partition,
                        records.stream()
                                .filter(record -> record.partition() == partition.partition())
                                .toList(),
                        world.random(partition.toString())));
            }
        }
        return differences;
    }
}
