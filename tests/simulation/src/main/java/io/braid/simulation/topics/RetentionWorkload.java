package io.braid.simulation.topics;

import io.braid.broker.shard.replica.ShardReplica;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import io.braid.log.retention.ExpiryMarks;
import io.braid.log.retention.LogStartAdvance;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.faults.ClockJumps;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Expires a shared topic by time and size, and deletes records of all shared topics. */
public final class RetentionWorkload extends Actor implements Workload {
    private static final String TOPIC = "app.expiring";
    /** Bounds the size of a record's key, headers, batch header and transaction marker. */
    private static final int OVERHEAD_BYTES = 400;

    private final Map<TopicPartition, Long> confirmedStarts = new LinkedHashMap<>();
    private TopicHistory expiring;
    // The lowest settings so far, because a broker may not have seen a later one yet.
    private long shortestMs;
    private long smallestBytes = Long.MAX_VALUE;

    public RetentionWorkload(Cluster cluster) {
        super(cluster);
        cluster.probes.after("broker.shard.retention.ShardRetention.limit", (machine, call, advances) -> {
            if (expiring != null) {
                for (Object advance : (List<?>) advances) {
                    onExpired((LogStartAdvance) advance, call.field("replica", ShardReplica.class));
                }
            }
        });
    }

    @Override
    public void start() throws Exception {
        SeededRandom random = world.random("retention");
        shortestMs = random.between(2_000, 12_000);
        expiring = cluster.createSharedTopic(
                TOPIC, 2, "retention.ms=" + shortestMs, "segment.ms=" + random.between(1, 3_000));
        expiring.mayExpire = this::mayExpire;
    }

    /** Checks a leader's decision, so that readers are excused only from the records that were in fact deleted. */
    private void onExpired(LogStartAdvance advance, ShardReplica replica) {
        if (ExpiryMarks.isMark(advance)) {
            return; // A mark is not a partition, and deletes no records.
        }
        Uuid id = new Uuid(advance.topicIdMsb(), advance.topicIdLsb());
        world.check(
                advance.newLogStart() <= replica.lastStableOffset(replica.find(id, advance.partition())),
                "retention keeps open transactions",
                advance::toString);
        TopicImage topic = cluster.image().topic(id).orElse(null);
        if (topic == null || !topic.name().equals(TOPIC)) {
            return;
        }
        Relocation moved = topic.relocations().of(advance.partition());
        int partition = moved == null ? advance.partition() : moved.partition();
        for (Write write :
                expiring.stored(partition).headMap(advance.newLogStart()).values()) {
            world.check(!write.isOwed() || mayExpire(write), "retention deletes only expired records", write::toString);
        }
        expiring.allowLogStart(partition, advance.newLogStart());
        world.tally.count("log starts advanced by retention");
    }

    private boolean mayExpire(Write write) {
        // With LogAppendTime, one clock may be behind and another ahead.
        long clockErrorMs = world.has("clock-jumps") ? 2 * ClockJumps.MAX_ERROR_MS + 500 : 500;
        return world.nowMs() + clockErrorMs - write.sentMs >= shortestMs
                || smallestBytes
                        <= cluster.ledger.writes().stream()
                                .filter(other -> other.topic == expiring && other.partition == write.partition)
                                .filter(other -> other.offset() < 0 || other.offset() > write.offset())
                                .mapToLong(other -> other.value.length() + OVERHEAD_BYTES)
                                .sum();
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action("change retention.ms", 8, random -> {
                    long ms = random.between(500, 30_000);
                    shortestMs = Math.min(shortestMs, ms);
                    cluster.topics.set(TOPIC, "retention.ms", ms);
                }),
                new Action("change retention.bytes", 8, random -> {
                    long bytes = random.between(0, 40_000);
                    smallestBytes = Math.min(smallestBytes, bytes);
                    cluster.topics.set(TOPIC, "retention.bytes", bytes);
                }),
                new Action("delete records", 20, this::deleteRecords));
    }

    private void deleteRecords(SeededRandom random) throws InterruptedException {
        List<TopicHistory> topics =
                random.oneIn(6) ? cluster.ledger.shared() : List.of(random.pick(cluster.ledger.shared()));
        boolean everywhere = topics.size() > 1;
        for (TopicHistory topic : List.copyOf(topics)) {
            for (int partition = 0; partition < topic.partitions; partition++) {
                if (!topic.stored(partition).isEmpty() && (everywhere || random.oneIn(3))) {
                    long end = topic.stored(partition).lastKey() + 1;
                    deleteRecords(topic, partition, everywhere ? end : random.between(0, end));
                }
            }
        }
    }

    private void deleteRecords(TopicHistory topic, int index, long below) throws InterruptedException {
        if (cluster.changes().deleteRecords(topic, index, below)) {
            confirmedStarts.merge(new TopicPartition(topic.name, index), below, Math::max);
            world.tally.count("log starts advanced by DeleteRecords");
        }
    }

    @Override
    public void verify() throws Exception {
        for (var record : cluster.topics.read(cluster.ledger.sharedNames())) {
            long start = confirmedStarts.getOrDefault(new TopicPartition(record.topic(), record.partition()), 0L);
            world.check(
                    record.offset() >= start,
                    "deleted records stay deleted",
                    () -> cluster.ledger.find(record.value()) + " is below " + start);
        }
        if (world.random("final expiry").oneIn(3)) {
            shortestMs = 1;
            // A broker rejects a retention below the local one, which the archive's workload changes.
            world.await(
                    "a shorter retention",
                    () -> cluster.topics.set(TOPIC, "local.retention.ms", -2)
                            && cluster.topics.set(TOPIC, "retention.ms", shortestMs));
            cluster.topics.awaitReads(() -> cluster.topics.read(List.of(TOPIC)).stream()
                    .map(record -> cluster.ledger.find(record.value()) + " to expire")
                    .toList());
        }
    }
}
