package io.braid.simulation.run;

import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.ledger.Write;
import java.util.List;
import java.util.Map;

/** The steps of a {@link Scenario}. Each blocks until it is complete. */
public record Script(Cluster cluster, List<Action> actions) {
    private static final long EVENT_TIMEOUT_MS = 8_000;

    /** Waits until the leader of {@link #shard} has acknowledged another record. */
    void write() throws Exception {
        Map<Long, Write> stored = cluster.ledger.shared().get(0).stored(0);
        int before = stored.size();
        cluster.world.await("a record", () -> stored.size() > before);
    }

    void pause(long ms) throws InterruptedException {
        Thread.sleep(ms);
    }

    /** Returns the topic that every run writes to. */
    TopicImage topic() {
        return cluster.image().topic("app.main").orElseThrow();
    }

    /** Returns the shard of the first partition that every run writes to. */
    ShardImage shard() {
        return cluster.image().shardOf(topic(), 0);
    }

    Machine leader() {
        return cluster.machine(shard().leader());
    }

    /** Waits until all nodes serve and all replicas are in sync. */
    void awaitHealth() throws Exception {
        cluster.awaitServing();
        cluster.world.await(
                "all replicas to be in sync",
                () -> cluster.image().shards().stream()
                        .allMatch(shard -> shard.isr().containsAll(shard.replicas())));
    }

    /** Repeats an action of a feature until the run has counted an event. */
    void repeatUntil(String event, String name) throws Exception {
        Action action = actions.stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow();
        SeededRandom random = cluster.world.random(name);
        cluster.world.await(event, () -> {
            action.body().run(random);
            return hasCounted(event);
        });
    }

    /** Waits until the run has counted an event. */
    void await(String event) throws Exception {
        cluster.world.awaitNone(
                "a scenario reaches its event", EVENT_TIMEOUT_MS, () -> hasCounted(event) ? List.of() : List.of(event));
    }

    private boolean hasCounted(String event) {
        return cluster.world.tally.counts().containsKey(event);
    }
}
