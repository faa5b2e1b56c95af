package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.PointId;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Deletes expired restore points and the leftovers of failed attempts, without reading any object. The archive's
 * sweeper then deletes the objects that are no longer pinned. A run can be interrupted, repeated, or overlap with
 * another run or with a backup.
 *
 * @param keepsNewest whether the newest complete point stays until another replaces it
 */
record BackupExpiry(ObjectStore store, String clusterId, long retentionMs, boolean keepsNewest) {
    /** The age at which an attempt can no longer complete. */
    static final long FAILED_AFTER_MS = 2 * BackupAttempt.UPLOAD_TIMEOUT.toMillis();

    /** Returns the remaining complete points. */
    List<PointId> run(List<Integer> shardIds, long nowMs) throws StoreException {
        Map<PointId, Boolean> index = index();
        Set<PointId> expired = new HashSet<>();
        index.forEach((id, complete) -> {
            if (nowMs - id.timeMs() > (complete ? retentionMs : FAILED_AFTER_MS)) {
                expired.add(id);
            }
        });
        if (keepsNewest) {
            index.keySet().stream()
                    .filter(index::get)
                    .max(Comparator.comparing(PointId::name))
                    .ifPresent(expired::remove);
        }
        if (!expired.isEmpty()) {
            store.delete(expired.stream().map(PointId::pointKey).toList());
            deleteUnowned(shardIds, expired);
            store.delete(expired.stream().map(PointId::startedKey).toList());
        }
        return index.keySet().stream()
                .filter(id -> index.get(id) && !expired.contains(id))
                .toList();
    }

    /** Returns every attempt, and whether it is complete. */
    private Map<PointId, Boolean> index() throws StoreException {
        Map<PointId, Boolean> index = new HashMap<>();
        store.list(PointId.indexPrefix(clusterId), object -> PointId.ofIndexKey(object.key())
                .ifPresent(id -> index.merge(id, id.pointKey().equals(object.key()), Boolean::logicalOr)));
        return index;
    }

    /** Also deletes objects whose delayed upload arrived after their attempt had expired. */
    private void deleteUnowned(List<Integer> shardIds, Set<PointId> expired) throws StoreException {
        Map<String, PointId> owners = new HashMap<>();
        addOwners(PointId.dataPrefix(clusterId), owners);
        for (int shardId : shardIds) {
            addOwners(new ShardKeys(clusterId, shardId).pins(), owners);
        }
        // An attempt enters the index before it writes anything else, so the index must be listed last.
        Set<PointId> known = index().keySet();
        owners.values().removeIf(owner -> known.contains(owner) && !expired.contains(owner));
        store.delete(owners.keySet());
    }

    private void addOwners(String prefix, Map<String, PointId> owners) throws StoreException {
        store.list(prefix, object -> PointId.parse(
                        clusterId, object.key().substring(prefix.length()).split("/", 2)[0])
                .ifPresent(owner -> owners.put(object.key(), owner)));
    }
}
