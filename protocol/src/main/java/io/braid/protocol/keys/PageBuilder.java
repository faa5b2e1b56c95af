package io.braid.protocol.keys;

import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.cursor.KeyTrail;
import io.braid.protocol.keys.ReadKeysResponse.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** Merges the leaders' results for one key into a page, over one or more rounds of requests. Used by one thread. */
final class PageBuilder {
    private final KeyQuery query;
    private final byte[] key;
    private final List<KeyRecord> records = new ArrayList<>();
    /** Both may be shared with a result or a position, so they are replaced instead of changed. */
    private Map<Integer, Long> next = Map.of();

    private Map<Integer, Integer> epochs = Map.of();
    private long bytes;
    private boolean more;
    private boolean pending;
    private boolean overtaken;
    private boolean truncated;
    private boolean erased;
    private boolean unordered;
    private boolean mayLackNewer;
    private boolean full;
    private KeyTrail trail;
    private Optional<KeyVersion> version = Optional.empty();

    /** Whether later rounds cannot change the version. */
    private boolean versionSettled;

    private long logStartOffset = -1;
    private long lastStableOffset = -1;

    PageBuilder(KeyQuery query, byte[] key) {
        this.query = query;
        this.key = key;
        trail = query.position().map(Cursor::trail).orElse(KeyTrail.NONE);
        trail = trail.with(trail.hasRecord() && !query.backward(), trail.partial());
        query.position().ifPresent(start -> {
            next = start.offsets();
            epochs = start.epochs();
        });
        versionSettled = query.backward() && (query.position().isPresent() || query.timestampMs() != KeyQuery.NO_TIME);
    }

    /**
     * Adds the results of one round, which started at {@link #position}.
     *
     * @param maxBytes the limit for all records of the page
     * @param first whether the page's first record may exceed the limit
     */
    void add(List<Result> results, Uuid topicId, KeyPlacement placement, long maxBytes, boolean first) {
        int[] taken = new int[results.size()];
        int earlier = records.size();
        for (int from = nextSource(results, taken); from >= 0; from = nextSource(results, taken)) {
            KeyRecord record = results.get(from).records().get(taken[from]);
            full = bytes + record.chargedBytes() > maxBytes && !(first && records.isEmpty());
            if (full) {
                break;
            }
            records.add(record);
            bytes += record.chargedBytes();
            taken[from]++;
        }
        full |= bytes >= maxBytes;
        more = false;
        pending &= query.backward();
        for (int i = 0; i < taken.length; i++) {
            Result result = results.get(i);
            next = overlay(next, result.next());
            epochs = overlay(epochs, result.nextEpochs());
            if (taken[i] < result.records().size()) {
                next = overlay(
                        next,
                        before(result.records()
                                .subList(taken[i], result.records().size())));
            }
            more |= result.more() || taken[i] < result.records().size();
            pending |= result.pending();
            overtaken |= result.overtaken();
            truncated |= result.truncated();
            if (result.lastStableOffset() >= 0) {
                logStartOffset = result.logStartOffset();
                lastStableOffset = result.lastStableOffset();
            }
        }
        if (!versionSettled && (query.backward() || !more)) {
            settleVersion(results, topicId, placement);
        }
        extendTrail(results, placement, records.size() > earlier);
    }

    private static <T> Map<Integer, T> overlay(Map<Integer, T> old, Map<Integer, T> changes) {
        if (old.isEmpty()) {
            return changes;
        }
        Map<Integer, T> all = new HashMap<>(old);
        all.putAll(changes);
        return all;
    }

    /** Returns the offsets at which the next page finds the records that the merge has not taken. */
    private Map<Integer, Long> before(List<KeyRecord> left) {
        Map<Integer, Long> offsets = new HashMap<>();
        left.forEach(record -> offsets.putIfAbsent(record.partition(), record.offset() + (query.backward() ? 1 : 0)));
        return offsets;
    }

