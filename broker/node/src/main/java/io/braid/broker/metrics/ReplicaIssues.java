package io.braid.broker.metrics;

import io.braid.broker.operator.Alert;
import io.braid.broker.operator.HealthIssue;

/** Describes the problems of a broker's replicas. Pure. */
public final class ReplicaIssues {
    private ReplicaIssues() {}

    public static HealthIssue damaged(int brokerId, int shardId, String damage) {
        return Alert.LOG_DAMAGED.issue(
                "shard " + shardId,
                "the log on broker " + brokerId + " is corrupt and has not been repaired: " + damage,
                "start the brokers that have the other replicas, from which it repairs itself; without an intact replica,"
                        + " restore the records from a backup");
    }

    public static HealthIssue refusing(int brokerId, int shardId) {
        return Alert.LEADER_LACKS_RECORDS.issue(
                "shard " + shardId,
                "broker " + brokerId
                        + " has committed records that the leader lacks, so it keeps its log and does not follow",
                "compare the logs with braid shards replicas " + shardId + ", and choose one with braid shards elect "
                        + shardId + " --unclean --replica BROKER");
    }
}
