package io.braid.simulation.operators;

import io.braid.image.TopicLimits;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.ledger.TopicHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/** Makes ordinary administrative changes while the other features run. */
public final class OperatorWorkload extends Actor implements Workload {
    /** Each quota is high enough for the load, and at most throttles its bursts. */
    private static final List<Quota> QUOTAS = List.of(
            new Quota("client-id", null, "producer_byte_rate", 50_000),
            new Quota("client-id", null, "consumer_byte_rate", 200_000),
            new Quota("user", "ANONYMOUS", "request_percentage", 200),
            new Quota("client-id", null, "controller_mutation_rate", 1_000),
            new Quota("ip", null, "connection_creation_rate", 50),
            new Quota("topic-prefix", "app.", "producer_byte_rate", 100_000),
            new Quota("topic-prefix", "app.", TopicLimits.PARTITIONS, 100_000),
            new Quota("topic-prefix", "app.", TopicLimits.STORED_BYTES, 1e9));

    private final SettingChanges settings;
    private final Queries queries;
    private final Upgrades upgrades;

    /** @param name null for the default entity */
    private record Quota(String type, String name, String key, double lowest) {}

    public OperatorWorkload(Cluster cluster) {
        super(cluster);
        settings = new SettingChanges(cluster);
        queries = new Queries(cluster);
        upgrades = new Upgrades(cluster);
    }

    @Override
    public void start() throws Exception {
        cluster.topics.create(SettingChanges.IDLE, 1);
        queries.start();
    }

    @Override
    public List<Action> actions() {
        List<Action> actions = new ArrayList<>(settings.actions());
        actions.add(new Action("add partitions to a shared topic", 15, this::addPartitions));
        actions.add(new Action("change a quota", 15, this::changeQuota));
        actions.add(new Action("request an election", 5, this::elect));
        actions.add(new Action("raise metadata.version", 15, upgrades::raise));
        actions.add(new Action("send queries", 100, queries::sendAny));
        return actions;
    }

    private void addPartitions(SeededRandom random) throws InterruptedException {
        TopicHistory topic = random.pick(cluster.ledger.shared());
        int count = cluster.image().topic(topic.name).orElseThrow().partitionCount() + 1 + random.below(3);
        if (cluster.changes().grow(topic, count)) {
            world.tally.count("shared topics grown");
        }
    }

    private void changeQuota(SeededRandom random) throws InterruptedException {
        Quota quota = random.pick(QUOTAS);
        Double value = random.oneIn(4) ? null : quota.lowest * random.between(1, 3);
        if (cluster.changes().setQuota(quota.type, quota.name, quota.key, value)) {
            world.tally.count("quotas changed");
        }
    }

    private void elect(SeededRandom random) throws InterruptedException {
        TopicPartition partition = random.pick(
                random.pick(cluster.ledger.shared()).topicPartitions().toList());
        world.succeeds(
                "elect the preferred leader of " + partition,
                cluster.admin()
                        .electLeaders(ElectionType.PREFERRED, Set.of(partition))
                        .all());
    }

    @Override
    public void heal() throws Exception {
        upgrades.finish();
        settings.verifyAndUnset(world.random("final settings"));
    }

    @Override
    public void verify() throws Exception {
        queries.verify(world.random("final queries"));
    }
}
