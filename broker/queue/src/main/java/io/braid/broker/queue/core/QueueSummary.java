package io.braid.broker.queue.core;

import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The part of a queue's status that is known without reading the log. Immutable.
 *
 * @param status omits the records from the cursor on, the oldest timestamp, and the text of the stuck keys
 * @param oldestOffset the lowest offset that may be unfinished and not delayed
 * @param loaded whether the partition has a queue in memory, which reports its own losses
 */
public record QueueSummary(
        QueueStatus status, long cursor, long oldestOffset, boolean loaded, Optional<StuckLanes> stuckLanes) {
    private static final int MAX_STUCK_KEYS = 10;

    static QueueSummary of(QueueId id, long cursor, Scan.Mode mode, Unfinished unfinished, String problem) {
        long live = 0;
        long dead = 0;
        long retrying = 0;
        long delayed =
                unfinished.spans.all().stream().mapToLong(span -> span.records).sum();
        long oldest = unfinished.tenants.trailing().stream()
                .mapToLong(tenant -> tenant.from)
                .reduce(cursor, Math::min);
        for (RecordRange range : unfinished.ranges.all()) {
            if (range.isDead()) {
                dead += range.count();
            } else if (range.state == RecordRange.State.WAITING && range.deliveries == 0) {
                delayed += range.count();
            } else {
                live += range.count();
                retrying += range.deliveries > 0 && range.state != RecordRange.State.ACQUIRED ? range.count() : 0;
                oldest = Math.min(oldest, range.first);
            }
        }
        long backlog = live
                + delayed
                + unfinished.trails().mapToLong(trail -> trail.records).sum()
                + unfinished.history.records(true);
        List<Lane> stuck = unfinished.lanes.all().stream()
                .filter(lane -> lane.head != null && lane.head.deliveries > 0)
                .toList();
        List<Lane> longest = stuck.stream()
                .sorted(Comparator.<Lane>comparingLong(lane -> -lane.records)
                        .thenComparingLong(lane -> lane.head.first))
                .limit(MAX_STUCK_KEYS)
                .toList();
        List<QueueStatus.StuckKey> worst = longest.stream()
                .map(lane -> new QueueStatus.StuckKey(
                        "",
                        "",
                        lane.head.first,
                        lane.head.deliveries,
                        lane.records,
                        lane.head.state == RecordRange.State.WAITING ? lane.head.dueMs : 0,
                        false))
                .toList();
        return new QueueSummary(
                new QueueStatus(
                        id,
                        unfinished.firstOffsets().reduce(cursor, Math::min),
                        backlog,
                        unfinished.locks.records(),
                        retrying,
                        delayed,
                        -1,
                        stuck.size(),
                        dead,
                        unfinished.history.records(false),
                        worst,
                        problem),
                cursor,
                oldest,
                true,
                longest.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new StuckLanes(longest, unfinished.tenants, cursor, mode)));
    }
}
