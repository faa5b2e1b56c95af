package io.braid.broker.archive.point;

import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A listing of the restore points, the unfinished attempts, and their holds and markers. Immutable. */
public final class PointIndex {
    public static final PointIndex EMPTY = new PointIndex();

    private final NavigableSet<String> keys = new TreeSet<>();
    private final Set<PointId> ids =
            new TreeSet<>(Comparator.comparing(PointId::name).thenComparing(PointId::clusterId));
    private final List<Hold> holds = new ArrayList<>();

    private PointIndex() {}

    /** Lists the index of a cluster, or the entire store for "". Blocks. */
    public static PointIndex list(ObjectStore store, String clusterId) throws StoreException {
        PointIndex index = new PointIndex();
        store.list(clusterId.isEmpty() ? "" : PointId.indexPrefix(clusterId), object -> index.add(object.key()));
        index.holds.forEach(hold -> index.keepIfLost(hold.point()));
        index.holds.removeIf(hold -> !index.has(hold.point().pointKey()));
        index.holds.sort(Comparator.comparing(Hold::key));
        return index;
    }

    /** Treats a held point whose {@link PointId#pointKey} has disappeared as damaged, not as a failed attempt. */
    private void keepIfLost(PointId id) {
        if (!has(id.pointKey()) && has(id.startedKey()) && !has(id.expiringKey())) {
            keys.addAll(List.of(id.pointKey(), id.damagedKey()));
        }
    }

    private void add(String key) {
        PointId.ofIndexKey(key).ifPresent(id -> {
            keys.add(key);
            ids.add(id);
            Hold.parse(id, key.substring(id.indexKey("").length())).ifPresent(holds::add);
        });
    }

    /** Returns a copy with another marker. */
    public PointIndex with(String marker) {
        PointIndex copy = new PointIndex();
        copy.keys.addAll(keys);
        copy.ids.addAll(ids);
        copy.holds.addAll(holds);
        copy.add(marker);
        return copy;
    }

    /** Stores an empty object. Blocks. */
    public static void mark(ObjectStore store, String key) throws StoreException {
        store.put(key, ObjectStore.Content.of(new byte[0]));
    }

    public boolean has(String key) {
        return keys.contains(key);
    }

    /** Returns the points and the attempts, oldest first. */
    public List<PointId> all() {
        return List.copyOf(ids);
    }

    /** Returns the complete points, oldest first. */
    public List<PointId> points() {
        return ids.stream().filter(id -> has(id.pointKey())).toList();
    }

    /** Returns the complete points in which no check has found damage, oldest first. */
    public List<PointId> intact() {
        return points().stream().filter(id -> !has(id.damagedKey())).toList();
    }

    /** Returns the newest point and, if that is damaged, the newest intact one. */
    public List<PointId> newest() {
        return Stream.of(points(), intact())
                .filter(some -> !some.isEmpty())
                .map(some -> some.get(some.size() - 1))
                .distinct()
                .toList();
    }

    /** Returns the holds, from the oldest point to the newest. The next expiry removes those that have ended. */
    public List<Hold> holds() {
        return List.copyOf(holds);
    }

    public List<Hold> holdsOf(PointId id) {
        return holds.stream().filter(hold -> hold.point().equals(id)).toList();
    }

    List<Hold> holdsNamed(String name) {
        return holds.stream().filter(hold -> hold.name().equals(name)).toList();
    }

    public List<String> keysOf(PointId id) {
        return List.copyOf(keys.subSet(id.indexKey(""), id.indexKey("~")));
    }
}
