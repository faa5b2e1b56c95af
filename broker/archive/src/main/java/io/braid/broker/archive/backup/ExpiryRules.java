package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.Hold;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.config.PointRetention;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which restore points and attempts have expired. Pure.
 *
 * <p>The retention also applies to manual points. The newest points stay if periodic points are enabled and the
 * interval does not exceed the retention, and while a shard is offline. If the first point of a day or week is damaged,
 * its first intact one stays too.
 *
 * @param keepsNewest whether the newest point and the newest intact one stay until others replace them
 */
record ExpiryRules(PointRetention retention, boolean keepsNewest) {
    private static final long DAY_MS = 86_400_000;

    /** The time from the last Monday of 1969 to the epoch. */
    private static final long SINCE_MONDAY_MS = 3 * DAY_MS;

    Set<PointId> expired(PointIndex index, long nowMs) {
        Set<PointId> expired = new HashSet<>();
        for (PointId id : index.all()) {
            boolean running = index.has(id.startedKey()) && !index.has(id.expiringKey());
            long keptMs = index.has(id.pointKey()) ? retention.allMs() : running ? BackupExpiry.FAILED_AFTER_MS : 0;
            if (nowMs - id.timeMs() > keptMs) {
                expired.add(id);
            }
        }
        // A damaged point stays too, because the store may be repaired and most of the point is usable.
        for (List<PointId> points : List.of(index.points(), index.intact())) {
            firstOfEach(DAY_MS, points, nowMs - retention.dailyMs()).forEach(expired::remove);
            firstOfEach(7 * DAY_MS, points, nowMs - retention.weeklyMs()).forEach(expired::remove);
        }
        index.holds().stream()
                .filter(hold -> hold.untilMs() > nowMs)
                .map(Hold::point)
                .forEach(expired::remove);
        if (keepsNewest) {
            index.newest().forEach(expired::remove);
        }
        return expired;
    }

    private static Stream<PointId> firstOfEach(long periodMs, List<PointId> points, long notBeforeMs) {
        Map<Long, PointId> first = new HashMap<>();
        points.forEach(id -> first.putIfAbsent((id.timeMs() + SINCE_MONDAY_MS) / periodMs, id));
        return first.values().stream().filter(id -> id.timeMs() >= notBeforeMs);
    }
}
