package io.braid.simulation.coordinators;

import io.braid.broker.coordinator.CheckpointPass;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.ledger.TopicHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;

/** Plain and transactional offset commits, with limits so low that a few offsets reach the runs, overflow and checkpoints. */
public final class OffsetWorkload extends Actor implements Workload {
    private static final String GROUP = "committer";

    private final SeededRandom random;
    private final List<TopicHistory> topics = new ArrayList<>();
    private Committer committer;

    public OffsetWorkload(Cluster cluster) {
        super(cluster);
        random = world.random("offsets");
        cluster.set("offsets.retention.check.interval.ms=2000");
        Probes.skip(
                "io.braid.broker.group.store.OffsetStorage$Limits.of",
                new OffsetStorage.Limits(
                        Integer.MAX_VALUE,
                        random.pick(List.of(2, OffsetStorage.HEAP_OFFSETS)),
                        random.pick(List.of(2, OffsetStorage.HEAP_TOPICS)),
                        10));
        // Sweeps measure the lag of further offsets.
        Probes.around("io.braid.broker.group.service.GroupStats.count", call -> call.proceedWith(2, 20));
        Probes.around("io.braid.broker.coordinator.LogSnapshotter.onLoaded", call -> {
            Field minRecords = call.self().getClass().getDeclaredField("minRecords");
            minRecords.setAccessible(true);
            minRecords.setLong(call.self(), 50);
            return call.proceed();
        });
        Probes.after("io.braid.broker.group.store.CheckpointSchedule.onPassed", call -> {
            if (call.argument(CheckpointPass.Result.class).checkpoint().isPresent()) {
                world.tally.count("offset checkpoints on followers");
            }
        });
        Probes.after("io.braid.broker.group.service.FollowerCheckpoints$Follower.onFailed", call -> {
            Exception reason = call.argument(Exception.class);
            world.check(
                    reason instanceof IOException
                            || reason instanceof UncheckedIOException
                            || reason instanceof CorruptRecordException,
                    "only I/O fails a follower's checkpoint",
                    reason::toString);
        });
    }

    @Override
    public void start() throws Exception {
        for (int partitions : List.of(5, 1, random.oneIn(4) ? 600 : 70)) {
            topics.add(cluster.topics.createChecked("committed." + partitions, partitions));
        }
        topics.addAll(cluster.ledger.shared());
        cluster.admin().listConsumerGroupOffsets(GROUP).all().get(); // Creates the offsets topic.
        committer = new Committer(cluster, GROUP, topics);
        world.spawnWriter(GROUP, committer::run);
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action("page through offsets", 15, unused -> new GroupOperator(cluster, GROUP).page()),
                new Action("re-create a topic with offsets", 5, unused -> {
                    TopicHistory topic = topics.get(0);
                    topic.topicPartitions().forEach(one -> committer.history.onChange(one, OffsetHistory.NONE, false));
                    cluster.changes().delete(topic.name);
                    cluster.topics.create(topic.name, topic.partitions);
                }));
    }
}
