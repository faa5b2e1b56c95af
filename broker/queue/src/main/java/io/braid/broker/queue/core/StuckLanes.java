package io.braid.broker.queue.core;

import io.braid.broker.share.QueueStatus;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Counts the records of stuck keys that are not in their lanes yet, because a queue reads its log only as workers fetch. Immutable. */
public final class StuckLanes {
    private static final int SCAN_ITEMS = 16_384;

    /** Runs a scan, and may block. */
    @FunctionalInterface
    public interface Scanner {
        ScanResult run(Scan scan) throws IOException;
    }

    /** A lane has none of its key's records from {@code fromOffset} on. */
    private record Unread(long headOffset, long fromOffset) {}

    private final Map<Long, Unread> byHash = new HashMap<>();
    private final Scan.Mode mode;

    StuckLanes(List<Lane> lanes, Tenants tenants, long cursor, Scan.Mode mode) {
        this.mode = mode;
        for (Lane lane : lanes) {
            long from = tenants.trailing().stream()
                    .filter(tenant -> tenant.hash == lane.tenant)
                    .mapToLong(tenant -> tenant.from)
                    .reduce(cursor, Math::min);
            byHash.put(lane.hash, new Unread(lane.head.first, from));
        }
    }

    public long fromOffset() {
        return byHash.values().stream().mapToLong(Unread::fromOffset).min().orElseThrow();
    }

    public boolean readsCommitted() {
        return mode.readCommitted();
    }

    /** Adds the unread records to the stuck keys of a status. The counts are lower bounds if {@code mayContinue} ends the scans. */
    public QueueStatus count(QueueStatus status, Scanner scanner, BooleanSupplier mayContinue) throws IOException {
        Map<Long, Long> byHead = new HashMap<>();
        long next = fromOffset();
        ScanResult found;
        do {
            found = scanner.run(new Scan(Scan.Kind.FORWARD, next, Long.MAX_VALUE, SCAN_ITEMS, mode));
            for (int item = 0; item < found.size(); item++) {
                Unread lane = byHash.get(found.lane(item));
                if (lane != null && found.offset(item) >= lane.fromOffset()) {
                    byHead.merge(lane.headOffset(), 1L, Long::sum);
                }
            }
            next = found.endOffset();
        } while (found.hasMore() && mayContinue.getAsBoolean());
        boolean exact = !found.hasMore();
        return status.withStuck(status.stuck().stream()
                .map(key -> key.withWaiting(key.waiting() + byHead.getOrDefault(key.offset(), 0L), exact))
                .toList());
    }
}
