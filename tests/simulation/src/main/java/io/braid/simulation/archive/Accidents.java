package io.braid.simulation.archive;

import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.store.StoreException;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.kernel.SimProcess;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Damages stored objects. The replicas must repair those of which they have a copy, and the operator puts the others back. */
final class Accidents extends Actor {
    private static final int REMOVAL_POLLS = 40;

    private final Bucket bucket;
    private final ArchiveOracle archives;
    private final PointOracle points;

    /** Each object is struck only once, so that an oracle can tell that it was lost during an entire request. */
    private final Set<String> struck = new HashSet<>();

    private final Set<String> lost = new HashSet<>();
    private final SimProcess operator = SimProcess.current();
    /** Null unless {@link #strikeDuringRemoval} is running. */
    private Removal removal;

    private record Removal(Machine machine, List<String> repairable, boolean logsFail, SeededRandom random) {}

    Accidents(Cluster cluster, Bucket bucket, ArchiveOracle archives, PointOracle points) {
        super(cluster);
        this.bucket = bucket;
        this.archives = archives;
        this.points = points;
        cluster.probes.before(
                "broker.shard.AssignedShards.apply",
                (machine, call, result) -> onImage(machine, call.argument(ClusterImage.class)));
        cluster.probes.before("log.archive.LogArchive.poll", (machine, call, result) -> onPoll(machine, call));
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
        List<String> repairable = repairableBy(machine);
        machine.stop();
        Thread.sleep(random.between(4_000, 10_000));
        return () -> {
            damage(bucket.keysWith(".segment"), repairable::contains, random);
            machine.start();
        };
    }

    /** Moves the shards off a node, and damages the objects that each log can repair when the node learns of its removal. */
    void strikeDuringRemoval(Machine machine, SeededRandom random) throws Exception {
        removal = new Removal(machine, repairableBy(machine), random.oneIn(2), random.split());
        for (int polls = 0; polls < REMOVAL_POLLS && moveShardsOff(machine, random); polls++) {
            Thread.sleep(250);
        }
        Thread.sleep(2_000);
        removal = null;
        machine.repair();
    }

    private void onImage(Machine machine, ClusterImage image) throws StoreException {
        if (removal == null || removal.machine != machine) {
            return;
        }
        for (ShardImage shard : image.shards()) {
            if (!shard.replicas().contains(machine.id)) {
                damage(bucket.keysWith("/shards/" + shard.id() + "/"), removal.repairable::contains, removal.random);
            }
        }
    }

    /** Fails a log that is about to verify the store. A removed replica writes too rarely for the disk's own faults. */
    private void onPoll(Machine machine, Probes.Call call) throws IOException {
        if (removal != null
                && removal.machine == machine
                && removal.logsFail
                && call.field("removal", Object.class) != null) {
            machine.disk.onFilesDeleted();
            throw new IOException("Input/output error");
        }
    }

    private List<String> repairableBy(Machine machine) {
        return bucket.keysWith(".segment").stream()
                .filter(key -> archives.replicasOf(key).stream()
                        .anyMatch(replica -> replica.machine() == machine && replica.canRepair(key)))
                .toList();
    }

    /** Requests the missing moves, and returns whether the node still has a replica that another node could take. */
    private boolean moveShardsOff(Machine machine, SeededRandom random) throws InterruptedException {
        List<ShardImage> left = cluster.image().shards().stream()
                .filter(shard ->
                        shard.replicas().contains(machine.id) && shard.target().size() < cluster.machines.size())
                .toList();
        for (ShardImage shard : left) {
            if (shard.target().contains(machine.id)) {
                List<Integer> target = Stream.concat(
                                shard.target().stream(),
                                cluster.machines.stream().map(other -> other.id))
                        .distinct()
                        .filter(id -> id != machine.id)
                        .limit(shard.target().size())
                        .toList();
                cluster.topics.submit(
                        new Command.MoveShards(List.of(new Command.ShardMove(shard.id(), target))), random);
            }
        }
        return !left.isEmpty();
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
                operator.start("put back", () -> putBack(key, delayMs));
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

    /** Ends all accidents. */
    void putAllBack() throws StoreException {
        removal = null;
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
