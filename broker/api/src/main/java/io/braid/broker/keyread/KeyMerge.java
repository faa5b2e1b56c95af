package io.braid.broker.keyread;

import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/** Merges the histories of one key in this broker's partitions, within a request's limits. Used by one thread at a time. */
final class KeyMerge {
    private static final int USUAL_RECORDS = 10;

    private final List<PartitionHistory> histories;
    private final ReadKeysRequest request;
    private final TopicTraits topic;
    private final ReadWork work;
    private final long maxBytes;
    private final boolean first;
    private final List<KeyRecord> records;
    private long bytes;
    private boolean merged;

    /** @param first whether the response has no record yet, so that the next one may exceed the limit */
    KeyMerge(
            List<PartitionHistory> histories,
            ReadKeysRequest request,
            TopicTraits topic,
            ReadWork work,
            long maxBytes,
            boolean first) {
        this.topic = topic;
        this.histories = histories;
        this.request = request;
        this.work = work;
        this.maxBytes = maxBytes;
        this.first = first;
        this.records = new ArrayList<>(Math.min(request.maxRecords(), USUAL_RECORDS));
    }

    /** Collects the records. */
    void run() throws IOException {
        for (PartitionHistory history : histories) {
            var unused = history.records(); // The result needs a position in each partition.
        }
        while (!merged) {
            RecordWalk next = nextHead();
            KeyRecord record = next == null ? null : next.head();
            if (record == null || (bytes + record.chargedBytes() > maxBytes && !(first && records.isEmpty()))) {
                merged = true;
            } else {
                next.pop();
                records.add(record);
                bytes += record.chargedBytes();
                merged = records.size() == request.maxRecords() || bytes >= maxBytes || work.isExhausted();
            }
        }
        // Looking ahead usually spares the client a request for an empty page. For the latest records of many keys,
        // it would read a second block per key, and nobody requests that page.
        if (!(request.backward() && request.keys().size() != 1 && records.size() == request.maxRecords())) {
            for (PartitionHistory history : histories) {
                var unused = history.records().hasCandidate();
            }
        }
    }

    /** Returns the walk with the next record, or null if there is none or the work limit hides it. */
    private RecordWalk nextHead() throws IOException {
        RecordWalk best = null;
        int bestPartition = -1;
        for (PartitionHistory history : histories) {
            RecordWalk walk = history.records();
            if (walk.find(work::isExhausted)) {
                history.onHead();
                if (best == null
                        || KeyRecord.precedes(
                                walk.headTimestampMs(),
                                history.partition(),
                                best.headTimestampMs(),
                                bestPartition,
                                request.backward())) {
                    best = walk;
                    bestPartition = history.partition();
                }
            } else if (!walk.hasEnded()) {
                return null;
            }
        }
        return best;
    }

    /** Most keys have one partition, which needs no tree. */
    private Map<Integer, Long> positions(Map<Integer, Long> ends) throws IOException {
        if (ends.isEmpty() && histories.size() == 1) {
            return Map.of(
                    histories.get(0).partition(), histories.get(0).records().position());
        }
        Map<Integer, Long> next = new TreeMap<>(ends);
        for (PartitionHistory history : histories) {
            next.put(history.partition(), history.records().position());
        }
        return next;
    }

    private Map<Integer, Integer> epochs(Map<Integer, Long> positions, IntUnaryOperator epochOf) {
        if (positions.size() == 1 && histories.size() == 1) {
            return Map.of(
                    histories.get(0).partition(),
                    epochOf.applyAsInt(histories.get(0).partition()));
        }
        Map<Integer, Integer> epochs = new TreeMap<>();
        positions.keySet().forEach(partition -> epochs.put(partition, epochOf.applyAsInt(partition)));
        return epochs;
    }

    long bytes() {
        return bytes;
    }

    /**
     * Returns the result after {@link #run}.
     *
     * @param home the key's home partition, or -1 if the read cannot define a version
     * @param withoutHistory the last offset if the home has no history here
     * @param only the partition whose offsets to report, or null
     * @param ends the positions in the partitions without a history
     * @param overtakenElsewhere whether such a partition has lost unread records
     * @param partial see {@link Result#partial}
     * @param epochOf returns the leader epoch of a partition
     */
    Result result(
            int home,
            long withoutHistory,
            PartitionRead only,
            Map<Integer, Long> ends,
            boolean overtakenElsewhere,
            boolean partial,
            IntUnaryOperator epochOf)
            throws IOException {
        Map<Integer, Long> next = positions(ends);
        boolean more = false;
        boolean pending = false;
        boolean overtaken = overtakenElsewhere;
        boolean truncated = false;
        boolean erased = false;
        boolean passedGivenUp = false;
        boolean noneEarlier = request.expectsEarlier();
        int withRecords = 0;
        boolean defined = home >= 0;
        long lastOffset = withoutHistory;
        long lastTimestampMs = -1;
        for (PartitionHistory history : histories) {

            more |= !history.records().hasEnded();
            pending |= history.isPending();
            overtaken |= history.isOvertaken();
            truncated |= history.isTruncated();
            erased |= history.isErased();
            passedGivenUp |= history.passesGivenUp(records);
            noneEarlier = noneEarlier && !history.hasEarlier(topic.compacted());
            withRecords += history.hasRecords() ? 1 : 0;
            if (history.partition() == home) {
                lastOffset = history.lastOffset();
                lastTimestampMs = history.lastTimestampMs();
            } else if (history.isPending()) {
                defined = false;
            }
        }
        return new Result(
                records,
                next,
                epochs(next, epochOf),
                more,
                pending,
                overtaken,
                truncated,
                defined ? lastOffset : Result.UNDEFINED,
                lastTimestampMs,
                only == null ? -1 : only.snapshot().logStartOffset(),
                only == null ? -1 : only.snapshot().lastStableOffset(),
                partial,
                erased,
                noneEarlier,
                topic.ordered() || !request.header().isEmpty() ? 0 : withRecords,
                passedGivenUp);
    }
}
