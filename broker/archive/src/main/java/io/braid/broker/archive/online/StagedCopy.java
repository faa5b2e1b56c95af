package io.braid.broker.archive.online;

import io.braid.broker.peer.RestoreWriteRequest.Chunk;
import io.braid.broker.peer.RestoreWriteRequest.Read;
import io.braid.broker.peer.RestoreWriteResponse.Position;
import io.braid.image.ClusterImage;
import io.braid.image.Restore;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Copies the records of a restore's staged topics into the topics that have replaced the live ones, a page of partitions
 * at a time. The only progress is the position of each new partition, so any driver can continue. Blocks.
 */
record StagedCopy(RestoreNode node, Restore restore, RestoreSender sender) {
    private static final int PAGE = 1000;

    /** A partition of a staged topic, and of the new topic. Owned by the driver's thread. */
    private static final class Partition {
        final Uuid stagedId;
        final Uuid targetId;
        final int number;
        final boolean stream;
        Position staged;
        Position target;

        Partition(Uuid stagedId, Uuid targetId, int number, boolean stream) {
            this.stream = stream;
            this.stagedId = stagedId;
            this.targetId = targetId;
            this.number = number;
        }

        boolean isFinished() {
            return target.equals(Position.GONE)
                    || (target.endOffset() >= staged.endOffset() && target.logStartOffset() >= staged.logStartOffset());
        }

        Read read() {
            // The offset below the log start offset yields a stream's state.
            return new Read(stagedId, number, Math.max(target.endOffset(), staged.logStartOffset() - (stream ? 1 : 0)));
        }

        boolean lacksBatches() {
            return read().fromOffset() < staged.endOffset();
        }

        Chunk chunk(ByteBuffer batches) {
            long minEnd = batches.hasRemaining() ? 0 : staged.endOffset();
            return new Chunk(targetId, number, target.endOffset(), staged.logStartOffset(), minEnd, -1, batches);
        }
    }

    void run() throws IOException {
        ClusterImage image = node.image();
        Map<Integer, List<Partition>> pages = new TreeMap<>();
        int count = 0;
        for (Iterator<TopicImage> each =
                        new RestoredTopics(node).staged(restore).iterator();
                each.hasNext(); ) {
            TopicImage staged = each.next();
            Uuid targetId = restore.twinOf(staged.id());
            boolean stream =
                    image.topic(targetId).filter(StreamSettings::isStream).isPresent();
            for (int partition = 0; partition < staged.partitionCount() && image.hasTopic(targetId); partition++) {
                pages.computeIfAbsent(staged.shardOf(partition), shard -> new ArrayList<>())
                        .add(new Partition(staged.id(), targetId, partition, stream));
                if (++count % PAGE == 0) {
                    copyAll(pages);
                }
            }
        }
        copyAll(pages);
    }

    private void copyAll(Map<Integer, List<Partition>> byShard) throws IOException {
        for (List<Partition> ofShard : byShard.values()) {
            copy(ofShard);
        }
        byShard.clear();
    }

    /** Copies partitions whose staged records are in one shard, and empties the list. */
    private void copy(List<Partition> left) throws IOException {
        append(
                left,
                left.stream().map(one -> Chunk.query(one.targetId, one.number)).toList());
        left.removeIf(one -> one.target.equals(Position.GONE));
        Iterator<Position> positions = sender.append(left.stream()
                        .map(one -> Chunk.query(one.stagedId, one.number))
                        .toList())
                .iterator();
        left.forEach(one -> one.staged = positions.next());
        left.removeIf(Partition::isFinished);
        while (!left.isEmpty()) {
            round(left);
            left.removeIf(Partition::isFinished);
        }
    }

    private void round(List<Partition> left) throws IOException {
        List<Read> reads = left.stream()
                .filter(Partition::lacksBatches)
                .map(Partition::read)
                .toList();
        Iterator<ByteBuffer> read = (reads.isEmpty() ? List.<ByteBuffer>of() : sender.read(reads)).iterator();
        List<Partition> partitions = new ArrayList<>();
        List<Chunk> chunks = new ArrayList<>();
        for (Partition partition : left) {
            ByteBuffer batches = partition.lacksBatches() ? read.next() : ByteBuffer.allocate(0);
            if (batches.hasRemaining() || !partition.lacksBatches()) {
                partitions.add(partition);
                chunks.add(partition.chunk(batches));
            }
        }
        append(partitions, chunks);
    }

    private void append(List<Partition> partitions, List<Chunk> chunks) throws IOException {
        Iterator<Position> positions = sender.append(chunks).iterator();
        partitions.forEach(partition -> partition.target = positions.next());
    }
}
