package io.braid.broker.archive.online;

import io.braid.broker.peer.RestoreWriteRequest.Chunk;
import io.braid.broker.peer.RestoreWriteResponse.Position;
import io.braid.image.TopicImage;
import io.braid.log.erase.BatchEraser;
import io.braid.log.table.CopyState;
import io.braid.log.table.PartitionState;
import io.braid.log.table.StreamState;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/**
 * The copy of one partition: the point's batches, and then a marker for each open transaction. Its only progress is the
 * target's position, so any driver can continue it. Owned by the driver's thread; blocks.
 */
final class PartitionRestore {
    private final PointShard shard;
    private final PartitionState source;
    private final TopicImage target;
    private final int partition;
    private final int leaderEpoch;
    private final BatchEraser eraser;
    private final List<ByteBuffer> markers = new ArrayList<>();
    private Position position;

    /** @param leaderEpoch see {@link Chunk} */
    PartitionRestore(
            PointShard shard,
            PartitionState source,
            TopicImage target,
            int partition,
            int leaderEpoch,
            BatchEraser eraser) {
        this.shard = shard;
        this.source = source;
        this.target = target;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.eraser = eraser;
    }

    /** Ends the open transactions as the point's coordinators would. */
    void addMarkers(PointCommits commits, long timeMs) throws IOException {
        for (PointShard.OpenProducer producer : shard.openProducers(source)) {
            boolean commit = !producer.copied() && commits.get().commitsRecords(producer.id(), shard.id());
            ByteBuffer marker = EndOfTransaction.of(producer.id(), producer.epoch(), commit, 0, timeMs);
            BatchHeader.setBaseOffset(marker, 0, endOffset());
            BatchHeader.setLeaderEpoch(marker, 0, leaderEpoch);
            markers.add(marker);
        }
    }

    private long endOffset() {
        return source.nextOffset() + markers.size();
    }

    Uuid topicId() {
        return target.id();
    }

    Chunk query() {
        return Chunk.query(target.id(), partition);
    }

    void onPosition(Position now) {
        position = now;
    }

    boolean isComplete() {
        return position.copiedEnd() >= endOffset() && position.logStartOffset() >= source.logStartOffset();
    }

    boolean isGone() {
        return position.equals(Position.GONE);
    }

    /** Returns whether producers have used the offsets that come next. */
    boolean isOccupied() {
        return position.endOffset() > position.copiedEnd();
    }

    /** Returns whether the target ends with a batch that this point lacks, such as a marker from another restore. */
    boolean hasDiverged() throws IOException {
        long last = position.copiedEnd() - 1;
        return position.lastCrc() != 0
                && position.lastCrc() != CopyState.PARTIAL_CRC
                && !isOccupied()
                && last >= source.logStartOffset()
                && last < source.nextOffset()
                && BatchHeader.crc(read(last, 1), 0) != position.lastCrc();
    }

    /** Returns the batches after the target's position: at least one, unless only its offsets have to move. */
    Chunk next(int maxBytes) throws IOException {
        long from = Math.max(position.endOffset(), source.logStartOffset());
        boolean hasRecords = from < source.nextOffset();
        ByteBuffer batches = hasRecords
                ? read(from, maxBytes)
                : from < endOffset() ? markers.get((int) (from - source.nextOffset())) : ByteBuffer.allocate(0);
        if (position.endOffset() < from && !source.stream().isNone()) {
            batches = StreamState.join(source.stream().carriedBelow(from), batches);
        }
        return new Chunk(
                target.id(),
                partition,
                position.endOffset(),
                source.logStartOffset(),
                hasRecords ? 0 : source.nextOffset(),
                leaderEpoch,
                batches);
    }

    private ByteBuffer read(long offset, int maxBytes) throws IOException {
        try {
            ByteBuffer batches = shard.read(source, offset, maxBytes);

            return offset < eraser.erased().endOffset(source.topicId(), source.partition())
                    ? ByteBuffer.wrap(eraser.applyToAll(source.topicId(), source.partition(), Utils.toArray(batches)))
                    : batches;
        } catch (IOException e) {
            throw new IOException(name() + " cannot be read from offset " + offset + ": " + e.getMessage(), e);
        }
    }

    /** Reports the records that the target does not get, if there are any. */
    void omit(RestoreReport report, String reason) {
        if (source.logStartOffset() < source.nextOffset()) {
            report.omit(name() + " did not get the offsets " + source.logStartOffset() + "-" + (source.nextOffset() - 1)
                    + ": " + reason);
        }
    }

    private String name() {
        return target.name() + "-" + partition;
    }
}
