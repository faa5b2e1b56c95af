package io.braid.simulation.archive;

import io.braid.broker.operator.RestoresResponse;
import io.braid.broker.operator.StartRestoreRequest;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import io.braid.simulation.topics.TopicWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** A deleted and re-created topic that an operator replaces with its former records, under faults. */
final class RewoundTopic extends Actor {
    private final BackupOperator operator;
    private final List<SimProcess.Task> checks = new ArrayList<>();
    private int rounds;

    RewoundTopic(Cluster cluster, BackupOperator operator) {
        super(cluster);
        this.operator = operator;
    }

    /** Writes before and after a restore point, re-creates the topic, and replaces it with that point. */
    void rewind(SeededRandom random) throws Exception {
        String name = BackupOperator.IN_PLACE + rounds++;
        cluster.topics.create(name, 2);
        TopicHistory history = cluster.ledger.add(name, 2);
        TopicWriter writer = new TopicWriter(cluster, name + "-writer");
        write(writer, history, random);
        Optional<PointOracle.Point> point = operator.create(random);
        if (point.isEmpty()) {
            return;
        }
        int firstLost = cluster.ledger.writes().size();
        write(writer, history, random);
        List<Write> kept = point.get().owed.stream()
                .filter(write -> write.topic == history)
                .toList();
        // A restore never replaces the topic that its point has.
        cluster.topics.delete(name, id -> {});
        Uuid occupant = cluster.topics.create(name, 1).id();
        RestoreSpec spec =
                new RestoreSpec(TopicScope.topic(name), name, List.of(), false, RestoreSpec.OnConflict.REPLACE);
        if (operator.send(new StartRestoreRequest(spec, point.get().id.name(), false), RestoresResponse.class, random)
                .isPresent()) {
            checks.add(() -> {
                world.check(!cluster.image().hasTopic(occupant), "a restore replaces its topic", () -> name);
                new CopyReader(cluster, cluster.ledger, "").require(kept);
                for (var record : cluster.topics.read(List.of(name))) {
                    Write write = cluster.ledger.find(Write.valueOf(record));
                    world.check(write.id < firstLost, "a restore in place removes later records", write::toString);
                }
                world.tally.count("topics restored in place");
            });
        }
    }

    private static void write(TopicWriter writer, TopicHistory history, SeededRandom random) throws Exception {
        for (int i = 0; i < 10; i++) {
            writer.send(history, random.below(history.partitions));
        }
        writer.flush();
    }

    /** Checks the restored topics. All restores must have ended. */
    void verify() throws Exception {
        for (SimProcess.Task check : checks) {
            check.run();
        }
    }
}
