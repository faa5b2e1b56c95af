package io.braid.perf.routing;

import io.braid.perf.measure.Named;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** The method used to change leaders. */
enum LeaderChangeKind implements Named {
    /** Elects a new leader for one shard after another while all nodes keep running. */
    ELECT(500),
    /** Stops and restarts the nodes in turn. */
    STOP(2_000),
    /** Kills and restarts the nodes in turn. */
    KILL(10_000);

    /** The time before and after a leader change in which delays are attributed to that change. */
    final long aroundMs;

    LeaderChangeKind(long aroundMs) {
        this.aroundMs = aroundMs;
    }

    /**
     * Changes leaders.
     *
     * @param wanted the number of elections or node restarts
     * @param firstTurn selects the first node to elect or stop; it varies so that a run does not start with the
     *     leaders that the previous run ended with
     * @param pauseMs the pause after each change
     */
    void make(RoutingCluster cluster, int wanted, int firstTurn, long pauseMs)
            throws IOException, InterruptedException {
        int created = 0;
        for (int turn = firstTurn; created < wanted; turn++) {
            if (this == ELECT) {
                cluster.prefer(turn);
                for (int partition : cluster.onePartitionOfEachShard()) {
                    if (created < wanted && cluster.elect(partition)) {
                        created++;
                        TimeUnit.MILLISECONDS.sleep(pauseMs);
                    }
                }
            } else {
                int node = 1 + turn % RoutingCluster.NODES;
                if (this == STOP) {
                    cluster.nodes.stop(node);
                } else {
                    cluster.nodes.kill(node);
                }
                TimeUnit.MILLISECONDS.sleep(pauseMs);
                cluster.restart(node);
                created++;
            }
        }
    }
}
