package io.braid.log;

import io.braid.log.retention.PartitionRetention;
import io.braid.log.retention.RetentionChecks;
import io.braid.log.retention.RetentionProgress;
import io.braid.log.retention.RetentionScan;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import org.apache.kafka.common.Uuid;

/** Starts the retention scans of an open log, and keeps their progress. Owned by the shard thread. */
final class LogRetention implements RetentionChecks {
    private final LogState log;
    private RetentionProgress progress = new RetentionProgress();

    LogRetention(LogState log) {
        this.log = log;
    }

    @Override
    public RetentionScan scan(int leaderEpoch) {
        return scan(progress, leaderEpoch);
    }

    RetentionScan scan(RetentionProgress since, int leaderEpoch) {
        ActiveSegmentManager tail = log.tail();
        int active = log.active().map(Segment::ordinal).orElse(-1);
        return new PartitionRetention(view(), since, leaderEpoch, shortestMs -> tail.capRoll(active, shortestMs));
    }

    PartitionRetention.View view() {
        return new PartitionRetention.View(
                log.snapshot(),
                log.index(),
                log.segments().list(),
                log.tail().firstUnsealed(),
                log.views().partitions(),
                log.views().entries().offsets());
    }

    @Override
    public void revisit(Uuid topicId, int partition) {
        progress.revisit(PartitionKey.of(topicId, partition));
    }

    /** Forgets all progress, because a truncation may replace the batches that were checked. */
    void reset() {
        progress = new RetentionProgress();
    }
}
