package io.braid.simulation.topics;

import io.braid.image.TopicImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Requests;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.kernel.SimProcess;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Writes to empty topics around the time at which their leaders delete them. */
public final class EmptyTopicWorkload extends Actor implements Workload {
    private static final String PREFIX = "idle.";
    private static final int PRODUCE_VERSION = 13;
    private static final int ROUNDS_MS = 3_000;

    /** The partitions that may have a record, and whether it was acknowledged. */
    private final Map<TopicPartition, Boolean> written = new LinkedHashMap<>();

    private CompletableFuture<Void> nextClosing = new CompletableFuture<>();
    private int created;

    public EmptyTopicWorkload(Cluster cluster) {
        super(cluster);
        Probes.after("io.braid.broker.shard.append.ClosedTopics.close", call -> {
            CompletableFuture<Void> closing = nextClosing;
            nextClosing = new CompletableFuture<>();
            closing.complete(null);
        });
    }

    @Override
    public void start() throws Exception {
        cluster.topics.set(PREFIX + "*", "auto.create.topics.enable", false);
        cluster.topics.set(PREFIX + "*", "empty.topic.retention.ms", 500);
    }

    @Override
    public List<Action> actions() {
        return List.of(new Action("write to an empty topic", 50, this::write));
    }

    private void write(SeededRandom random) throws Exception {
        TopicImage topic = cluster.topics.create(PREFIX + created++, (int) random.between(1, 3));
        SimProcess.current()
                .runtime()
                .completeOnTimeout(nextClosing.copy(), null, random.between(0, 2 * ROUNDS_MS))
                .get();
        TopicPartition partition = new TopicPartition(topic.name(), random.below(topic.partitionCount()));
        var record = new SimpleRecord(SimProcess.current().clock().wallMs(), new byte[1]);
        var request = Requests.produce(
                topic, partition.partition(), MemoryRecords.withRecords(Compression.NONE, record), ROUNDS_MS);
        boolean stored = world.succeeds(
                "write to " + partition,
                cluster.topics
                        .leaderOf(topic, partition.partition())
                        .request(request, PRODUCE_VERSION, ProduceResponseData.class)
                        .thenApply(Requests::resultOf)
                        .thenAccept(result -> Errors.forCode(result.errorCode()).maybeThrow()));
        world.tally.count(stored ? "empty topics saved by a write" : "writes to empty topics failed");
        written.put(partition, stored);
        if (stored && random.oneIn(2)) {
            Thread.sleep(ROUNDS_MS);
            checkExists(partition);
            written.put(partition, false);
            if (cluster.changes().deleteRecords(partition, 1)) {
                written.remove(partition);
            }
        }
    }

    private void checkExists(TopicPartition partition) {
        world.check(
                cluster.image().topic(partition.topic()).isPresent(),
                "only empty topics are deleted",
                () -> partition + " had an acknowledged record");
    }

    @Override
    public void verify() throws Exception {
        Set<String> kept = written.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        world.awaitNone(() -> cluster.image().topicsWithPrefix(PREFIX).stream()
                .filter(topic -> !kept.contains(topic.name()))
                .map(topic -> "the deletion of the empty topic " + topic.name())
                .toList());
        written.keySet().stream().filter(written::get).forEach(this::checkExists);
    }
}
