package io.braid.broker.metrics;

import io.braid.broker.operator.Alert;
import io.braid.broker.operator.HealthIssue;
import io.braid.image.ClusterImage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/** Describes the problems of a broker's replicas. Pure. */
public final class ReplicaIssues {
    private static final Pattern STORED_PARTITION = Pattern.compile("([\\w-]{22})-(\\d+)(?= offsets)");

    private ReplicaIssues() {}

    /** Describes unrepaired damage, and replaces the stored names of its partitions with those that users know. */
    public static HealthIssue damaged(int brokerId, int shardId, String damage, ClusterImage image) {
        String named = STORED_PARTITION
                .matcher(damage)
                .replaceAll(found -> Matcher.quoteReplacement(image.topic(Uuid.fromString(found.group(1)))
                        .map(topic -> "topic " + topic.name() + " partition "
                                + topic.relocations().partitionOf(Integer.parseInt(found.group(2))))
                        .orElse("a deleted topic")));
        boolean replicated = image.shard(shardId)
                .filter(shard -> shard.replicas().size() > 1)
                .isPresent();
        return Alert.LOG_DAMAGED.issue(
                "shard " + shardId + " on broker " + brokerId,
                "the log is corrupt and has not been repaired: " + named,
                (replicated ? "start the brokers that have the other replicas; if none is intact, " : "")
                        + "restore the records with braid topics restore, or give them up with braid shards elect "
                        + shardId + " --unclean --replica " + brokerId);
    }

    public static HealthIssue refusing(int brokerId, int shardId) {
        return Alert.LEADER_LACKS_RECORDS.issue(
                "shard " + shardId + " on broker " + brokerId,
                "broker " + brokerId
                        + " has committed records that the leader lacks, so it keeps its log and does not follow",
                "compare the logs with braid shards replicas " + shardId + ", and choose one with braid shards elect "
                        + shardId + " --unclean --replica BROKER");
    }
}
