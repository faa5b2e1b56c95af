package io.braid.simulation;

import io.braid.log.remote.ObjectName;
import io.braid.log.store.MemoryStore;
import io.braid.log.store.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Models a shard's part in a restore point: the leader notes its catalog, confirms its leadership and writes a pin in time. */
final class SimRestorePoints {
    /** A completed restore point of one shard. */
    record Point(int shardId, ObjectName catalog, String pin) {}

    private final SimCluster cluster;
    private final ArchiveWorkload workload;
    private final List<Point> completed = new ArrayList<>();
    /** The pins of failed and expired restore points. A late request may still create one. */
    private final Set<String> obsoletePins = new HashSet<>();

    private int started;

    SimRestorePoints(SimCluster cluster, ArchiveWorkload workload) {
        this.cluster = cluster;
        this.workload = workload;
    }

    List<Point> completed() {
        return completed;
    }

    void take(SimBroker broker, SimShard shard) {
        if (!workload.isLeaderEpoch(shard.shardId(), shard.leaderEpoch())) {
            return;
        }
        ObjectName catalog = shard.archive().catalog().name();
        Point point = new Point(
                shard.shardId(), catalog, SimObjectStore.keys(shard.shardId()).pin("point-" + started++, catalog));
        long graceMs = workload.settings.deleteGraceMs();
        long deadlineMs = broker.clock.nowMs() + graceMs / 2;
        broker.after(cluster.chance.between(1, cluster.chance.oneIn(4) ? 5 * graceMs : graceMs / 2), () -> {
            boolean inTime = broker.clock.nowMs() + workload.skippedMs() <= deadlineMs;
            if (pin(point) && (inTime || cluster.bugs.is(Bug.LATE_PIN_ACCEPTED))) {
                cluster.tally.count("restore points");
                completed.add(point);
            } else if (!cluster.bugs.is(Bug.FAILED_PIN_KEPT)) {
                obsoletePins.add(point.pin());
            }
        });
    }

    private boolean pin(Point point) {
        try {
            workload.store.putEmpty(point.pin());
            return true;
        } catch (StoreException e) {
            return false;
        }
    }

    /** Sometimes expires the oldest restore point, and deletes the obsolete pins. */
    void expire() {
        if (!completed.isEmpty() && !cluster.healed() && cluster.chance.oneIn(10)) {
            obsoletePins.add(completed.remove(0).pin());
        }
        MemoryStore objects = workload.store.objects;
        try {
            objects.delete(
                    objects.keys().stream().filter(obsoletePins::contains).toList());
        } catch (StoreException e) {
            // The next round tries again.
        }
    }
}
