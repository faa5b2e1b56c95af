package io.braid.controller;

import io.braid.controller.state.LocalController;
import io.braid.image.Endpoint;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** A test fixture with several brokers on one metadata state machine. */
public final class Brokers {
    private final LocalController controller = new LocalController();
    private long nextId = 100;

    Brokers(int count) {
        this(count, MetadataVersion.LATEST);
    }

    public Brokers(int count, short metadataVersion) {
        controller.apply(new Command.CreateCluster("c", metadataVersion));
        for (int id = 1; id <= count; id++) {
            join(id);
        }
    }

    public LocalController controller() {
        return controller;
    }

    /** Registers and unfences a new broker process on a machine that has not rebooted. */
    void join(int id) {
        unfence(id, register(id, "boot"));
    }

    long register(int id, String bootId) {
        return register(id, bootId, Optional.empty());
    }

    long register(int id, String bootId, Optional<String> rack) {
        return register(id, bootId, rack, new Uuid(id, 77));
    }

    long register(int id, String bootId, Optional<String> rack, Uuid directory) {
        return controller
                .apply(new Command.RegisterBroker(
                        id,
                        new Uuid(id, nextId++),
                        bootId,
                        List.of(directory),
                        List.of(new Endpoint("PLAINTEXT", "localhost", 9092)),
                        rack,
                        MetadataVersion.supported(),
                        -1))
                .value();
    }

    void unfence(int id, long epoch) {
        controller.apply(new Command.UnfenceBroker(id, epoch));
    }

    void fence(int id) {
        controller.apply(new Command.FenceBroker(id, epoch(id)));
    }

    long epoch(int id) {
        return controller.image().broker(id).orElseThrow().epoch();
    }

    CommandResult.Item topic(String name, int partitions, int replicationFactor) {
        NewTopic topic =
                NewTopic.of(new Uuid(nextId++, 0x5DEECE66DL * nextId), name, partitions, replicationFactor, Map.of());
        return controller
                .apply(new Command.CreateTopics(List.of(topic), PoolPolicy.DEFAULT, false))
                .items()
                .get(0);
    }

    void allowUncleanElections(String topic) {
        var set = ConfigChange.Operation.set(UncleanElections.TOPIC_KEY, "true");
        controller.apply(new Command.AlterConfigs(
                List.of(new ConfigChange(ConfigResourceType.TOPIC, topic, false, List.of(set))), false));
    }

    /** Creates a topic with a partition in every shard of the first pool. */
    void wideTopic(String name) {
        topic(name, controller.image().pool(0).orElseThrow().shardCount(), 3);
    }

    /** Proposes an ISR as the leader, with the brokers' current epochs. */
    CommandResult inSync(int shardId, Integer... members) {
        ShardImage shard = shard(shardId);
        return controller.apply(new Command.AlterShard(
                shard.leader(),
                epoch(shard.leader()),
                shardId,
                shard.leaderEpoch(),
                shard.version(),
                List.of(members).stream()
                        .map(id -> new Command.InSyncReplica(id, epoch(id)))
                        .toList()));
    }

    ShardImage shard(int id) {
        return controller.image().shard(id).orElseThrow();
    }
}
