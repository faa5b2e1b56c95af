package io.braid.simulation.archive;

import io.braid.broker.archive.point.Damage;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.archive.point.ShardBackup;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.StoreException;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.Write;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Tracks the restore points, and checks that each keeps its objects until it expires. */
final class PointOracle extends Actor implements FaultyStore.Observer {
    static final String BACKUP = "broker.archive.backup.";
    private static final String EXIST = "the objects of every restore point exist";
    private static final long DAY_MS = 86_400_000;

    /** The points that the operator holds, once per hold. */
    final List<String> held = new ArrayList<>();

    private final Bucket bucket;
    private final ArchiveOracle archives;
    private final Map<String, Point> points = new TreeMap<>();

    /** The attempts that had started when a broker first found each removed shard. */
    private final Map<Integer, List<Point>> beforeRemoval = new TreeMap<>();

    /** A restore point, or an attempt to create one. */
    static final class Point {
        final PointId id;
        /** The records that a restore must contain. */
        final List<Write> owed = new ArrayList<>();
        /** The keys of its objects; empty unless it was completed. */
        final Set<String> keys = new TreeSet<>();

        private long endedMs = Long.MAX_VALUE;

        private Point(PointId id) {
            this.id = id;
        }
    }

    PointOracle(Cluster cluster, Bucket bucket, ArchiveOracle archives, long graceMs) {
        super(cluster);
        this.bucket = bucket;
        this.archives = archives;
        cluster.probes.around(BACKUP + "BackupAttempt.run", this::attempt);
        cluster.probes.around(BACKUP + "ExpiryRules.expired", this::hastenExpiry);
        cluster.probes.around(BACKUP + "RemovedArchives.delete", this::hastenRemoval);
        cluster.probes.around(BACKUP + "BackupExpiry.deleteRemains", this::deleteRemains);
        cluster.probes.around(BACKUP + "BackupParticipant.pin", call -> {
            long startMs = world.nowMs();
            call.proceed();
            long tookMs = world.nowMs() - startMs;
            world.check(
                    tookMs < 0.55 * graceMs,
                    "a pin is stored within half of the grace period",
                    () -> call.argument(PointId.class) + " accepted a pin after " + tookMs + " ms");
            return null;
        });
    }

    Point named(String name) {
        return points.get(name);
    }

    /** Returns the points in the store, oldest first. */
    List<Point> complete() {
        return points.values().stream()
                .filter(point -> bucket.has(point.id.pointKey()))
                .toList();
    }

    private Object attempt(Probes.Call call) throws Throwable {
        Point point = new Point(call.field("id", PointId.class));
        points.put(point.id.name(), point);
        cluster.ledger.writes().stream().filter(Write::isOwed).forEach(point.owed::add);
        Map<String, byte[]> damaged = Map.copyOf(bucket.damaged);
        try {
            Object created = call.proceed();
            if (Probes.read(created, "damage", Damage.class).isEmpty()) {
                onReportedIntact(point, damaged);
            }
            return created;
        } finally {
            point.endedMs = world.nowMs();
        }
    }

    /** Checks a successful creation or verification, given the damage from before its start. */
    void onReportedIntact(Point point, Map<String, byte[]> damaged) {
        for (String key : point.keys) {
            world.check(
                    !damaged.containsKey(key) || !bucket.hasLost(key),
                    "a damaged restore point is reported",
                    () -> point.id + " lacks " + key);
        }
    }

    /** Skips the hour after which a broker treats an attempt as failed, once that attempt can no longer complete. */
    private Object hastenExpiry(Probes.Call call) throws Throwable {
        Set<Object> expired = new HashSet<>((Set<?>) call.proceed());
        call.arguments()[1] = call.argument(Long.class) + DAY_MS;
        for (Object id : (Set<?>) call.proceed()) {
            Point point = points.get(((PointId) id).name());
            if (point.keys.isEmpty() && world.nowMs() - FaultyStore.MAX_LATE_MS > point.endedMs) {
                expired.add(id);
            }
        }
        return expired;
    }

    /** Skips the hour for which a removed shard's objects wait for pins, once no earlier attempt can add one. */
    @SuppressWarnings("unchecked") // The field is read by reflection.
    private Object hastenRemoval(Probes.Call call) throws Throwable {
        int shard = call.argument(ShardKeys.class).shard();
        if (beforeRemoval.computeIfAbsent(shard, id -> List.copyOf(points.values())).stream()
                .allMatch(point -> world.nowMs() - FaultyStore.MAX_LATE_MS > point.endedMs)) {
            call.field("foundMs", Map.class).put(shard, call.argument(Long.class) - DAY_MS);
        }
        return call.proceed();
    }

    private Object deleteRemains(Probes.Call call) throws Throwable {
        List<String> remains = new ArrayList<>();
        for (Object id : (Set<?>) call.arguments()[1]) {
            remains.addAll(bucket.keysWith("/" + ((PointId) id).name() + "/"));
        }
        // A sweeper may store a pin again meanwhile, and then deletes it itself.
        List<byte[]> versions = remains.stream().map(bucket.objects::get).toList();
        call.proceed();
        for (String key : remains) {
            world.check(
                    !bucket.has(key) || !versions.contains(bucket.objects.get(key)),
                    "an expired restore point leaves nothing behind",
                    () -> key + " remains");
        }
        return null;
    }

    @Override
    public void onPut(String key, byte[] bytes) throws StoreException {
        world.check(!key.contains(".hold.lost-after-"), "backups report only real losses", () -> key + " was stored");
        if (!key.endsWith(".point")) {
            return;
        }
        world.tally.count("restore points");
        Point point = points.get(PointId.ofIndexKey(key).orElseThrow().name());
        point.owed.removeIf(write -> !write.isOwed());
        point.keys.addAll(bucket.keysWith(PointId.dataPrefix(point.id.clusterId()) + point.id.name()));
        for (ShardBackup shard : RestorePoint.load(bucket.store, point.id).shards()) {
            shard.catalog()
                    .ifPresent(catalog -> point.keys.addAll(
                            archives.keysOf(new ShardKeys(point.id.clusterId(), shard.shardId()), catalog)));
        }
        point.keys.forEach(needed ->
                world.check(bucket.has(needed) || bucket.hasLost(needed), EXIST, () -> key + " lacks " + needed));
    }

    @Override
    public void onDeleted(String key) {
        complete()
                .forEach(point -> world.check(
                        !point.keys.contains(key), EXIST, () -> point.id + " needs the deleted object " + key));
        if (key.endsWith(".point")) {
            world.tally.count("restore points expired");
            world.check(
                    !complete().isEmpty() && held.stream().noneMatch(key::contains),
                    "held restore points and the newest one stay",
                    () -> key + " was deleted");
        }
    }
}
