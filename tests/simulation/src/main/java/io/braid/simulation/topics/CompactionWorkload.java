package io.braid.simulation.topics;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compacts a shared topic by a rule, which views permit, and a table with tombstones in the pool of compacted topics. */
public final class CompactionWorkload extends Actor implements Workload {
    private static final String SHARED = "app.compacted";
    private static final String TABLE = "table";
    private static final List<String> CHANGES = List.of(
            "compression.type=producer",
            "compression.type=gzip",
            "compression.type=zstd",
            "compression.type=uncompressed",
            "min.cleanable.dirty.ratio=0",
            "min.cleanable.dirty.ratio=0.9",
            "min.compaction.lag.ms=0",
            "min.compaction.lag.ms=1500",
            "segment.ms=1000");

    private final SeededRandom variants;
    private final boolean smallKeyMap;
    private TopicHistory table;
    private TopicWriter writer;

    public CompactionWorkload(Cluster cluster) {
        super(cluster);
        variants = world.random("compaction");
        smallKeyMap = variants.oneIn(3);
        if (smallKeyMap) {
            // The key map is too small for a partition's keys, so a pass ends early.
            Probes.skip("io.braid.log.compact.CompactionLimits.mapBytes", 0L);
        }
    }

    @Override
    public void start() throws Exception {
        String lag = "max.compaction.lag.ms=" + variants.between(2_000, 4_000);
        cluster.createSharedTopic(SHARED, 2, lag).allowCompaction(this::mayBeReplaced);
        cluster.topics.set(SHARED + "*", "cleanup.policy", variants.pick(List.of("compact", "compact,delete")));
        table = cluster.topics.createChecked(TABLE, 4, lag, "cleanup.policy=compact", "delete.retention.ms=1000");
        writer = new TopicWriter(cluster, "table-writer").keepWriting(List.of(table));
        table.allowCompaction(write -> writer.isTombstone(write) || mayBeReplaced(write));
    }

    /** Returns whether the key may have a later committed record. */
    private boolean mayBeReplaced(Write write) {
        List<Write> writes = cluster.ledger.writes();
        for (int id = writes.size() - 1; id >= 0; id--) {
            Write other = writes.get(id);
            if (other.topic == write.topic
                    && other.key.equals(write.key)
                    && other.id != write.id
                    && (other.offset() < 0 ? mayFollow(other, write) : other.offset() > write.offset())
                    && other.mayBeCommitted()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a record without a known offset may be stored after another. */
    private static boolean mayFollow(Write unknown, Write write) {
        return !unknown.isRejected() && (!unknown.writer.equals(write.writer) || unknown.id > write.id);
    }

    @Override
    public List<Action> actions() {
        return List.of(new Action("change compaction", 15, random -> {
            String[] change = random.pick(CHANGES).split("=", 2);
            cluster.topics.set(random.pick(List.of(SHARED, TABLE)), change[0], change[1]);
        }));
    }

    @Override
    public void verify() throws Exception {
        Map<String, Write> latest = new TreeMap<>();
        cluster.topics.readChecked(table).forEach(write -> latest.put(write.key, write));
        for (Write write : latest.values()) {
            world.check(
                    writer.isTombstone(write) || !isReplaced(write), "a deleted key stays deleted", write::toString);
        }
        // Compaction stops before a batch whose keys alone exceed the map.
        if (variants.oneIn(3) && !smallKeyMap) {
            // As in Kafka, the last tombstones stay until their partition has new records.
            cluster.topics.awaitReads(() -> cluster.topics.readChecked(table).stream()
                    .filter(this::isReplaced)
                    .map(write -> "compaction to remove " + write)
                    .toList());
            world.tally.count("tables compacted completely");
        }
    }

    private boolean isReplaced(Write write) {
        return table.stored(write.partition).tailMap(write.offset(), false).values().stream()
                .anyMatch(later -> later.key.equals(write.key));
    }
}
