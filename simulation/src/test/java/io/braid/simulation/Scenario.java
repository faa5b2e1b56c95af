package io.braid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import io.braid.log.config.FlushMode;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A cluster without random faults, for a scripted test. */
final class Scenario {
    private static final long LIMIT_MS = 30_000;

    final SimCluster cluster;

    private Scenario(Settings settings, Bug bug) {
        cluster = new SimCluster(7, settings, bug, null);
        cluster.start();
        until("the cluster is up", cluster::ready);
        until("every replica is in sync and some entries are committed", () -> image().shards().stream()
                .allMatch(shard -> shard.isr().size() == 3 && committed(shard.id()) > 8));
    }

    /** Three brokers on machines 3 to 5, controllers on 0 to 2. */
    static Scenario apart(FlushMode flush, Bug bug) {
        return new Scenario(new Settings(3, 3, true, 3, 2, 4, 1, flush, 2, false, false, Set.of(), 0), bug);
    }

    /** Brokers and controllers together on machines 0 to 2. */
    static Scenario together() {
        return new Scenario(
                new Settings(3, 3, false, 3, 2, 4, 1, FlushMode.REPLICATED, 2, false, false, Set.of(), 0), Bug.NONE);
    }

    /** Like {@link #apart}, with transactions over both shards. */
    static Scenario withTransactions() {
        return new Scenario(
                new Settings(
                        3, 3, true, 3, 2, 4, 1, FlushMode.REPLICATED, 2, false, false, Set.of(Feature.TRANSACTIONS), 0),
                Bug.NONE);
    }

    ClusterImage image() {
        return cluster.oracle.newestImage();
    }

    ShardImage shard(int id) {
        return image().shard(id).orElseThrow();
    }

    int leader(int shard) {
        return shard(shard).leader();
    }

    /** The broker that coordinates a transactional id. */
    int coordinator(String transactionalId) {
        TopicImage topic = image().topic(SimCluster.TRANSACTION_STATE_TOPIC).orElseThrow();
        return image().shardOf(topic, CoordinatorTopic.partitionOf(transactionalId, topic))
                .leader();
    }

    /** A broker that does not lead the shard. */
    int follower(int shard) {
        return shard(shard).replicas().stream()
                .filter(id -> id != leader(shard))
                .findFirst()
                .orElseThrow();
    }

    /** The number of committed entries in a shard. */
    int committed(int shard) {
        return cluster.oracle.shard(shard).committed().size();
    }

    /** The LSN after the last committed entry of a shard. */
    long committedLsn(int shard) {
        return Lsns.end(cluster.oracle.shard(shard).committed());
    }

    /** The number of entries in a broker's log. */
    int written(int broker, int shard) {
        return cluster.machine(broker).disk(shard).live().size();
    }

    long counted(String description) {
        return cluster.tally.counts().getOrDefault(description, 0L);
    }

    void run(long ms) {
        long end = cluster.timeline.nowUs() + ms * 1000;
        while (cluster.timeline.nowUs() < end) {
            cluster.timeline.step();
        }
    }

    /** Runs until the condition holds and returns the elapsed milliseconds. */
    long until(String description, BooleanSupplier met) {
        long since = cluster.timeline.nowUs();
        while (!met.getAsBoolean()) {
            cluster.timeline.step();
            assertThat(cluster.timeline.nowUs() - since).as(description).isLessThan(LIMIT_MS * 1000);
        }
        return (cluster.timeline.nowUs() - since) / 1000;
    }

    /** Cuts the links between a broker and the given machines in both directions. */
    void separate(int broker, List<Integer> others) {
        for (int other : others) {
            cluster.network.cut(broker, other);
            cluster.network.cut(other, broker);
        }
    }

    List<Integer> othersThan(int broker) {
        return IntStream.range(0, cluster.settings.firstClient())
                .filter(machine -> machine != broker)
                .boxed()
                .toList();
    }

    /** Heals all faults and waits until every acknowledged record is replicated and consumed. */
    void converge() {
        cluster.network.heal();
        cluster.markHealed();
        for (int id = 0; id < cluster.settings.firstClient(); id++) {
            if (cluster.isController(id)) {
                cluster.startController(id);
            }
            if (cluster.isBroker(id)) {
                cluster.startBroker(id);
            }
        }
        run(1_000);
        cluster.drain();
        Convergence convergence = new Convergence(cluster);
        until("the cluster has recovered", () -> convergence.missing().isEmpty());
        assertThat(image().shards()).noneMatch(Convergence::offline);
    }
}
