package io.braid.broker;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.log.SharedLog;
import io.braid.log.store.MeteredStore;
import io.braid.log.store.StoreOperation;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/** Gives tests in other packages the state of a node that no request returns. */
public final class NodeInternals {

    private NodeInternals() {}

    public static ClusterImage image(BraidNode node) {
        return node.metadata().image();
    }

    public static CommandResult submit(BraidNode node, Command command) {
        return node.metadata().submit(command).join();
    }

    /** Returns the version of the broker's metadata image. */
    public static long imageVersion(BraidNode node) {
        return node.metadata().image().version();
    }

    /** Returns the number of the broker's shards that have partition state for a topic. */
    public static long shardsWithState(BraidNode node, Uuid topic) {
        long msb = topic.getMostSignificantBits();
        long lsb = topic.getLeastSignificantBits();
        return node.shards()
                .fold(log -> log.partitions().allOfTopicMatch(msb, lsb, row -> false) ? 0 : 1, Long::sum)
                .join();
    }

    /** Returns the totals of the broker's downloads from the object store. */
    public static MeteredStore.Totals downloads(BraidNode node) {
        return node.archive().store().orElseThrow().totals(StoreOperation.GET);
    }

    /** Reads a shard's log on its thread. Returns empty while the shard is not open. */
    public static <T> Optional<T> inspect(BraidNode node, int shardId, Function<SharedLog, T> read) {
        return node.shards().inspect(shardId, read).join();
    }
}