    private void extendTrail(List<Result> results, KeyPlacement placement, boolean tookRecords) {
        boolean noneEarlier = true;
        boolean partial = trail.partial();
        int partitions = 0;
        mayLackNewer |= query.backward() && hasRecordOutsideHome(placement);
        for (Result result : results) {
            mayLackNewer |= query.backward() && result.passedGivenUp();
        }
        for (Result result : results) {
            noneEarlier &= result.noneEarlier();
            erased |= result.erased();
            partial |= result.partial() && (mayLackNewer || !(query.backward() && more));
            partitions += result.unorderedPartitions();
        }
        erased |= noneEarlier && !overtaken && !truncated;
        unordered |= partitions > 1;
        // A position in a wide topic has not watched the partitions that could receive the key under another placement.
        boolean unwatched = query.position().isPresent()
                && query.header().isEmpty()
                && placement.partitionCount() > Cursor.NARROW_PARTITIONS
                && placement.epoch() != trail.placementEpoch();
        boolean hasLast =
                version.filter(last -> last.offset() != KeyVersion.NO_RECORD).isPresent();
        trail = new KeyTrail(
                !query.backward() && ((trail.hasRecord() && !noneEarlier) || tookRecords || hasLast),
                partial,
                trail.broken() || overtaken || truncated || erased || unwatched,
                placement.epoch());
    }

    private boolean hasRecordOutsideHome(KeyPlacement placement) {
        if (!query.header().isEmpty()) {
            return placement.partitionCount() > 1 && query.partition() == KeyQuery.ALL_PARTITIONS && !records.isEmpty();
        }
        if (placement.isHomeComplete() || query.partition() != KeyQuery.ALL_PARTITIONS) {
            return false;
        }
        int home = placement.hasHomes() ? placement.home(key) : -1;
        return records.stream().anyMatch(record -> record.partition() != home);
    }

    /** Returns the result with the next record, or -1 if there is none or a leader's next record is still unknown. */
    private int nextSource(List<Result> results, int[] taken) {
        int best = -1;
        KeyRecord head = null;
        for (int i = 0; i < taken.length && records.size() < query.maxRecords(); i++) {
            Result result = results.get(i);
            if (taken[i] < result.records().size()) {
                KeyRecord other = result.records().get(taken[i]);
                if (head == null
                        || KeyRecord.precedes(
                                other.timestampMs(),
                                other.partition(),
                                head.timestampMs(),
                                head.partition(),
                                query.backward())) {
                    best = i;
                    head = other;
                }
            } else if (result.more()) {
                return -1;
            }
        }
        return best;
    }

    private void settleVersion(List<Result> results, Uuid topicId, KeyPlacement placement) {
        long lastOffset = Result.UNKNOWN;
        long lastTimestampMs = -1;
        for (Result result : results) {
            if (result.lastOffset() == Result.UNDEFINED) {
                versionSettled = true;
                return;
            }
            if (result.lastOffset() > lastOffset) {
                lastOffset = result.lastOffset();
                lastTimestampMs = result.lastTimestampMs();
            }
        }
        if (lastOffset != Result.UNKNOWN) {
            versionSettled = true;
            version = Optional.of(new KeyVersion(topicId, placement.fingerprint(), lastOffset, lastTimestampMs));
        }
    }

    /** Returns whether another round would add nothing. */
    boolean isComplete() {
        return !more || full || recordsLeft() == 0;
    }

    /** Returns whether the byte limit was reached. */
    boolean isFull() {
        return full;
    }

    /** Returns whether the page says nothing yet about the key. */
    boolean isBlank() {
        return more && records.isEmpty();
    }

    int recordsLeft() {
        return query.maxRecords() - records.size();
    }

    long bytes() {
        return bytes;
    }

    Cursor position(Uuid topicId) {
        return new Cursor(topicId, next, epochs, trail);
    }

    private KeyVersion withEarlierRecords(KeyVersion inHome) {
        boolean exists = trail.hasRecord() || !records.isEmpty();
        return exists && inHome.offset() == KeyVersion.NO_RECORD ? inHome.onlyOutsideHome() : inHome;
    }

    KeyPage build(Uuid topicId) {
        return new KeyPage(
                records,
                // A forward read has ended with its last page, and later records are another read.
                new Cursor(
                        topicId,
                        next,
                        epochs,
                        trail.with(trail.hasRecord(), trail.partial() && (more || query.backward()))),
                more,
                pending,
                overtaken,
                truncated,
                erased,
                trail.partial() || trail.broken(),
                unordered,
                mayLackNewer,
                trail.broken() ? Optional.empty() : version.map(this::withEarlierRecords),
                logStartOffset,
                lastStableOffset);
    }
}
