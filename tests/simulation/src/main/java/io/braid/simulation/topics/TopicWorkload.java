package io.braid.simulation.topics;

import io.braid.log.SharedLog;
import io.braid.log.table.PartitionTable;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.ledger.TopicHistory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/** Creates topics, writes to them immediately, deletes them while a producer writes, and reuses their names. */
public final class TopicWorkload extends Actor implements Workload {
    private final Deque<String> unusedNames = new ArrayDeque<>(List.of("temporary.a", "temporary.b"));
    private final Set<Uuid> deleted = new TreeSet<>();
    /** The replicas that had rows of a deleted topic in their latest retention check. */
    private final Set<String> holders = new TreeSet<>();

    private boolean verifying;
    private int created;

    public TopicWorkload(Cluster cluster) {
        super(cluster);
        // Every replica runs retention checks, on the thread that owns its tables.
        cluster.probes.after("broker.shard.retention.ShardRetention.start", (machine, call, result) -> {
            if (verifying) {
                findDeleted(machine, call.field("log", SharedLog.class).partitions());
            }
        });
    }

    private void findDeleted(Machine machine, PartitionTable rows) {
        for (Uuid id : deleted) {
            if (!rows.allOfTopicMatch(id.getMostSignificantBits(), id.getLeastSignificantBits(), row -> false)) {
                holders.add(machine + " to drop the data of topic " + id);
            }
        }
    }

    @Override
    public void start() throws Exception {
        cluster.topics.set("temporary.*", "auto.create.topics.enable", false);
    }

    @Override
    public List<Action> actions() {
        return List.of(new Action("create and delete a topic", 30, random -> {
            String name = unusedNames.poll();
            if (name != null) {
                use(name, random);
                unusedNames.push(name);
            }
        }));
    }

    private void use(String name, SeededRandom random) throws Exception {
        // A creation that timed out may have taken effect after the last deletion.
        cluster.topics.delete(name, deleted::add);
        int wanted = (int) (random.oneIn(4) ? random.between(200, 600) : random.between(1, 4));
        TopicHistory topic = cluster.topics.createChecked(name, wanted);
        TopicWriter writer = new TopicWriter(cluster, "topic-writer-" + created++);
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < topic.partitions + 10; i++) {
                writer.send(topic, random.below(topic.partitions));
            }
            Thread.sleep(random.between(0, random.oneIn(3) ? 6_000 : 300));
        }
        writer.flush();
        cluster.topics.readChecked(topic);
        // This record has a separate history, because a late creation could receive it.
        writer.send(cluster.ledger.add(name, 1), 0);
        cluster.topics.delete(name, deleted::add);
        writer.kill();
        world.tally.count("topics created and deleted");
    }

    @Override
    public void verify() throws Exception {
        verifying = true;
        world.awaitNone(() -> {
            holders.clear();
            Thread.sleep(Long.parseLong(cluster.settings.get("log.retention.check.interval.ms")) * 5 / 4);
            return List.copyOf(holders);
        });
    }
}
