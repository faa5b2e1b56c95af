package io.braid.chaos;

import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.cluster.Links;
import io.braid.chaos.fault.FaultLog;
import io.braid.perf.measure.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.ElectionType;

/**
 * The scenario for {@link PlantedBug#UNCLEAN}. Blocks replication until one node is the only in-sync replica,
 * lets it accept more writes, kills it, and elects a leader that lacks those records.
 */
record UncleanElection(BraidMachines cluster, ClusterAdmin admin, FaultLog faults) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long WRITING_MS = 3_000;

    void run(String topic) throws InterruptedException {
        Thread.sleep(WRITING_MS);
        List<Integer> leaders = admin.leaders(topic);
        int victim = leaders.get(0);
        faults.note("blocking replication between all nodes");
        // Followers that reach each other would take the victim's shards over.
        for (int from = 1; from <= cluster.size(); from++) {
            for (int to = 1; to <= cluster.size(); to++) {
                if (from != to) {
                    cluster.links().cut(from, to, Links.Lane.BROKER);
                }
            }
        }
        Wait.until(TIMEOUT, 200, () -> alone(topic, victim));
        Thread.sleep(WRITING_MS);
        faults.note("kill -9 of node " + victim);
        cluster.kill(victim);
        cluster.links().healAll();
        faults.note("unclean election");
        Wait.until(TIMEOUT, 500, () -> {
            admin.elect(ElectionType.UNCLEAN); // has no effect until the controllers have fenced the victim
            List<Integer> elected = admin.leaders(topic);
            return elected.size() >= leaders.size() && !elected.contains(victim);
        });
        Thread.sleep(WRITING_MS);
    }

    private boolean alone(String topic, int victim) {
        List<Set<Integer>> inSync = admin.inSyncWhereLeading(topic, victim);
        return !inSync.isEmpty() && inSync.stream().allMatch(members -> members.equals(Set.of(victim)));
    }
}
