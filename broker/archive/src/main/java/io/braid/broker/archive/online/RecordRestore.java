package io.braid.broker.archive.online;

import io.braid.broker.handler.LeaderEpochs;
import io.braid.broker.peer.RestoreWriteRequest.Chunk;
import io.braid.broker.peer.RestoreWriteResponse.Position;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.controller.state.RestoredErasures;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.erase.BatchEraser;
import io.braid.log.table.PartitionState;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Copies the selected partitions of a point's shard to their leaders, a page of partitions at a time. Blocks. */
record RecordRestore(
        RestoreNode node,
        OpenPoint point,
        TopicSelection selection,
        PointCommits commits,
        RestoreSender sender,
        RestoreReport report) {
    private static final int PAGE = 1000;
    private static final int ROUND_BYTES = 2 << 20;
    private static final String OCCUPIED = "the partition is not empty; restore them under another name with --to";

    void run(int shardId) throws IOException {
        ClusterImage erased = RestoredErasures.withActive(point.image(), node.image());
        ErasureIndex erasures = new ErasureIndex();
        erasures.follow(() -> erased);
        try (PointShard shard = PointShard.open(node, point, shardId)) {
            List<PartitionRestore> page = new ArrayList<>();
            shard.forEach(state -> {
                select(shard, state, erasures.eraser()).ifPresent(page::add);
                if (page.size() == PAGE) {
                    copy(page);
                    page.clear();
                }
                return true;
            });
            copy(page);
        }
    }

    /** Ignores the copies that a partition move has left behind or not completed. */
    private Optional<PartitionRestore> select(PointShard shard, PartitionState state, BatchEraser eraser) {
        return point.image().topic(state.topicId()).flatMap(source -> {
            int partition = source.partitionAt(state.partition());
            return selection
                    .receiver(source, partition)
                    .filter(target -> source.shardOf(partition) == shard.id())
                    .map(target ->
                            new PartitionRestore(shard, state, target, partition, epochOf(source, partition), eraser));
        });
    }

    /** An existing topic keeps its epochs, because consumers validate their committed offsets against them. */
    private int epochOf(TopicImage source, int partition) {
        return selection.spec().inPlace() ? LeaderEpochs.of(point.image(), source, partition) : -1;
    }

    private void copy(List<PartitionRestore> page) throws IOException {
        send(page, page.stream().map(PartitionRestore::query).toList());
        Deque<PartitionRestore> left = new ArrayDeque<>();
        for (PartitionRestore partition : page) {
            partition.addMarkers(commits, point.point().id().timeMs());
            if (selection.spec().inPlace() && partition.hasDiverged()) {
                partition.omit(report, OCCUPIED);
            } else if (continues(partition)) {
                left.add(partition);
            }
        }
        new RestoredTopics(node).pauseRetention(left.stream().map(PartitionRestore::topicId));
        while (!left.isEmpty()) {
            round(left);
        }
    }

    /** Finishes partitions in their stored order, so that each block is downloaded once. */
    private void round(Deque<PartitionRestore> left) throws IOException {
        List<PartitionRestore> partitions = new ArrayList<>();
        List<Chunk> chunks = new ArrayList<>();
        int bytes = 0;
        while (!left.isEmpty() && bytes < ROUND_BYTES / 2) {
            Chunk chunk = left.getFirst().next(ROUND_BYTES - bytes);
            partitions.add(left.removeFirst());
            chunks.add(chunk);
            bytes += chunk.batches().remaining();
        }
        send(partitions, chunks);
        Collections.reverse(partitions);
        partitions.stream().filter(this::continues).forEach(left::addFirst);
        report.onCopied(bytes);
    }

    private void send(List<PartitionRestore> partitions, List<Chunk> chunks) throws IOException {
        Iterator<Position> positions = sender.append(chunks).iterator();
        partitions.forEach(partition -> partition.onPosition(positions.next()));
    }

    /** Returns whether a partition needs more batches, and reports one that cannot accept them. */
    private boolean continues(PartitionRestore partition) {
        if (partition.isComplete()) {
            return false;
        }
        if (partition.isGone() || partition.isOccupied()) {
            partition.omit(
                    report, partition.isGone() ? "the partition was deleted or moved during the restore" : OCCUPIED);
            return false;
        }
        return true;
    }
}
