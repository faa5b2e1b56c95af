package io.braid.broker.http.record.scan;

import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.format.StoredRecord;
import io.braid.broker.http.record.read.CursorText;
import io.braid.broker.http.record.read.RecordQuery;
import io.braid.broker.http.record.read.ScanWarning;
import io.braid.broker.reader.FetchedRecordScan;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.cursor.ShardProgress;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Merges the lanes of a scan by the timestamps of their batches, and tracks its cursor. Used by one thread at a time. */
final class ScanProgress {
    /** The number of partitions whose offsets are remembered, in case they move. */
    private static final int RECENT_PARTITIONS = 2048;

    private final TopicImage topic;
    private final RecordQuery query;
    private final RecordDecoder decoder;
    private final long fromMs;
    private final Map<Integer, ShardLane> shards = new TreeMap<>();
    private final Map<Integer, PartitionLane> moved = new TreeMap<>();
    private final List<ScanLane> lanes = new ArrayList<>();
    private final Set<ScanWarning> warnings = EnumSet.noneOf(ScanWarning.class);
    private final int[] recentPartitions = new int[RECENT_PARTITIONS];
    private final long[] recentOffsets = new long[RECENT_PARTITIONS];
    private long scannedRecords;

    ScanProgress(ScanSource source, RecordQuery query, RecordDecoder decoder, Cursor cursor) {
        this.topic = source.topic();
        this.query = query;
        this.decoder = decoder;
        this.fromMs = cursor.fromMs();
        for (int shard : source.shards()) {
            shards.put(shard, new ShardLane(ShardProgress.at(ShardPosition.start(shard))));
        }
        cursor.shards().forEach(shard -> shards.replace(shard.position().shard(), new ShardLane(shard)));
        RangeSet selection = source.selected();
        cursor.offsets().forEach((partition, offset) -> {
            if (selection.contains(partition)) {
                moved.put(partition, new PartitionLane(offset));
            }
        });
        lanes.addAll(shards.values());
        lanes.addAll(moved.values());
        if (query.start().repeatsInScan()) {
            warn(ScanWarning.RECORDS_REPEATED);
        }
    }

    /** Returns the log-wide end of each shard that has responded. */
    Map<Integer, Long> ends() {
        Map<Integer, Long> ends = new TreeMap<>();
        shards.forEach((shard, lane) -> lane.endOffset().ifPresent(end -> ends.put(shard, end)));
        return ends;
    }

    Collection<ShardLane> shards() {
        return shards.values();
    }

    Map<Integer, PartitionLane> moved() {
        return moved;
    }

    Stream<ScanLane> lanes() {
        return lanes.stream();
    }

    /**
     * Gives a moved partition its own lane. A shard position cannot be translated into an offset after the move, so the
     * lane starts at the beginning unless this scan has read the partition recently.
     */
    void onMoved(int partition) {
        if (moved.containsKey(partition)) {
            return;
        }
        if (moved.size() >= RecordQuery.MAX_PARTITIONS) {
            warn(ScanWarning.PARTITIONS_OMITTED);
            return;
        }
        int slot = partition % RECENT_PARTITIONS;
        PartitionLane lane = new PartitionLane(recentPartitions[slot] == partition ? recentOffsets[slot] : 0);
        ShardLane origin = shards.get(topic.placements().shardOf(partition));
        if (lane.offset() == 0 && (origin == null || !origin.cursor().isStart())) {
            warn(ScanWarning.RECORDS_REPEATED);
        }
        moved.put(partition, lane);
        lanes.add(lane);
    }

    /** Returns the lane whose first batch is the oldest, or empty if no batch is buffered. */
    Optional<ScanLane> oldest() {
        return lanes().filter(lane -> !lane.isEmpty())
                .min(Comparator.comparingLong(lane -> lane.first().timestampMs()));
    }

    /**
     * Reads a lane's first batch, or a part of it.
     *
     * @param sink receives each match when the cursor has just passed it, and returns whether it accepts more
     */
    void read(ScanLane lane, Predicate<StoredRecord> sink) {
        ScanLane.Batch batch = lane.first();
        int partition = batch.partition();
        if (batch.data()
                .lossIn(batch.from(), batch.end())
                .isPresent()) { // a filler, such as that of a link or a restore
            warn(ScanWarning.RECORDS_LOST);
        }
        if (isTooOld(batch.timestampMs()) || (lane instanceof ShardLane && moved.containsKey(partition))) {
            lane.advance(batch.end());
            return;
        }
        boolean[] skipRest = {true};
        FetchedRecordScan.forEach(
                batch.data(),
                batch.from(),
                record -> {
                    scannedRecords++;
                    advance(lane, record.offset() + 1);
                    boolean more = isTooOld(record.timestamp())
                            || !query.filter().matches(partition, record, decoder)
                            || sink.test(StoredRecord.of(partition, record, query.maxValue(), decoder)
                                    .orPlaceholder());
                    skipRest[0] = more && decoder.hasTime() && record.offset() + 1 < batch.end();
                    return skipRest[0];
                },
                (offset, timestampMs, size) -> {
                    advance(lane, batch.end());
                    skipRest[0] = false;
                    boolean unused = sink.test(StoredRecord.large(partition, offset, timestampMs, size));
                });
        if (skipRest[0]) { // the remaining offsets are markers, aborted or compacted
            advance(lane, batch.end());
        }
    }

    private boolean isTooOld(long timestampMs) {
        return fromMs != Cursor.ANY_TIME && timestampMs < fromMs;
    }

    private void advance(ScanLane lane, long next) {
        int partition = lane.first().partition();
        recentPartitions[partition % RECENT_PARTITIONS] = partition;
        recentOffsets[partition % RECENT_PARTITIONS] = next;
        lane.advance(next);
    }

    Cursor cursor() {
        Map<Integer, Long> offsets = new TreeMap<>();
        moved.forEach((partition, lane) -> offsets.put(partition, lane.offset()));
        return Cursor.ofScan(shards().stream().map(ShardLane::cursor).toList(), offsets, fromMs);
    }

    String cursorText() {
        Cursor cursor = cursor();
        return CursorText.ofScan(cursor) + query.epochs().suffix(cursor.offsets());
    }

    void warn(ScanWarning warning) {
        warnings.add(warning);
    }

    /** Returns the warnings since the start of this scan, and the obstacles that it currently waits for. */
    Set<ScanWarning> warnings() {
        Set<ScanWarning> all = EnumSet.copyOf(warnings);
        lanes().filter(ScanLane::isEmpty).forEach(lane -> lane.obstacle().ifPresent(all::add));
        return all;
    }

    boolean hasLoss() {
        return warnings.contains(ScanWarning.RECORDS_LOST);
    }

    long scannedRecords() {
        return scannedRecords;
    }

    long heldBytes() {
        return lanes().mapToLong(ScanLane::heldBytes).sum();
    }
}
