package io.braid.broker.archive.point;

import io.braid.image.Restore;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Adds and releases the holds of a cluster's restore points. Blocks. */
public record Holds(ObjectStore store, String clusterId) {
    static final int MAX_HOLDS = 1000;

    /**
     * Adds a hold, or changes its end. This method writes the hold and then looks for the expiry's marker, while the expiry
     * writes its marker and then looks for holds, so at least one of them yields.
     */
    public void hold(PointId point, String name, long untilMs) throws IOException {
        Optional<String> invalid = Hold.checkName(name);
        if (invalid.isPresent()) {
            throw new IOException(invalid.get());
        }
        PointIndex before = PointIndex.list(store, clusterId);
        List<Hold> replaced = before.holdsNamed(name);
        for (Hold other : replaced) {
            if (!other.point().equals(point)) {
                throw new IOException(name + " already holds restore point "
                        + other.point().name() + "; release it, or choose another name");
            }
        }
        if (replaced.isEmpty() && before.holds().size() >= MAX_HOLDS) {
            throw new IOException(
                    "the cluster has reached its limit of " + MAX_HOLDS + " holds; run braid backup release");
        }
        String key = new Hold(point, name, untilMs).key();
        PointIndex.mark(store, key);
        PointIndex after = PointIndex.list(store, clusterId);
        if (!after.has(point.pointKey()) || after.has(point.expiringKey())) {
            store.delete(List.of(key));
            throw new IOException("restore point " + point.name() + " has expired; choose one from braid backup list");
        }
        store.delete(
                replaced.stream().map(Hold::key).filter(old -> !old.equals(key)).toList());
    }

    /** Removes the holds of ended restores. One remains if the store was unavailable, or if a former driver renewed it late. */
    public void releaseEnded(List<Restore> restores) throws StoreException {
        List<String> names = restores.stream()
                .filter(restore -> !restore.isRunning())
                .map(Hold::nameOf)
                .toList();
        if (!names.isEmpty()) {
            store.delete(PointIndex.list(store, clusterId).holds().stream()
                    .filter(hold -> names.contains(hold.name()))
                    .map(Hold::key)
                    .toList());
        }
    }

    /** Removes a hold, and returns its point if the hold existed. */
    public Optional<PointId> release(String name) throws StoreException {
        List<Hold> holds = PointIndex.list(store, clusterId).holdsNamed(name);
        store.delete(holds.stream().map(Hold::key).toList());
        return holds.stream().map(Hold::point).findFirst();
    }
}
