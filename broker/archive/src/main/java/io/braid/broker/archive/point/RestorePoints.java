package io.braid.broker.archive.point;

import io.braid.broker.operator.BackupResponse;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Finds the complete restore points in a store. Methods block. A store that fails never looks empty.
 *
 * @param clusterId the cluster whose points count, or "" for all, which requires a listing of the entire store
 */
public record RestorePoints(ObjectStore store, String clusterId) {
    private static final int THREADS = 8;

    /** Returns the ids, oldest first, without reading any object. */
    public List<PointId> ids() throws StoreException {
        List<PointId> ids = new ArrayList<>();
        store.list(clusterId.isEmpty() ? "" : PointId.indexPrefix(clusterId), object -> PointId.ofIndexKey(object.key())
                .filter(id -> id.pointKey().equals(object.key()))
                .ifPresent(ids::add));
        ids.sort(Comparator.comparing(PointId::name));
        return ids;
    }

    /** Describes the points, oldest first. A corrupt point does not hide the others. */
    public List<BackupResponse.Point> list() throws IOException {
        Map<String, BackupResponse.Point> points = new ConcurrentSkipListMap<>();
        Parallel.forEach(THREADS, ids(), id -> {
            try {
                points.put(id.name(), RestorePoint.load(store, id).summary());
            } catch (StoreException e) {
                if (e.kind() == StoreException.Kind.DAMAGED) {
                    points.put(id.name(), new BackupResponse.Point(id.name(), id.clusterId(), id.timeMs(), -1, -1));
                } else if (e.kind() != StoreException.Kind.MISSING) { // A missing point has just expired.
                    throw e;
                }
            }
        });
        return List.copyOf(points.values());
    }

    /** Loads the point with a name, or the newest for "". */
    public RestorePoint find(String name) throws IOException {
        List<PointId> ids = ids().stream()
                .filter(id -> name.isEmpty() || id.name().equals(name))
                .toList();
        if (ids.isEmpty()) {
            throw new IOException(store + " has no restore point" + (name.isEmpty() ? "" : " " + name)
                    + (clusterId.isEmpty() ? "" : " of cluster " + clusterId)
                    + "; braid backup list shows the points under a cluster's remote.storage.url");
        }
        List<String> clusters = ids.stream().map(PointId::clusterId).distinct().toList();
        if (clusters.size() > 1) {
            throw new IOException(store + " has restore points of the clusters " + String.join(", ", clusters)
                    + "; specify a point or --source-cluster");
        }
        return RestorePoint.load(store, ids.get(ids.size() - 1));
    }
}
