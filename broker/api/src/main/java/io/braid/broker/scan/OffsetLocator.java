package io.braid.broker.scan;

import io.braid.broker.access.Caller;
import io.braid.broker.shard.read.CommittedLog;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.RangeSnapshot;
import io.braid.broker.view.SkippedRecords;
import io.braid.image.TopicImage;
import io.braid.log.read.PartitionView;
import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.LocateOffsetsResponse;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.PartitionOffset;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ShardPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;

/** Builds the response to one LocateOffsets request, shard by shard. Used by one thread at a time; blocks. */
final class OffsetLocator {
    /** Scanning up to 1/n of the log needlessly is cheaper than an index lookup for each remaining partition. */
    private static final int NEGLIGIBLE_PART = 100;

    private final Caller caller;
    private final LocateOffsetsRequest request;
    private final Map<Integer, Map<Integer, PartitionOffset>> offsetsByShard = new HashMap<>();
    private final List<ShardPosition> positions = new ArrayList<>();
    private final List<PartitionOffset> ends = new ArrayList<>();
    private final IntStream.Builder invalid = IntStream.builder();

    /** The LSN of the first unread batch that was found in the current shard. */
    private long firstLsn;

    private long startLsn;
    /** A partition whose offset precedes its log start offset, or -1. */
    private int overtaken = -1;

    /** Once {@link #firstLsn} is below this LSN, the position is the start of the log. */
    private long nearStartLsn;

    OffsetLocator(Caller caller, LocateOffsetsRequest request, IntUnaryOperator shardOf) {
        this.caller = caller;
        this.request = request;
        request.shards().forEach(shardId -> offsetsByShard.put(shardId, new HashMap<>()));
        for (PartitionOffset offset : request.offsets()) {
            if (request.partitions().contains(offset.partition())) {
                Map<Integer, PartitionOffset> ofShard = offsetsByShard.get(shardOf.applyAsInt(offset.partition()));
                if (ofShard != null) {
                    ofShard.put(offset.partition(), offset);
                }
            }
        }
    }

    /** Adds the next shard, given snapshots of its log and its partitions from the same moment. */
    void add(TopicImage topic, CommittedLog committed, RangeSnapshot partitions) throws IOException {
        Map<Integer, PartitionOffset> offsets = begin(committed);
        partitions.forEach((partition, snapshot) -> {
            if (!topic.hasMoved(partition)) {
                visit(partition, snapshot, offsets.remove(partition));
            }
        });
        // The remaining partitions have moved, or have never had data.
        offsets.forEach((partition, offset) -> {
            if (offset.offset() != 0 && !topic.hasMoved(partition)) {
                invalid.add(partition);
            }
        });
        end(committed);
    }

    /** Adds the next shard of a request with a list, given later snapshots of its partitions, or empty for those that scans omit. */
    void add(CommittedLog committed, Map<Integer, Optional<PartitionSnapshot>> listed) throws IOException {
        Map<Integer, PartitionOffset> offsets = begin(committed);
        for (Map.Entry<Integer, Optional<PartitionSnapshot>> one : listed.entrySet()) {
            if (one.getValue().isPresent()) {
                visit(one.getKey(), one.getValue().get(), offsets.get(one.getKey()));
            } else {
                invalid.add(one.getKey());
            }
        }
        end(committed);
    }

    private Map<Integer, PartitionOffset> begin(CommittedLog committed) {
        firstLsn = committed.log().offsets().lsn(committed.endOffset());
        startLsn = Math.min(firstLsn, committed.log().entries().firstLsn());
        nearStartLsn = startLsn + (firstLsn - startLsn) / NEGLIGIBLE_PART;
        return offsetsByShard.remove(committed.log().shardId());
    }

    private void end(CommittedLog committed) {
        positions.add(committed.positionAt(
                committed.log().offsets().of(firstLsn < nearStartLsn ? Math.min(firstLsn, startLsn) : firstLsn)));
        committed
                .log()
                .marks()
                .trails()
                .onLookup(
                        SkippedRecords.newReader(caller),
                        positions.get(positions.size() - 1).offset());
    }

    /** @param given null if the request has no offset for the partition */
    private void visit(int partition, PartitionSnapshot snapshot, PartitionOffset given) throws IOException {
        long from = snapshot.logStartOffset();
        if (given != null) {
            // Retention can overtake every partition of a stopped group, and they must not all leave the scan.
            overtaken = given.offset() < from ? partition : overtaken;
            from = Math.max(from, given.offset());
            if (snapshot.check(from) != Errors.NONE || isTruncated(snapshot, given)) {
                invalid.add(partition);
                return;
            }
        } else if (request.othersAtEnd()) {
            from = snapshot.endOffset(request.readCommitted());
            if (from > 0 || !request.listed().isEmpty()) {
                ends.add(new PartitionOffset(partition, from, -1));
            }
        }
        if (from < snapshot.highWatermark() && firstLsn >= nearStartLsn) {
            PartitionView records = (PartitionView) snapshot.view().orElseThrow();
            firstLsn = Math.min(firstLsn, records.lsnOf(from).orElse(firstLsn));
        }
    }

    private static boolean isTruncated(PartitionSnapshot snapshot, PartitionOffset given) throws IOException {
        return given.leaderEpoch() >= 0
                && snapshot.endOfEpoch(given.leaderEpoch())
                        .filter(end -> given.offset() > end.endOffset())
                        .isPresent();
    }

    /** Returns the response, and reports a partition that continues after deleted records. */
    LocateOffsetsResponse finish(ScanService service) {
        if (overtaken >= 0) {
            NamedPartition listed =
                    request.listed().isEmpty() ? null : request.listed().get(overtaken);
            service.metadata()
                    .image()
                    .topic(listed == null ? request.topicId() : listed.topicId())
                    .ifPresent(topic -> service.skipped()
                            .report(
                                    SkippedRecords.Cause.RETENTION,
                                    "topic=" + topic.name() + " partition="
                                            + (listed == null ? overtaken : listed.partition())));
        }
        return new LocateOffsetsResponse(Errors.NONE, positions, ends, RangeSet.of(invalid.build()))
                .withOvertaken(overtaken >= 0);
    }
}
