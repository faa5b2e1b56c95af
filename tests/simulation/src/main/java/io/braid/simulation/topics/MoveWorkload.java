package io.braid.simulation.topics;

import io.braid.controller.Command;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.ledger.TopicHistory;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** Moves partitions to shared and pinned shards, changes their replication factor, and redirects and cancels moves. */
public final class MoveWorkload extends Actor implements Workload {
    public static final List<Bug> BUGS = List.of(
            new Bug(
                    "move-without-pause",
                    "a partition accepts writes after it was handed over to another shard",
                    "moves",
                    cluster -> {
                        Probes.skip("io.braid.broker.shard.ShardMoves.holds", false);
                        Probes.skip("io.braid.broker.shard.ShardMoves.isWritable", true);
                    }),
            new Bug(
                    "move-without-epoch-offset",
                    "a moved partition's batches get the leader epoch of its new shard",
                    "moves",
                    cluster -> Probes.skip("io.braid.broker.shard.ShardMoves.epochOffset", 0)));

    private TopicWriter writer;

    public MoveWorkload(Cluster cluster) {
        super(cluster);
        new MoveOracle(cluster).install();
        int chunkBytes = world.random("moves").pick(List.of(2 << 10, 16 << 10, 1 << 20));
        Probes.around(
                "io.braid.broker.shard.ShardMoves.read",
                call -> call.proceedWith(3, Math.min(chunkBytes, (int) call.arguments()[3])));
        // A switch lasts a few milliseconds, which the other writers rarely hit.

        cluster.probes.after("broker.move.Departure.onResponse", (machine, call, result) -> {
            if (writer != null && world.isWriting() && call.field("proposed", Object.class) != null) {
                writeTo(
                        call.field("key", CopyKey.class).topicId(),
                        call.field("relocation", Relocation.class).partition());
            }
        });
    }

    private void writeTo(Uuid topicId, int partition) {
        String name = cluster.image().topic(topicId).map(TopicImage::name).orElse("");
        for (TopicHistory topic : cluster.ledger.shared()) {
            if (topic.name.equals(name) && partition < topic.partitions) {
                writer.send(topic, partition);
            }
        }
    }

    @Override
    public void start() {
        writer = new TopicWriter(cluster, "move-writer");
    }

    @Override
    public List<Action> actions() {
        return List.of(new Action("move partitions", 50, this::move));
    }

    private void move(SeededRandom random) throws InterruptedException {
        List<TopicImage> topics = Stream.of(
                        "accounts.", "app.", "customers.", "jobs.", "keyed.", "mqtt.", "__mqtt", "table", "temporary.")
                .flatMap(prefix -> cluster.image().topicsWithPrefix(prefix).stream())
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
        TopicImage topic = random.pick(topics);
        int[] partitions = random.ints(random.between(1, 3), 0, topic.partitionCount())
                .distinct()
                .toArray();
        // Connects the writer to the leaders.
        Arrays.stream(partitions).forEach(partition -> writeTo(topic.id(), partition));
        MoveStep.Action next = target(topic, random);
        do {
            MoveStep.Action action = next;
            cluster.topics.submit(
                    new Command.MovePartitions(Arrays.stream(partitions)
                            .mapToObj(partition -> new MoveStep(topic.id(), partition, action))
                            .toList()),
                    random);
            Thread.sleep(random.between(0, 150));
            next = random.oneIn(2) ? new MoveStep.Cancel() : target(topic, random);
        } while (random.oneIn(3));
    }

    /** Never selects a single replica, which could lose records in the faults of a run. */
    private MoveStep.Action target(TopicImage topic, SeededRandom random) {
        int factor = (int) random.between(2, 3);
        if (random.oneIn(8)) {
            return new MoveStep.ToReplicationFactor(factor);
        }
        if (random.oneIn(4)) {
            return new MoveStep.ToReplicas(random.ints(1, cluster.machines.size() + 1)
                    .distinct()
                    .limit(factor)
                    .boxed()
                    .toList());
        }
        List<ShardImage> pool = cluster.image().shards().stream()
                .filter(shard -> shard.poolId() == topic.placements().last().poolId())
                .toList();
        return new MoveStep.ToShard(random.pick(pool).id(), false);
    }

    @Override
    public void drain() throws Exception {

        world.awaitNone(() -> unfinishedMoves(cluster.image()));
    }

    /** Describes the moves in progress, and the leftovers that no view reads. */
    static List<String> unfinishedMoves(ClusterImage image) {
        return image.relocatedTopics().stream()
                .flatMap(topic -> topic.relocations().sorted().stream()
                        .filter(relocation -> relocation.move().isPresent()
                                || relocation.leftovers().stream()
                                        .anyMatch(leftover -> !leftover.isViewed()
                                                || image.viewCovering(topic.name())
                                                        .isEmpty()))
                        .map(relocation -> topic.name() + " to finish " + relocation))
                .toList();
    }
}
