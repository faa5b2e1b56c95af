package io.braid.broker.view;

import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OrderedBatch;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/** Takes the batches that a view shows, in the order of the log, into one answer. Used by one thread. */
final class ViewPass implements LogOrderReader.Sink, RawRecords.Sink {
    private final BatchPacker packer;
    private final ShownTopics topics;
    private final LogStarts starts;
    private final ViewTransactions transactions;
    private final boolean asStored;
    private final RawRecords records = new RawRecords();
    private final SourceHeaders headers = new SourceHeaders();

    private long nextOffset;
    private boolean stopped;
    private boolean held;

    // Of the batch whose records are taken.
    private long firstOffset;
    private int leaderEpoch;
    private long baseOffset;
    private long baseTimestamp;
    /** Of all its records, if the broker set it; else -1. */
    private long appendTime;

    private long logStart;

    /**
     * For one answer.
     *
     * @param starts records before them were deleted
     * @param fromOffset of the first record that is wanted
     * @param transactions null where all that are in the log are committed, or do not matter
     */
    ViewPass(
            BatchPacker packer,
            ShownTopics topics,
            LogStarts starts,
            long fromOffset,
            ViewTransactions transactions,
            boolean asStored) {
        this.packer = packer;
        this.topics = topics;
        this.starts = starts;
        this.nextOffset = fromOffset;
        this.transactions = transactions;
        this.asStored = asStored;
    }

    /** Behind the last record that was taken. */
    long nextOffset() {
        return nextOffset;
    }

    /** Whether something was not taken, which begins at {@link #nextOffset} or later. */
    boolean isStopped() {
        return stopped;
    }

    /** Whether that is because its transaction is open. */
    boolean isHeld() {
        return held;
    }

    @Override
    public boolean take(OrderedBatch next) throws IOException {
        ByteBuffer stored = next.bytes();
        int at = next.at();
        if (BatchHeader.isControl(stored, at) || !topics.contains(next.topicIdMsb(), next.topicIdLsb())) {
            return true;
        }
        logStart = starts.of(next.topicIdMsb(), next.topicIdLsb(), next.partition());
        if (BatchHeader.lastOffset(stored, at) < logStart) {
            return true;
        }
        if (transactions != null && BatchHeader.isTransactional(stored, at)) {
            Uuid topic = new Uuid(next.topicIdMsb(), next.topicIdLsb());
            switch (transactions.of(topic, next.partition(), stored, at, topics.expected())) {
                case OPEN -> {
                    held = true;
                    return stop(next.offset());
                }
                case ABORTED, DELETED -> {
                    return true;
                }
                case COMMITTED -> {
                    // as any other
                }
            }
        }
        long behind = next.offset() + BatchHeader.lastOffsetDelta(stored, at) + 1;
        boolean whole = asStored && BatchHeader.baseOffset(stored, at) >= logStart;
        boolean taken = whole ? packer.addWhole(next.offset(), stored, at, next.sizeBytes()) : takeRecords(next);
        if (!taken) {
            return stop(Math.max(nextOffset, next.offset()));
        }
        nextOffset = behind;
        return true;
    }

    private boolean stop(long at) {
        stopped = true;
        nextOffset = Math.max(nextOffset, at);
        return false;
    }

    private boolean takeRecords(OrderedBatch next) throws IOException {
        ByteBuffer stored = next.bytes();
        int at = next.at();
        firstOffset = next.offset();
        if (!asStored) {
            topics.tell(headers, next.partition());
        }
        leaderEpoch = BatchHeader.leaderEpoch(stored, at);
        baseOffset = BatchHeader.baseOffset(stored, at);
        baseTimestamp = BatchHeader.baseTimestamp(stored, at);
        appendTime = BatchHeader.isLogAppendTime(stored, at) ? BatchHeader.maxTimestamp(stored, at) : -1;
        return records.forEach(stored, at, next.sizeBytes(), this);
    }

    @Override
    public boolean take(byte[] bytes, int from, int to) {
        VarintReader numbers = new VarintReader(bytes, from + 1);
        long timestampDelta = numbers.readLong();
        int offsetDelta = numbers.readInt();
        long offset = firstOffset + offsetDelta;
        if (offset < nextOffset || baseOffset + offsetDelta < logStart) {
            return true;
        }
        long timestamp = appendTime >= 0 ? appendTime : baseTimestamp + timestampDelta;
        boolean taken = packer.add(
                offset, leaderEpoch, timestamp, bytes, numbers.position(), to, headers, baseOffset + offsetDelta);
        if (taken) {
            nextOffset = offset + 1;
        }
        return taken;
    }
}
