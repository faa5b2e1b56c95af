package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.Damage;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.image.ClusterImage;
import io.braid.log.store.ObjectStore;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the restore points in turn, from the newest to the oldest, and updates their marks. Owned by one thread; blocks.
 *
 * <p>In each {@code remote.storage.check.interval.ms}, one broker checks the catalogs and the sizes of the objects and
 * snapshots of four points, and downloads the objects that are known to be corrupt. A successful check, or a
 * verification through a broker, removes the mark.
 */
final class PointChecks {
    static final int POINTS_PER_ROUND = 4;
    private static final Logger LOG = LoggerFactory.getLogger(PointChecks.class);

    private final Deque<PointId> queue = new ArrayDeque<>();

    /** Checks the next few points, and returns whether a mark has changed. */
    boolean run(NodeRuntime runtime, ObjectStore store, ClusterImage image) throws IOException {
        PointIndex index = PointIndex.list(store, image.clusterId());
        queue.removeIf(id -> !index.has(id.pointKey()));
        if (queue.isEmpty()) {
            index.points().forEach(queue::addFirst);
        }
        Set<String> suspects = Damage.suspects(store, index);
        boolean changed = false;
        for (int i = 0; i < POINTS_PER_ROUND && !queue.isEmpty(); i++) {
            PointId id = queue.remove();
            Damage damage = new Damage(runtime, store, id);
            damage.check(id.pointKey(), () -> RestorePoint.load(store, id).check(store, image, suspects, damage));
            // An existing mark is not replaced, because it may name corrupt objects that this check could not reach.
            boolean outdated = damage.isEmpty() == index.has(id.damagedKey());
            if (outdated && PointIndex.list(store, id.clusterId()).has(id.pointKey())) {
                if (!damage.isEmpty()) {
                    LOG.warn("event=backup_damaged reason=\"{}\"", damage.describe());
                }
                damage.save();
                changed = true;
            }
        }
        return changed;
    }
}
