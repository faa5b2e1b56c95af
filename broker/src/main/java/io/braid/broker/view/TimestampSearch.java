package io.braid.broker.view;

import io.braid.broker.shard.WholeLog;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.OrderedBatch;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.util.Optional;

/** Looks through what a view shows of a shard for a time. Used by one thread. */
final class TimestampSearch implements LogOrderReader.Sink, RawRecords.Sink {
    /** In place of a time: the greatest that there is. */
    static final long GREATEST = Long.MAX_VALUE;

    private static final int PIECE_BYTES = 64 << 20;

    private final long wantedMs;
    private final RawRecords records = new RawRecords();
    private Optional<OffsetAndTimestamp> found = Optional.empty();
    private OrderedBatch batch;
    private LogStarts starts = LogStarts.ZERO;
    private long logStart;

    /** @param wantedMs finds the first record that is as young or younger */
    TimestampSearch(long wantedMs) {
        this.wantedMs = wantedMs;
    }

    void run(ViewReader reader, WholeLog whole, long endOffset) throws IOException {
        ShownTopics topics = reader.topics(whole);
        starts = whole.starts();
        long offset = wantedMs == GREATEST
                ? whole.startOffset()
                : whole.entries()
                        .find(reader.log(), wantedMs, endOffset, topics)
                        .map(OffsetAndTimestamp::offset)
                        .orElse(endOffset);
        while (offset < endOffset && (wantedMs == GREATEST || found.isEmpty())) {
            offset = whole.entries().read(reader.log(), offset, endOffset, PIECE_BYTES, topics, this);
        }
    }

    Optional<OffsetAndTimestamp> found() {
        return found;
    }

    @Override
    public boolean take(OrderedBatch next) throws IOException {
        long youngest = BatchHeader.maxTimestamp(next.bytes(), next.at());
        if (BatchHeader.isControl(next.bytes(), next.at()) || youngest < atLeast()) {
            return true;
        }
        batch = next;
        logStart = starts.of(next.topicIdMsb(), next.topicIdLsb(), next.partition());
        return records.forEach(next.bytes(), next.at(), next.sizeBytes(), this);
    }

    /** What a record must have to be of interest now. */
    private long atLeast() {
        return wantedMs == GREATEST ? found.map(OffsetAndTimestamp::timestampMs).orElse(Long.MIN_VALUE) + 1 : wantedMs;
    }

    /** False for the record that was looked for, if it is the first one. */
    @Override
    public boolean take(byte[] bytes, int from, int to) {
        VarintReader numbers = new VarintReader(bytes, from + 1);
        long timestamp = BatchHeader.isLogAppendTime(batch.bytes(), batch.at())
                ? BatchHeader.maxTimestamp(batch.bytes(), batch.at())
                : BatchHeader.baseTimestamp(batch.bytes(), batch.at()) + numbers.readLong();
        if (BatchHeader.isLogAppendTime(batch.bytes(), batch.at())) {
            numbers.readLong();
        }
        int offsetDelta = numbers.readInt();
        if (timestamp < atLeast() || BatchHeader.baseOffset(batch.bytes(), batch.at()) + offsetDelta < logStart) {
            return true;
        }
        found = Optional.of(new OffsetAndTimestamp(
                batch.offset() + offsetDelta, timestamp, BatchHeader.leaderEpoch(batch.bytes(), batch.at())));
        return wantedMs == GREATEST;
    }
}
