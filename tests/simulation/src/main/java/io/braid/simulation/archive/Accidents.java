package io.braid.simulation.archive;

import io.braid.log.store.StoreException;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.World;
import io.braid.simulation.kernel.SimProcess;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Damages stored objects. The replicas must repair those of which they have a copy, and the operator puts the others back. */
final class Accidents {
    private final World world;
    private final Bucket bucket;
    private final ArchiveOracle archives;
    private final PointOracle points;

    /** Each object is struck only once, so that an oracle can tell that it was lost during an entire request. */
    private final Set<String> struck = new HashSet<>();

    private final Set<String> lost = new HashSet<>();

    Accidents(World world, Bucket bucket, ArchiveOracle archives, PointOracle points) {
        this.world = world;
        this.bucket = bucket;
        this.archives = archives;
        this.points = points;
    }

    void strike(SeededRandom random) throws StoreException {
        List<String> keys = bucket.keysWith(
                random.pick(List.of(".segment", ".segment", ".segment", ".catalog", "/pins/", "/backups/data/")));
        boolean onlyRepairable = random.oneIn(2);
        int share = random.pick(List.of(1, 3, 10));
        damage(keys, key -> random.oneIn(share) && (!onlyRepairable || isRepairable(key)), random);
    }

    /** Lets a node fall behind the archive, and then damages the objects that its outdated logs can repair. */
    SimProcess.Task strikeDuringOutage(Machine machine, SeededRandom random) throws Exception {
        List<String> repairable = bucket.keysWith(".segment").stream()
                .filter(key -> archives.replicasOf(key).stream()
                        .anyMatch(replica -> replica.machine() == machine && replica.canRepair(key)))
                .toList();
        machine.stop();
        Thread.sleep(random.between(4_000, 10_000));
        return () -> {
            damage(bucket.keysWith(".segment"), repairable::contains, random);
            machine.start();
        };
    }

    private void damage(List<String> keys, Predicate<String> selected, SeededRandom random) throws StoreException {
        for (String key : keys) {
            if (selected.test(key) && isDetectable(key) && struck.add(key)) {
                bucket.damage(key, random);
                if (!bucket.has(key)) {
                    lost.add(key);
                }
                world.log((bucket.has(key) ? "corrupted " : "lost ") + key);
                world.tally.count("objects damaged");
                long delayMs = random.between(500, 10_000);
                SimProcess.current().start("put back", () -> putBack(key, delayMs));
            }
        }
    }

    /** No protocol can notice damage between a check and the action that relies on it, so accidents spare running work. */
    private boolean isDetectable(String key) {
        boolean ofPoint = key.contains("/pins/") || key.contains("/backups/");
        return archives.replicasOf(key).stream().noneMatch(ArchiveReplica::isWorking)
                && (!ofPoint || points.complete().stream().anyMatch(point -> key.contains(point.id.name())));
    }

    private boolean isRepairable(String key) {
        return archives.replicasOf(key).stream().anyMatch(replica -> replica.canRepair(key));
    }

    private void putBack(String key, long delayMs) throws StoreException, InterruptedException {
        Thread.sleep(delayMs);
        while (bucket.hasLost(key) && isRepairable(key)) {
            Thread.sleep(1_000);
        }
        putBack(key);
    }

    void putAllBack() throws StoreException {
        for (String key : List.copyOf(bucket.damaged.keySet())) {
            putBack(key);
        }
    }

    private void putBack(String key) throws StoreException {
        byte[] original = bucket.damaged.remove(key);
        if (original != null && !key.contains("/pins/")) {
            world.log("put back " + key);
            bucket.put(key, original);
        }
    }

    /** Returns the objects as if no accident had happened. The nodes cannot delete an object while it is lost, so an unused one is omitted. */
    Map<String, byte[]> undamagedObjects() {
        Map<String, byte[]> objects = new TreeMap<>(bucket.objects);
        objects.putAll(bucket.damaged);
        lost.stream()
                .filter(key -> archives.replicasOf(key).stream().noneMatch(replica -> archives.needs(replica, key)))
                .forEach(objects::remove);
        return objects;
    }

    void awaitRepairs() throws Exception {
        world.awaitNone(() -> bucket.damaged.keySet().stream()
                .map(key -> "the repair of " + key)
                .toList());
    }
}
