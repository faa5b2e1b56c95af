package io.braid.simulation.views;

import io.braid.broker.shard.replica.ShardReplica;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.retention.ExpiryMarks;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.Write;
import io.braid.simulation.views.ViewOracle.Sighting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/** Checks that each shard's expiry mark covers the committed records that have expired from the view. */
final class ExpiryOracle extends Actor {
    /** The time until every retention check knows the new view. */
    private static final long SETTLE_MS = 1_000;

    /** The records that DeleteRecords removed from a partition's home. The partition is negative if it is unknown. */
    private record Purge(int shardId, String topic, int partition, long from, long to) {
        boolean covers(int shard, Write write) {
            return shard == shardId
                    && topic.equals(write.topic.name)
                    && (partition < 0 || partition == write.partition)
                    && from <= write.offset()
                    && write.offset() < to;
        }
    }

    private final List<Purge> purges = new ArrayList<>();
    private final Map<Integer, Long> marks = new HashMap<>();
    private long sinceMs = Long.MAX_VALUE;
    private boolean verifying;

    ExpiryOracle(Cluster cluster) {
        super(cluster);
        cluster.probes.before(
                "broker.shard.retention.ShardDeletions.moveLogStart",
                (machine, call, result) -> cluster.image()
                        .topic(call.argument(Uuid.class))
                        .filter(topic -> topic.name().startsWith(ViewWorkload.PREFIX) && leads(call))
                        .ifPresent(topic -> onPurge(topic, call)));
        cluster.probes.after("broker.shard.retention.ShardRetention.start", (machine, call, result) -> {
            if (verifying && leads(call)) {
                marks.put(shardId(call), logStart(call, ExpiryMarks.TOPIC, ExpiryKeys.ofView(ViewWorkload.PREFIX)));
            }
        });
    }

    private void onPurge(TopicImage topic, Probes.Call call) {
        int storedAs = (Integer) call.arguments()[1];
        long to = (Long) call.arguments()[2];
        purges.add(new Purge(
                shardId(call),
                topic.name(),
                topic.relocations().partitionOf(storedAs),
                logStart(call, topic.id(), storedAs),
                to < 0 ? Long.MAX_VALUE : to));
    }

    private static int shardId(Probes.Call call) {
        return call.field("host.shardId", Integer.class);
    }

    private static boolean leads(Probes.Call call) {
        return call.field("replica", ShardReplica.class).leads();
    }

    private static long logStart(Probes.Call call, Uuid topic, int storedAs) {
        ShardReplica replica = call.field("replica", ShardReplica.class);
        int row = replica.find(topic, storedAs);
        return row < 0 ? 0 : replica.logStartOffset(row);
    }

    /** Starts the check, unless marks may be missing: a corrupt batch gets none. */
    void onViewCreated() {
        if (!world.has("disks")) {
            sinceMs = world.nowMs() + SETTLE_MS;
        }
    }

    /** @param shown the records that the view still has */
    void verify(ViewOracle oracle, Set<Write> shown) throws Exception {
        verifying = true;
        ClusterImage image = cluster.image();
        TopicImage view = image.topic(ViewWorkload.VIEW).orElseThrow();
        for (int partition = 0; partition < view.partitionCount(); partition++) {
            int shard = image.shardOf(view, partition).id();
            Sighting last = oracle.seen(partition).descendingMap().values().stream()
                    .filter(seen -> !shown.contains(seen.write()) && needsMark(shard, seen.write()))
                    .findFirst()
                    .orElse(null);
            if (last != null) {
                world.await("a retention check of shard " + shard, () -> marks.containsKey(shard));
                world.check(
                        last.offset() < marks.get(shard),
                        "an expiry mark covers each expired record",
                        () -> last + " has expired, but the mark of shard " + shard + " is " + marks.get(shard));
                world.tally.count("expiry marks checked");
            }
        }
        verifying = false;
    }

    private boolean needsMark(int shard, Write write) {
        return write.sentMs >= sinceMs
                && write.decision.get() == Write.Decision.COMMITTED
                && cluster.ledger.shared().contains(write.topic)
                && !write.topic.isCompacted()
                && write.topic.mayDelete(write)
                && purges.stream().noneMatch(purge -> purge.covers(shard, write));
    }
}
