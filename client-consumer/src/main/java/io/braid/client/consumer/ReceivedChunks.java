package io.braid.client.consumer;

import io.braid.client.consumer.AssignedPartition.Stage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;

/**
 * Holds the fetched chunks that have not been fully read, in the order in which their partitions will be read, and
 * accounts for their memory. A frame counts against the {@link PrefetchBudget} from when it is received or copied until
 * its last chunk is discarded. A chunk that is being read counts at least until it is handed back. Guarded by the
 * {@link Fetcher}'s lock.
 */
final class ReceivedChunks {
    private final PrefetchBudget budget;
    private final int copiedBytes;
    // May contain partitions that are no longer readable.
    private final ArrayDeque<AssignedPartition> ready = new ArrayDeque<>();
    private final List<AssignedPartition> holding = new ArrayList<>(); // partitions with queued chunks
    private long bufferedBytes;

    ReceivedChunks(FetchSettings settings) {
        this.budget = new PrefetchBudget(settings.prefetchBytes(), settings.fetchMaxBytes());
        this.copiedBytes = settings.copiedBytes();
    }

    // ---- memory

    /** Charges a response to the prefetch budget. The caller must call {@link #release} after adding its chunks. */
    void receive(Frame frame) {
        frame.retain();
        budget.add(frame.bytes());
    }

    void release(Frame frame) {
        if (frame.release()) {
            budget.remove(frame.bytes());
        }
    }

    private Frame ownFrame(int bytes) {
        budget.add(bytes);
        return new Frame(bytes, () -> {});
    }

    private static ByteBuffer copy(ByteBuffer batches) {
        return ByteBuffer.allocate(batches.remaining()).put(batches).flip();
    }

    /** Returns whether {@link #makeRoom} could succeed. */
    boolean mayHaveRoom() {
        return budget.open() || worthCompacting();
    }

    /** Returns whether there is room for another fetch, compacting the buffered chunks if necessary. */
    boolean makeRoom() {
        if (!budget.open()) {
            compact();
        }
        return budget.open();
    }

    private boolean worthCompacting() {
        return 2 * bufferedBytes < budget.retained();
    }

    /** Copies chunks out of the frames that they keep alive, if that frees more than half of the memory. */
    private void compact() {
        if (!worthCompacting()) {
            return;
        }
        for (AssignedPartition partition : holding) {
            for (Chunk chunk : partition.chunks) {
                if (chunk.frame.bytes() > chunk.bytes && chunk.reader == null) {
                    Frame before = chunk.frame;
                    chunk.batches = copy(chunk.batches);
                    chunk.frame = ownFrame(chunk.bytes);
                    chunk.frame.retain();
                    release(before);
                }
            }
        }
    }

    /** Returns whether a partition may buffer more. Once full, it must drain to half of its limit first. */
    boolean hasRoom(AssignedPartition partition) {
        long limit = budget.partitionBytes();
        return partition.bufferedBytes < (partition.session == null ? Math.max(1, limit / 2) : limit);
    }

    /** Returns the size limit for one response when fetching from the given number of brokers. */
    int responseBytes(int brokers) {
        return budget.responseBytes(brokers);
    }

    /** Returns the total size of the frames that hold chunks. */
    long retainedBytes() {
        return budget.retained();
    }

    /** Returns the total size of the chunks. */
    long bufferedBytes() {
        return bufferedBytes;
    }

    // ---- chunks

    /**
     * Buffers a partition's data and advances its fetch position.
     *
     * @param received the batches, of which the last may be truncated
     * @param frame the memory that holds them, already passed to {@link #receive}
     * @return false, without changing anything, if there is no complete batch
     */
    boolean add(AssignedPartition partition, ByteBuffer received, List<AbortedTransaction> aborted, Frame frame) {
        ByteBuffer batches = partition.attached ? received : received.slice(); // A scanned batch has its own buffer.
        BatchWalk.End end = BatchWalk.end(batches, partition.fetchOffset);
        if (end.bytes() == 0) {
            return false;
        }
        batches.limit(end.bytes());
        boolean copied = frame.bytes() <= copiedBytes;
        Chunk chunk = new Chunk(
                partition,
                partition.fetchOffset,
                end,
                copied ? copy(batches) : batches,
                aborted,
                copied ? ownFrame(end.bytes()) : frame);
        partition.fetchOffset = end.nextOffset();
        partition.fetchEpoch = end.leaderEpoch();
        partition.chunks.add(chunk);
        partition.bufferedBytes += chunk.bytes;
        bufferedBytes += chunk.bytes;
        updateHolding(partition);
        offer(partition, false);
        return true;
    }

    /** Discards a partition's queued chunks. */
    void drop(AssignedPartition partition) {
        for (Chunk chunk : partition.chunks) {
            discard(chunk);
        }
        partition.chunks.clear();
        updateHolding(partition);
    }

    private void updateHolding(AssignedPartition partition) {
        if (partition.holdingIndex < 0 && !partition.chunks.isEmpty()) {
            partition.holdingIndex = holding.size();
            holding.add(partition);
        } else if (partition.holdingIndex >= 0 && partition.chunks.isEmpty()) {
            AssignedPartition last = holding.get(holding.size() - 1);
            holding.set(partition.holdingIndex, last);
            holding.remove(holding.size() - 1);
            last.holdingIndex = partition.holdingIndex;
            partition.holdingIndex = -1;
        }
    }

    private void discard(Chunk chunk) {
        chunk.partition.bufferedBytes -= chunk.bytes;
        bufferedBytes -= chunk.bytes;
        if (chunk.reader != null) {
            chunk.reader.close();
        }
        release(chunk.frame);
    }

    // ---- reading

    private static boolean readable(AssignedPartition partition) {
        return partition.taken == null
                && partition.holds == 0
                && !partition.paused
                && !partition.chunks.isEmpty()
                && (partition.stage == Stage.READY || partition.stage == Stage.FAILED);
    }

    /**
     * Queues a partition for reading if it is readable. Must be called whenever it may have become readable.
     *
     * @param first whether to queue it at the front
     */
    void offer(AssignedPartition partition, boolean first) {
        if (!partition.queued && readable(partition)) {
            partition.queued = true;
            if (first) {
                ready.addFirst(partition);
            } else {
                ready.addLast(partition);
            }
        }
    }

    /**
     * Takes the oldest chunk of the partition that has waited longest, or returns null. The caller must hand the chunk
     * back with {@link #giveBack}.
     */
    Chunk take() {
        for (AssignedPartition partition = ready.poll(); partition != null; partition = ready.poll()) {
            partition.queued = false;
            if (readable(partition)) {
                Chunk chunk = partition.chunks.remove();
                partition.taken = chunk;
                updateHolding(partition);
                return chunk;
            }
        }
        return null;
    }

    /**
     * Hands back a chunk from {@link #take}.
     *
     * @param kept whether it has unread records
     * @param first whether its partition is read before the others
     */
    void giveBack(Chunk chunk, boolean kept, boolean first) {
        AssignedPartition partition = chunk.partition;
        partition.taken = null;
        if (kept) {
            partition.chunks.addFirst(chunk);
            updateHolding(partition);
        } else {
            discard(chunk);
        }
        offer(partition, first);
    }
}
