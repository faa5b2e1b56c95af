package io.braid.broker.gateway;

import io.braid.controller.MetadataVersion;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/**
 * A cluster of brokers 1 to 3 and a topic with three partitions, each in a separate shard. Broker N initially leads
 * partition N - 1. The internal topics use the same shards.
 */
final class MovingCluster {
    static final String TOPIC = "t";
    static final Uuid TOPIC_ID = new Uuid(7, 7);
    static final int SELF = 1;
    private static final int BROKERS = 3;

    private ClusterImage image;

    MovingCluster() {
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.ClusterCreated("cluster", MetadataVersion.LATEST));
        for (int id = 1; id <= BROKERS; id++) {
            records.add(new MetadataRecord.BrokerRegistered(new BrokerImage(
                    id,
                    1,
                    new Uuid(1, id),
                    "",
                    List.of(),
                    List.of(new Endpoint("GATE", "gate", 9000)),
                    Optional.empty(),
                    List.of(),
                    false)));
        }
        records.add(new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, BROKERS, false));
        for (int index = 0; index < BROKERS; index++) {
            records.add(new MetadataRecord.ShardChanged(
                    new ShardImage(ShardImage.id(0, index), List.of(1, 2, 3), List.of(1, 2, 3), index + 1, 5, 0, 1)));
        }
        records.add(topic(TOPIC_ID, TOPIC));
        records.add(topic(new Uuid(7, 8), Topic.GROUP_METADATA_TOPIC_NAME));
        records.add(topic(new Uuid(7, 9), Topic.TRANSACTION_STATE_TOPIC_NAME));
        image = ClusterImage.EMPTY.apply(1, records);
    }

    private static MetadataRecord topic(Uuid id, String name) {
        return new MetadataRecord.TopicCreated(new TopicImage(
                id, name, BROKERS, false, Placements.of(List.of(new Placement(0, 0, 0, 1, BROKERS))), Configs.EMPTY));
    }

    /** Returns a group id or transactional id that the broker coordinates. */
    static String idAt(int broker) {
        return IntStream.range(0, 100)
                .mapToObj(i -> "id" + i)
                .filter(id -> Utils.abs(id.hashCode()) % BROKERS == broker - 1)
                .findFirst()
                .orElseThrow();
    }

    /** Sets a partition's leader, which may be {@link ShardImage#NO_LEADER}. */
    void lead(int partition, int broker) {
        ShardImage shard = image.shard(ShardImage.id(0, partition)).orElseThrow();
        image = image.apply(
                image.version() + 1,
                List.of(new MetadataRecord.ShardChanged(shard.with(shard.isr(), broker, shard.leaderEpoch() + 1))));
    }

    ClusterMap map() {
        return new ClusterMap(image, SELF);
    }
}
