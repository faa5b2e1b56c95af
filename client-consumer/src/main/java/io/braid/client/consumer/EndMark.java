package io.braid.client.consumer;

import io.braid.protocol.scan.ScanApis;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks whether a consumer has read the records that existed at one time; see {@link Consumer#markEnd}. It first waits
 * for the scans to pass the ends of their shards, and then for the rows that remain. Used by one thread at a time.
 */
final class EndMark implements BooleanSupplier {
    private final ConsumerParts parts;
    private final LogOffsets logs;
    private final long serial;
    private final Map<Integer, Long> shardEnds = new HashMap<>();
    private Map<AssignedPartition, Long> rowEnds; // null until the scans have passed

    EndMark(ConsumerParts parts, LogOffsets logs) {
        this.parts = parts;
        this.logs = logs;
        this.serial = parts.shared.get(fetcher -> fetcher.scanFetches.serial());
    }

    @Override
    public boolean getAsBoolean() {
        parts.checkMayWait();
        if (rowEnds == null && parts.shared.get(this::scansHavePassed)) {
            rowEnds = findRowEnds();
        }
        return rowEnds != null && parts.shared.get(fetcher -> rowsHavePassed());
    }

    private boolean scansHavePassed(Fetcher fetcher) {
        boolean passed = true;
        for (ScannedTopic topic : fetcher.scans.topics()) {
            for (Scan scan : topic.scans) {
                passed &= scan.stage != Scan.Stage.NEW;
                for (ScanCursor cursor : scan.cursors.values()) {
                    passed &= scan.stage == Scan.Stage.ABANDONED
                            || cursor.abandoned
                            || cursor.leaderEpoch == ScanApis.UNUSED_SHARD_EPOCH
                            || (cursor.respondedSerial > serial
                                    && cursor.position.offset()
                                            >= shardEnds.merge(cursor.shard, cursor.endOffset, Math::min));
                }
            }
        }
        return passed;
    }

    private Map<AssignedPartition, Long> findRowEnds() {
        Map<AssignedPartition, Long> ends = new LinkedHashMap<>();
        Map<TopicPartition, AssignedPartition> fetched = new HashMap<>();
        parts.shared.change(fetcher -> fetcher.find(fetcher.assignment()).forEach(row -> {
            if (row.attached) {
                ends.put(row, row.fetchOffset);
            } else if (!row.paused) {
                fetched.put(row.name, row);
            }
        }));
        if (!fetched.isEmpty()) {
            logs.ends(fetched.keySet(), OffsetRequests.LATEST).forEach((name, end) -> ends.put(fetched.get(name), end));
        }
        return ends;
    }

    private boolean rowsHavePassed() {
        var left = rowEnds.entrySet().iterator();
        while (left.hasNext()) {
            Map.Entry<AssignedPartition, Long> end = left.next();
            AssignedPartition row = end.getKey();
            if (row.position < end.getValue() && !row.paused && row.equals(row.topic.partitions.get(row.partition))) {
                return false;
            }
            left.remove();
        }
        return true;
    }
}
