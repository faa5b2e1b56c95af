package io.braid.simulation;

import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.ShardImage;
import java.util.List;

/**
 * The load and the checks of one {@link Feature} in one run. The {@code on...} callbacks report what really happened in
 * the cluster, and throw a {@link Violation} if that breaks a guarantee of the feature.
 */
interface Workload {
    /** Schedules the first actions. The cluster is not up yet. */
    void start();

    /** Returns the topics to create together with the main topic. */
    default List<NewTopic> topics() {
        return List.of();
    }

    /** Returns this workload's partitions to which the client's other producers may also write. */
    default List<Partition> writable(SimClient client) {
        return List.of();
    }

    /** Runs on a broker about ten times per second. */
    default void tick(SimBroker broker) {}

    /** Runs on a broker after its shards have applied a metadata image. */
    default void onImage(SimBroker broker, ClusterImage image) {}

    /** Reports a committed metadata record and the command that caused it. */
    default void onMetadata(Command command, MetadataRecord record) {}

    /** Reports that a shard's new leader was not in the ISR. */
    default void onUncleanElection(ShardImage shard) {}

    /** Reports that a partition has moved. */
    default void onMoved(int fromShardId, int toShardId) {}

    /** Reports a committed log entry as it is stored, once and in log order. See {@link MoveOracle#atHome}. */
    default void onCommitted(int shardId, LogEntry entry) {}

    /** Reports that a producer received the acknowledgment of the batch at an offset. */
    default void onAcknowledged(Partition partition, long offset) {}

    /** Lists the conditions that do not hold yet, but must eventually hold after the faults have ended. */
    default List<String> missing() {
        return List.of();
    }
}
