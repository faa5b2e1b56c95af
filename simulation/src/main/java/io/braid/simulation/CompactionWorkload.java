package io.braid.simulation;

import io.braid.controller.NewTopic;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.compact.BatchSource;
import io.braid.log.compact.LatestRecordSelector;
import io.braid.log.compact.OffsetMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Lets all producers write to a compacted topic, and compacts it on every replica with the production
 * {@link LatestRecordSelector}. A {@link CompactedConsumer} reads and checks it. The mirrored compacted topic is compacted in the same way.
 */
final class CompactionWorkload implements Workload {
    static final String TOPIC = "prices";
    private static final long DELETE_RETENTION_MS = 500;
    /** Fits only four of the five keys, so that some compaction passes cover only part of the log. */
    private static final int MAP_BYTES = 8 * OffsetMap.ENTRY_BYTES;

    private final SimCluster cluster;
    private final Partition partition;
    private CompactedConsumer consumer;

    CompactionWorkload(SimCluster cluster) {
        this.cluster = cluster;
        this.partition = new Partition(cluster.chance.uuid(), 0);
    }

    @Override
    public void start() {
        consumer = new CompactedConsumer(cluster, cluster.clients().get(0), partition);
        consumer.fetchLater();
    }

    @Override
    public List<NewTopic> topics() {
        return List.of(cluster.newTopic(partition.topicId(), TOPIC, 1, Map.of("cleanup.policy", "compact")));
    }

    @Override
    public List<Partition> writable(SimClient client) {
        return List.of(partition);
    }

    @Override
    public List<String> missing() {
        return consumer.missing();
    }

    @Override
    public void tick(SimBroker broker) {
        if (cluster.chance.oneIn(10)) {
            ClusterImage image = broker.session().image();
            image.topic(partition.topicId()).ifPresent(topic -> compact(broker, topic));
            image.topic(SimSource.TABLE).ifPresent(topic -> compact(broker, topic));
        }
    }

    static boolean compacts(TopicImage topic) {
        return topic.name().equals(TOPIC) || topic.name().equals(SimSource.TABLE);
    }

    private void compact(SimBroker broker, TopicImage topic) {
        SimShard shard = broker.shard(topic.shardOf(0));
        try {
            // As in CompactedTopics, compaction waits for a move.
            if (shard != null && topic.relocation(0).incoming().isEmpty()) {
                compact(shard, new Partition(topic.id(), topic.storedAs(0)), broker.clock.wallMs());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void compact(SimShard shard, Partition partition, long nowMs) throws IOException {
        SimStore store = shard.store();
        CompactedBatches compacted = store.disk().compacted();
        int row = shard.replica().find(partition.topicId(), partition.index());
        if (row < 0 || shard.replica().commitLsn() < store.nextLsn()) {
            return;
        }
        store.disk().force(store.disk().size());
        List<LogEntry> batches = store.entries().stream()
                .filter(entry ->
                        entry.isBatchOf(partition) && compacted.current(entry).isPresent())
                .toList();
        Function<LogEntry, ByteBuffer> bytes =
                batch -> compacted.current(batch).orElseThrow().payload().duplicate();
        BatchSource source = (from, to, visitor) -> {
            for (LogEntry batch : batches) {
                if (batch.lastOffset() >= from && batch.offset() < to && !visitor.visit(bytes.apply(batch))) {
                    return;
                }
            }
        };
        Set<Long> newestOfProducers = new HashSet<>();
        store.tables().forEachProducer(row, producer -> newestOfProducers.add(producer.lastOffset()));
        LatestRecordSelector selector = new LatestRecordSelector(
                new OffsetMap(MAP_BYTES, 0.5, new byte[16]),
                source,
                newestOfProducers::contains,
                store.transactions().aborted(row),
                true,
                BufferSupplier.NO_CACHING);
        long end = selector.map(
                compacted.ends().getOrDefault(partition, 0L), shard.replica().lastStableOffset(row));
        selector.select(nowMs, DELETE_RETENTION_MS);
        for (LogEntry batch : batches) {
            if (batch.offset() < end) {
                Optional<ByteBuffer> left = selector.select(bytes.apply(batch));
                if (left.isEmpty()) {
                    cluster.tally.count("batches compacted away");
                }
                compacted.replace(batch, left.map(SimBatches::copy));
            }
        }
        compacted.ends().put(partition, end);
        store.transactions().onCompacted(row, end);
    }
}
