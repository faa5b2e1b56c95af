package io.braid.log.keys;

import io.braid.log.read.EntryView;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OrderedBatch;
import io.braid.log.state.WouldBlockException;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;

/**
 * Reads the committed log into a tail, and records a gap for each topic that it skips. Guarded by the lock of
 * {@link OpenIndex}.
 */
final class LogFollower {
    private static final int SLICE_BYTES = 1 << 20;

    private final KeyHash hash;
    private final TopicGaps gaps;
    private final LogOrderReader reader = new LogOrderReader();

    /** The indexed parts of each recent topic. The gaps record that the others are skipped. */
    private final Map<Uuid, Coverage> decisions = new HashMap<>();

    private long policyVersion;
    private boolean guessed;
    private long lsn;
    private long bytesRead;
    private final AtomicLong unreadable = new AtomicLong();

    LogFollower(KeyHash hash, TopicGaps gaps, long lsn) {
        this.hash = hash;
        this.gaps = gaps;
        this.lsn = lsn;
    }

    /** Returns the LSN of the first unread record. */
    long lsn() {
        return lsn;
    }

    /** Returns an estimate of the bytes that were read since the index was opened. */
    long bytesRead() {
        return bytesRead;
    }

    /** Returns the number of batches that left a gap in an indexed topic. Any thread. */
    long unreadable() {
        return unreadable.get();
    }

    /** Makes the next batch of a topic consult the policy again. */
    void forget(Uuid topic) {
        decisions.remove(topic);
    }

    /**
     * Reads one slice, or until the tail is full. The progress is kept even if the read fails.
     *
     * @param mayBlock false to read only recent, small batches of known topics
     */
    void read(KeySnapshot log, KeyTail tail, long tailLimit, boolean mayBlock) throws IOException {
        long version = log.policy().version();
        if (version != policyVersion || (guessed && mayBlock)) {
            decisions.clear();
            policyVersion = version;
            guessed = false;
        }
        EntryView entries = log.entries();
        long from = entries.offsets().of(lsn);
        long end = entries.offsets().of(log.commitLsn());
        try (BatchKeys keys = new BatchKeys(hash, log.policy().decompressor(), tail, tailLimit, mayBlock)) {
            Slice slice = new Slice(log, keys, from, mayBlock);
            long next = mayBlock
                    ? entries.read(reader, from, end, SLICE_BYTES, slice, slice)
                    : entries.readRecent(from, end, SLICE_BYTES, slice, slice);
            lsn = next < 0 ? lsn : Math.max(lsn, entries.offsets().lsn(next));
            bytesRead += next < end && mayBlock ? SLICE_BYTES : slice.bytes;
        }
    }

    /** Selects and receives the batches of one read. */
    private final class Slice implements LogOrderReader.Topics, LogOrderReader.Sink {
        private final KeySnapshot log;
        private final BatchKeys keys;
        private final long from;
        private final boolean mayBlock;
        private Uuid topic = Uuid.ZERO_UUID;
        /** Null if {@link #topic} has no decision yet. */
        private Coverage indexed;

        private long bytes;

        Slice(KeySnapshot log, BatchKeys keys, long from, boolean mayBlock) {
            this.log = log;
            this.keys = keys;
            this.from = from;
            this.mayBlock = mayBlock;
        }

        /** Selects undecided topics too, because {@link #take} may fail or block. */
        @Override
        public boolean contains(long idMsb, long idLsb) {
            if (topic.getMostSignificantBits() != idMsb || topic.getLeastSignificantBits() != idLsb) {
                topic = new Uuid(idMsb, idLsb);
                indexed = decisions.get(topic);
            }
            return indexed == null || indexed.keys();
        }

        @Override
        public boolean take(OrderedBatch batch) throws IOException {
            ByteBuffer buffer = batch.bytes();
            contains(batch.topicIdMsb(), batch.topicIdLsb()); // The reader may have looked ahead.
            if (keys.isFull() || (indexed == null && !mayBlock)) {
                return false;
            }
            if (indexed == null) {
                KeyIndexPolicy.Setting setting = log.policy().of(topic);
                guessed |= setting == KeyIndexPolicy.Setting.UNKNOWN;
                decide(setting);
            }
            long base = BatchHeader.baseOffset(buffer, batch.at());
            long end = BatchHeader.lastOffset(buffer, batch.at()) + 1;
            long next = indexed.keys() ? add(batch, base + Math.max(0, from - batch.offset()), end) : end;
            lsn = Math.max(lsn, log.entries().offsets().lsn(batch.offset() + next - base - 1) + 1);
            bytes += batch.sizeBytes();
            return next == end;
        }

        private long add(OrderedBatch batch, long fromOffset, long end) throws IOException {
            try {
                return keys.add(topic, indexed, batch.partition(), batch.bytes(), batch.at(), fromOffset);
            } catch (IOException e) {
                if (!mayBlock) {
                    throw new WouldBlockException();
                }
                gaps.add(topic); // The topic's build reports the batch, and the other topics are not affected.
                unreadable.incrementAndGet();
                return end;
            }
        }

        private void decide(KeyIndexPolicy.Setting setting) throws IOException {
            Coverage indexes = Coverage.NONE;
            if (setting == KeyIndexPolicy.Setting.NOT_INDEXED) {
                gaps.add(topic);
            } else {
                indexes = new Coverage(
                        true,
                        setting == KeyIndexPolicy.Setting.INDEXED
                                ? log.policy().headers(topic)
                                : gaps.coverage(topic).headers());
                gaps.expect(topic, indexes.headers());
            }
            if (decisions.size() >= TopicGaps.MAX_CACHED_TOPICS) {
                decisions.clear();
            }
            decisions.put(topic, indexes);
            indexed = indexes;
        }
    }
}
