package io.braid.simulation.replication;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.topics.TopicWriter;
import java.util.List;

/** Writes to more partitions than the state cache holds, so that replicas flush, evict and load their rows. */
public final class ColdStateWorkload extends Actor implements Workload {
    private static final String NAME = "cold";
    private static final int PARTITIONS = 200;
    private static final int HOT_PARTITIONS = 3;
    private static final int BURST_RECORDS = 25;

    private final SeededRandom random;
    private TopicHistory topic;
    private TopicWriter writer;

    public ColdStateWorkload(Cluster cluster) {
        super(cluster);
        random = world.random(NAME);
        cluster.set("state.cache.bytes=" + random.pick(List.of(16 << 10, 24 << 10)));
        cluster.probes.before(
                "log.table.RowPrefetch.read", (machine, call, result) -> Thread.sleep(random.between(1, 20)));
    }

    @Override
    public void start() throws Exception {
        topic = cluster.topics.createChecked(NAME, PARTITIONS);
        writer = new TopicWriter(cluster, "cold-producer");
        SimProcess.current().start("cold-bursts", () -> {
            while (world.isWriting()) {
                sendBurst();
                Thread.sleep(random.between(1, 1_500));
            }
        });
    }

    /** The last record needs only cached rows, and arrives while the others may still wait for theirs. */
    private void sendBurst() throws InterruptedException {
        int hot = random.below(HOT_PARTITIONS);
        writer.send(topic, hot);
        for (int i = 0; i < BURST_RECORDS; i++) {
            writer.send(topic, random.below(PARTITIONS));
        }
        Thread.sleep(random.between(3, 6));
        writer.send(topic, hot);
    }

    @Override
    public void verify() throws Exception {
        cluster.topics.readChecked(topic);
    }
}
