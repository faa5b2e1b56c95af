package io.braid.broker.keyread;

import io.braid.broker.keyread.PartitionRead.Outcome;
import io.braid.log.read.EpochEnd;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse.Result;
import java.io.IOException;
import java.util.List;

/**
 * The history of one key in one partition: where it ends, where a request starts in it, and its last record. Used by one
 * thread at a time.
 */
final class PartitionHistory {
    /** The search for an undecided record ends the history after this many batches beyond the last stable offset. */
    private static final int MAX_UNSTABLE_BATCHES = 65_536;

    private final BatchReads batches;
    private final PartitionRead partition;
    private final byte[] key;
    private final ReadKeysRequest request;
    private final long logStart;

    /** The walk of the current search, or null between searches. */
    private RecordWalk search;

    private int searchSteps;

    /** The offset before which the history ends, or -1 until it is known. */
    private long end = -1;

    private boolean pending;

    private long start;
    private boolean truncated;
    private boolean hasRecords;
    private RecordWalk records;
    private RecordWalk earlier;
    private long newestSeen = Result.UNKNOWN;

    private long newestTimestampMs = -1;

    PartitionHistory(BatchReads batches, PartitionRead partition, byte[] key, ReadKeysRequest request) {
        this.batches = batches;
        this.partition = partition;
        this.key = key;
        this.request = request;
        this.logStart = partition.snapshot().logStartOffset();
    }

    int partition() {
        return partition.partition();
    }

    /** Returns the walk over the requested records. The first call finds its bounds. */
    RecordWalk records() throws IOException {
        if (records == null) {
            findEnd();
            // A backward position never rises, because the records between it and the log start were already returned.
            start = request.backward() ? findStart() : Math.max(logStart, findStart());
            records = request.backward()
                    ? walk(true, oldestBelow(Math.min(start, end)), Math.min(start, end))
                    : walk(false, start, Math.max(start, end));
        }
        return records;
    }

    /** A backward read ends at lost records as it does at deleted ones, or older records would look like the newest. */
    private long oldestBelow(long offset) throws IOException {
        return partition
                .missingBelow(offset)
                .map(range -> Math.min(offset, range.last() + 1))
                .orElse(logStart);
    }

    /** Returns whether the history ends before an undecided record. */
    boolean isPending() {
        return pending;
    }

    /** Returns whether records after the requested position are deleted. Their keys are unknown. */
    boolean isOvertaken() {
        return !request.backward() && request.position().getOrDefault(partition(), logStart) < logStart;
    }

    /** Returns whether an unfinished erasure is newer than the requested position. A later read would have passed its end. */
    boolean isErased() {
        return ReadKeysHandler.hasPosition(request)
                && request.position().getOrDefault(partition(), Long.MAX_VALUE) < partition.erasedBelow(key);
    }

    /**
     * Returns whether the key still has a record before the start of a forward read.
     *
     * @param compacted whether a later record can have replaced it
     */
    boolean hasEarlier(boolean compacted) throws IOException {
        if (compacted && partition.isByHeader()) {
            return true; // A record with another value can have replaced it.
        }
        if (earlier == null) {
            boolean replaceable = compacted && partition.erasedBelow(key) == 0;
            earlier = walk(true, logStart, replaceable ? end : Math.min(start, end));
        }
        return earlier.find(RecordWalk.TO_THE_END);
    }

    /** Returns whether given-up records may be newer than one of the records that a backward read has returned. */
    boolean passesGivenUp(List<KeyRecord> returned) {
        return request.backward()
                && partition.hasGivenUpFrom(0)
                && returned.stream()
                        .anyMatch(record ->
                                record.partition() == partition() && partition.hasGivenUpFrom(record.offset()));
    }

    /** Returns whether the read has found a record. */
    boolean hasRecords() {
        return hasRecords;
    }

    private void findEnd() throws IOException {
        if (end >= 0) {
            return;
        }
        long highWatermark = partition.snapshot().highWatermark();
        long stable = partition.snapshot().lastStableOffset();
        if (stable >= highWatermark) {
            end = highWatermark;
            return;
        }
        if (search == null) {
            search = new RecordWalk(batches, partition, key, Outcome.UNDECIDED, false, stable, highWatermark);
        }
        pending = search.find(() -> ++searchSteps >= MAX_UNSTABLE_BATCHES) || !search.hasEnded();
        end = pending ? search.position() : highWatermark;
        search = null;
    }

    private long findStart() throws IOException {
        if (ReadKeysHandler.hasPosition(request)) {
            return checkedPosition();
        }
        if (request.timestampMs() != KeyQuery.NO_TIME) {
            return findTime(request.timestampMs());
        }
        return request.backward() ? end : logStart;
    }

    /** Returns the requested offset, or the offset at which the log diverges from the one that the client has read. */
    private long checkedPosition() throws IOException {
        long offset = request.position().getOrDefault(partition(), 0L);
        int epoch = request.positionEpochs().getOrDefault(partition(), -1);
        if (offset == 0 || epoch < 0 || epoch == partition.snapshot().leaderEpoch()) {
            return offset;
        }
        batches.work().requireReader();
        // A log that has returned to an earlier epoch cannot locate the divergence, so the read starts over.
        long common =
                partition.snapshot().endOfEpoch(epoch).map(EpochEnd::endOffset).orElse(0L);
        truncated = common < offset;
        return Math.min(offset, common);
    }

    /** Returns whether the read starts before the requested position, because the log has lost that part. */
    boolean isTruncated() {
        return truncated;
    }

    /**
     * Returns a position just before the key's first record with at least a timestamp, or else the end. Checks each record
     * from the time index's bound on, because timestamps can decrease.
     */
    private long findTime(long timestampMs) throws IOException {
        if (search == null) {
            batches.work().requireReader();
            batches.work().checkSlice();
            search = walk(false, Math.min(end, partition.firstAtTime(timestampMs)), end);
            batches.work().spend(ReadWork.LOOKUP_BYTES);
        }
        while (search.find(RecordWalk.TO_THE_END) && search.headTimestampMs() < timestampMs) {
            search.pop();
        }
        long position = search.position();
        search = null;
        return position;
    }

    /** Notes that the walk over the requested records has a head. */
    void onHead() {
        hasRecords = true;
        if (records.headOffset() > newestSeen) {
            newestSeen = records.headOffset();
            newestTimestampMs = records.headTimestampMs();
        }
    }

    /** Returns the timestamp of the record that {@link #lastOffset} has found. */
    long lastTimestampMs() {
        return newestTimestampMs;
    }

    /** Returns the {@link Result#lastOffset} for a home partition. */
    long lastOffset() throws IOException {
        long last = lastStoredOffset();
        return last != Result.UNKNOWN && partition.missingFrom(last).isPresent() ? Result.UNDEFINED : last;
    }

    private long lastStoredOffset() throws IOException {
        if (request.backward()) {
            return newestSeen == Result.UNKNOWN && records.hasEnded() ? KeyVersion.NO_RECORD : newestSeen;
        }
        if (!records.hasEnded()) {
            return Result.UNKNOWN;
        }
        if (newestSeen == Result.UNKNOWN) {
            if (search == null) {
                search = walk(true, logStart, Math.min(start, end));
            }
            newestSeen = search.find(RecordWalk.TO_THE_END) ? search.headOffset() : KeyVersion.NO_RECORD;
            newestTimestampMs = newestSeen < 0 ? -1 : search.headTimestampMs();
        }
        return newestSeen;
    }

    private RecordWalk walk(boolean backward, long low, long high) {
        return new RecordWalk(batches, partition, key, Outcome.COMMITTED, backward, low, high);
    }
}
