package io.braid.broker.mirror.fetch;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.shard.MirrorShardAccess;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.controller.Command;
import io.braid.controller.MirrorChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the fetchers' steps on this cluster: positions, appends and recording faults. Owned by the link's thread. */
record MirroredPartitions(LinkFetcher link, MirrorShardAccess shards, MetadataSource metadata, CopyTotals totals) {

    private static final Logger LOG = LoggerFactory.getLogger(MirroredPartitions.class);
    private static final long FAULT_RETRY_MS = 1_000;

    private static Collection<List<ActivePartition>> byShard(Collection<ActivePartition> partitions) {
        Map<Integer, List<ActivePartition>> groups = new LinkedHashMap<>();
        for (ActivePartition partition : partitions) {
            groups.computeIfAbsent(partition.shardId, id -> new ArrayList<>()).add(partition);
        }
        return groups.values();
    }

    void readPositions(List<ActivePartition> partitions) {
        for (List<ActivePartition> group : byShard(partitions)) {
            List<MirrorShardAccess.Partition> keys = group.stream()
                    .map(one -> new MirrorShardAccess.Partition(one.topicId, one.name.partition()))
                    .toList();
            link.then(shards.positions(group.get(0).shardId, group.get(0).shardEpoch, keys), (result, failure) -> {
                Errors error = failure == null ? result.error() : Errors.UNKNOWN_SERVER_ERROR;
                for (int i = 0; i < group.size(); i++) {
                    ActivePartition partition = group.get(i);
                    partition.waiting = false;
                    if (error == Errors.NONE) {
                        partition.core.onPosition(result.values().get(i));
                    } else {
                        partition.core.onFailed("the local shard responds with " + error.name(), link.nowMs());
                    }
                    link.advance(partition);
                }
            });
        }
    }

    /**
     * Appends changes, and returns a future that completes on any thread once no shard needs their bytes.
     *
     * @param imageVersion the version of the image in which all the partitions are active
     */
    CompletableFuture<Void> append(Map<ActivePartition, PartitionCopy> copies, long imageVersion) {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (List<ActivePartition> group : byShard(copies.keySet())) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            List<PartitionCopy> changes = group.stream().map(copies::get).toList();
            long[] records = group.stream()
                    .mapToLong(one -> one.core.takeCopiedRecords())
                    .toArray();
            link.then(done, (nothing, failure) -> {
                for (int i = 0; i < records.length; i++) {
                    onAppended(group.get(i), changes.get(i), records[i]);
                }
            });
            MetadataFence fence = new MetadataFence(imageVersion, group.get(0).shardEpoch, metadata::image);
            shards.append(group.get(0).shardId, fence, changes, () -> done.complete(null));
            all.add(done);
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
    }

    private void onAppended(ActivePartition partition, PartitionCopy copy, long records) {
        if (copy.error() == Errors.NONE && copy.rejection().isEmpty()) {
            totals.add(records, copy.batches().sizeInBytes());
        }
        partition.core.onAppended(copy, link.nowMs());
        link.advance(partition);
    }

    /** Records faults in the metadata. The partitions leave the active set when the image has them. */
    void recordFaults(Uuid linkId, String name, List<ActivePartition> stopped) {
        List<MirrorChange.PartitionFault> faults = stopped.stream()
                .map(one -> new MirrorChange.PartitionFault(
                        one.topicId, one.name.partition(), one.core.fault().label()))
                .toList();
        link.then(
                metadata.submit(new Command.Mirror(linkId, new MirrorChange.SetFaults(faults))), (result, failure) -> {
                    if (failure == null && result.ok()) {
                        ActivePartition first = stopped.get(0);
                        LOG.warn(
                                "event=mirror_partitions_stopped link={} count={} first={} fault={} reason=\"{}\"",
                                name,
                                stopped.size(),
                                first.name,
                                first.core.fault().label(),
                                first.core.fault().message());
                    }
                    link.after(
                            FAULT_RETRY_MS,
                            () -> stopped.forEach(partition -> {
                                partition.waiting = false;
                                link.advance(partition);
                            }));
                });
    }
}
