package io.braid.simulation.faults;

import io.braid.image.placement.ShardImage;
import io.braid.log.disk.DurableFiles;
import io.braid.log.entry.RunWalk;
import io.braid.log.files.LogFiles;
import io.braid.log.inspect.InspectedEntry;
import io.braid.log.inspect.LogInspection;
import io.braid.log.inspect.LogVisitor;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.disk.SimDisk;
import io.braid.simulation.kernel.SimProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Deleted shard directories, late mounts and corrupt records. They strike any replica at any time, and no operator restores the data. */
public final class DataFaults extends Actor implements Workload {
    /** The mount of each volume that is missing. */
    private final List<SimProcess.Task> mounts = new ArrayList<>();

    public DataFaults(Cluster cluster) {
        super(cluster);
    }

    @Override
    public List<Action> actions() {
        Outages outages = new Outages(cluster);
        return Stream.of(
                        outages.overlapping("delete shard directories", 4, (machine, random) -> {
                            if (random.oneIn(2)) {
                                shutDown(machine, random);
                            }
                            return deleteShards(machine, random);
                        }),
                        outages.lastToStop("delete the last in-sync replica", 3, this::deleteShards),
                        outages.overlapping("late mount", 4, (machine, random) -> {
                            shutDown(machine, random);
                            return unmount(machine, random);
                        }),
                        outages.lastToStop("late mount of the last in-sync replica", 3, this::unmount),
                        outages.lastToStop("corrupt the last in-sync replica", 3, this::corruptRecords),
                        outages.lastToStop("delete a segment of the last in-sync replica", 3, this::deleteSegment),
                        outages.overlapping("corrupt cached records", 10, this::corruptRecords),
                        outages.overlapping("corrupt stored records", 4, (machine, random) -> {
                            shutDown(machine, random);
                            return corruptRecords(machine, random);
                        }))
                .map(one -> new Action(one.name(), cluster.dataFaultFactor * one.weight(), one.body()))
                .toList();
    }

    private static void shutDown(Machine machine, SeededRandom random) throws Exception {
        if (random.oneIn(2)) {
            machine.stop();
        } else if (random.oneIn(2)) {
            machine.host.resetConnections(1);
            machine.losePower();
        }
        machine.kill();
    }

    /** Returns one of a machine's shard directories, or sometimes all. */
    private List<Path> someShards(Machine machine, SeededRandom random) throws IOException {
        List<Path> all = new ArrayList<>();
        for (Path directory : machine.logDirectories()) {
            all.addAll(shardsIn(directory));
        }
        return all.isEmpty() || random.oneIn(3) ? all : List.of(random.pick(all));
    }

    static List<Path> shardsIn(Path directory) throws IOException {
        return Files.isDirectory(directory.resolve("shards")) ? LogInspection.shardDirectories(directory) : List.of();
    }

    private SimProcess.Task deleteShards(Machine machine, SeededRandom random) throws IOException {
        for (Path shard : someShards(machine, random)) {
            delete(machine, shard);
        }
        // Under a running node, the deletion fails the log directory. If it holds the last member of an ISR, only a
        // restart ends the outage.
        return machine.disk.hasFailed() ? machine::repairDisk : machine::start;
    }

    private void delete(Machine machine, Path shard) throws IOException {
        world.log("delete " + shard);
        DurableFiles.deleteTree(shard);
        DurableFiles.force(shard.getParent());
        machine.disk.onFilesDeleted();
        machine.corruptShards.add(DiskFaults.shardOf(shard));
        cluster.copies.onDeleted(machine, DiskFaults.shardOf(shard));
    }

    /** Leaves a gap that the stopped node cannot fill in place. Its recovery reveals the lost entries. */
    private SimProcess.Task deleteSegment(Machine machine, SeededRandom random) throws IOException {
        for (Path shard : someShards(machine, random)) {
            List<Path> files = DiskFaults.find(shard, ".*\\.log");
            if (!files.isEmpty()) {
                deleteSegment(machine, shard, random.pick(files));
            }
        }
        return machine::start;
    }

    private void deleteSegment(Machine machine, Path shard, Path file) throws IOException {
        world.log("delete " + file);
        machine.disk.forEachFile((path, bytes) -> {
            if (path.equals(file.toString())) {
                machine.deletedSegments.put(path, bytes);
            }
        });
        Files.delete(file);
        DurableFiles.force(shard);
        cluster.recordsCorrupted = true;
        machine.corruptShards.add(DiskFaults.shardOf(shard));
        cluster.copies.onDamaged(machine, DiskFaults.shardOf(shard));
    }

    /** Starts a node on an empty mount point. Its volume returns later, and hides the files that the node wrote meanwhile. */
    public SimProcess.Task unmount(Machine machine, SeededRandom random) throws IOException {
        Path directory = random.pick(machine.logDirectories());
        Path hidden = directory.resolveSibling(SimDisk.UNMOUNTED);
        List<Integer> shards =
                shardsIn(directory).stream().map(DiskFaults::shardOf).toList();
        List<Runnable> returns = shards.stream()
                .map(shard -> cluster.copies.onUnmounted(machine, shard))
                .toList();
        Map<String, BooleanSupplier> corrupt = takeCorruptSegments(machine, shards);
        world.log("unmount " + directory);
        DurableFiles.createDirectories(hidden);
        move(directory, hidden);
        SimProcess.Task mount = () -> {
            world.log("mount " + directory + " of " + machine);
            machine.kill();
            List<Path> newer = shardsIn(directory);
            empty(directory);
            move(hidden, directory);
            machine.corruptSegments.putAll(corrupt);
            returns.forEach(Runnable::run);
            newer.stream()
                    .map(DiskFaults::shardOf)
                    .filter(shard -> !shards.contains(shard))
                    .forEach(shard -> cluster.copies.onDeleted(machine, shard));
            machine.start();
        };
        mounts.add(mount);
        machine.start();
        return () -> {
            Thread.sleep(random.between(0, 6_000));
            if (random.oneIn(2)) {
                machine.stop();
            }
            mounts.remove(mount);
            mount.run();
        };
    }

    /** Removes the corrupt segments of a volume from its machine, because intact files on the mount point can get their names. */
    private static Map<String, BooleanSupplier> takeCorruptSegments(Machine machine, List<Integer> shards) {
        Map<String, BooleanSupplier> taken = new TreeMap<>(machine.corruptSegments);
        taken.keySet().removeIf(name -> shards.stream().noneMatch(shard -> name.startsWith(shard + "/")));
        machine.corruptSegments.keySet().removeAll(taken.keySet());
        return taken;
    }

    /** Returns the contents of a log directory. A controller keeps its metadata, as if that had a separate disk. */
    private static List<Path> contents(Path directory) throws IOException {
        return DurableFiles.list(directory).stream()
                .filter(child -> !child.endsWith("metadata"))
                .toList();
    }

    static void empty(Path directory) throws IOException {
        for (Path child : contents(directory)) {
            DurableFiles.deleteTree(child);
        }
        DurableFiles.force(directory);
    }

    private static void move(Path from, Path to) throws IOException {
        for (Path child : contents(from)) {
            Files.move(child, to.resolve(child.getFileName()));
        }
        DurableFiles.force(from);
    }

    /** Flips bits on the disk and in the page cache. A running node trusts the segment that it is writing. */
    private SimProcess.Task corruptRecords(Machine machine, SeededRandom random) throws IOException {
        for (Path shard : someShards(machine, random)) {
            List<Path> files = DiskFaults.find(shard, machine.isAlive() ? ".*\\.log" : ".*\\.(log|cq4)");
            if (!files.isEmpty()) {
                corrupt(machine, shard, random.pick(files));
            }
        }
        return machine::start;
    }

    /** The ways to destroy entries of a segment. */
    public enum Loss {
        FLIPPED_BIT,
        FILE,
        FILE_AND_INDEX
    }

    /** Destroys every copy of an entry in one of a shard's segments, while all replicas are stopped. */
    public void destroyEntry(ShardImage shard, Loss loss) throws Exception {
        List<Machine> replicas = shard.replicas().stream().map(cluster::machine).toList();
        for (Machine machine : replicas) {
            machine.stop();
        }
        for (Machine machine : replicas) {
            Path file = firstSegment(machine, shard);
            if (machine.id != shard.leader()) {
                delete(machine, file.getParent());
            } else if (loss == Loss.FLIPPED_BIT) {
                corrupt(machine, file.getParent(), file);
            } else {
                if (loss == Loss.FILE_AND_INDEX) {
                    Files.deleteIfExists(LogFiles.index(file));
                }
                deleteSegment(machine, file.getParent(), file);
            }
        }
        replicas.forEach(Machine::start);
    }

    /** Deletes a late segment of a shard's first replica, and the oldest one of the others. Each then starts alone, before all start. */
    public void deleteSegmentOfEachReplica(ShardImage shard) throws Exception {
        List<Machine> replicas = shard.replicas().stream().map(cluster::machine).toList();
        for (Machine machine : replicas) {
            machine.stop();
        }
        for (int i = 0; i < replicas.size(); i++) {
            Path log = firstSegment(replicas.get(i), shard).getParent();
            List<Path> files = DiskFaults.find(log, ".*\\.log");
            deleteSegment(replicas.get(i), log, files.get(i == 0 ? files.size() - 2 : 0));
        }
        for (Machine machine : replicas) {
            machine.start();
            Thread.sleep(2_000);
            machine.stop();
        }
        replicas.forEach(Machine::start);
    }

    /** Cuts the power of a shard's replicas. Each loses its checkpoints, and another segment with its index. */
    public void loseUncoveredSegmentOfEachReplica(ShardImage shard) throws Exception {
        List<Machine> replicas = shard.replicas().stream().map(cluster::machine).toList();
        for (Machine machine : replicas) {
            machine.host.resetConnections(1);
            machine.losePower();
            machine.kill();
        }
        for (int i = 0; i < replicas.size(); i++) {
            Path log = firstSegment(replicas.get(i), shard).getParent();
            List<Path> files = DiskFaults.find(log, ".*\\.log");
            Path file = files.get(i == 0 ? files.size() - 1 : 0);
            new LogFiles(log).removeCheckpointsAbove(0);
            Files.deleteIfExists(LogFiles.index(file));
            deleteSegment(replicas.get(i), log, file);
        }
        replicas.forEach(Machine::start);
    }

    /** Makes a follower copy the log that its leader has written to a mount point, while the unmounted volume has a corrupt one. */
    public void copyFromMountPoint(ShardImage shard) throws Exception {
        Machine leader = cluster.machine(shard.leader());
        Machine follower = cluster.machine(shard.replicas().stream()
                .filter(id -> id != leader.id)
                .findFirst()
                .orElseThrow());
        Supplier<ShardImage> now = () -> cluster.image().shard(shard.id()).orElseThrow();
        leader.stop();
        Path corrupt = firstSegment(leader, shard);
        corrupt(leader, corrupt.getParent(), corrupt);
        SimProcess.Task mount = unmount(leader, world.random("mount point"));
        world.await("the leader to return", () -> now.get().leader() == leader.id);
        follower.stop();
        Path lost = firstSegment(follower, shard);
        deleteSegment(follower, lost.getParent(), lost);
        follower.start();
        world.await("the copy", () -> now.get().isr().contains(follower.id));
        mount.run();
    }

    /** Stops a shard's replicas, with the leader last, and restarts them without the leader's directory of that shard. */
    public void deleteLastInSyncReplica(ShardImage shard) throws Exception {
        Machine leader = cluster.machine(shard.leader());
        List<Machine> replicas = shard.replicas().stream().map(cluster::machine).toList();
        for (Machine machine : replicas) {
            if (machine != leader) {
                machine.stop();
            }
        }
        leader.stop();
        delete(leader, firstSegment(leader, shard).getParent());
        replicas.forEach(Machine::start);
    }

    /** Restarts all replicas of a shard without their volumes, which return after the time that an election needs. */
    public void mountAllLate(ShardImage shard) throws Exception {
        List<Machine> replicas = shard.replicas().stream().map(cluster::machine).toList();
        for (Machine machine : replicas) {
            machine.stop();
        }
        List<SimProcess.Task> late = new ArrayList<>();
        for (Machine machine : replicas) {
            late.add(unmount(machine, world.random("mount point")));
        }
        Thread.sleep(8_000);
        for (SimProcess.Task mount : late) {
            mount.run();
        }
    }

    private static Path firstSegment(Machine machine, ShardImage shard) throws IOException {
        Path log = machine.logDirectories().get(0).resolve("shards/" + shard.id());
        return DiskFaults.find(log, ".*\\.log").get(0);
    }

    private void corrupt(Machine machine, Path shard, Path file) throws IOException {
        Map<Long, InspectedEntry> unreadable = intactEntries(shard, file);
        BooleanSupplier flipped = machine.disk.corrupt(file);
        // A repair leaves a corrupt frame before the first entry in place, and lengthens the file's first frame past
        // it.
        BooleanSupplier framed = machine.disk.keepsStart(file, RunWalk.FRAME_BYTES);
        BooleanSupplier lasts = () -> flipped.getAsBoolean() && framed.getAsBoolean();
        unreadable.keySet().removeAll(intactEntries(shard, file).keySet());
        world.log("corrupt " + file + ", LSNs "
                + unreadable.values().stream().map(InspectedEntry::lsn).toList());
        cluster.recordsCorrupted = true;
        if (!unreadable.isEmpty()) {
            machine.corruptSegments.put(DiskFaults.shardOf(shard) + "/" + file.getFileName(), lasts);
        }
        machine.corruptShards.add(DiskFaults.shardOf(shard));
        cluster.copies.onCorrupted(machine, DiskFaults.shardOf(shard), List.copyOf(unreadable.values()), lasts);
    }

    /** Returns the entries of a segment whose checksums match, by position. */
    private static Map<Long, InspectedEntry> intactEntries(Path shard, Path file) throws IOException {
        Map<Long, InspectedEntry> entries = new LinkedHashMap<>();
        LogInspection.inspect(shard, new LogVisitor() {
            @Override
            public void onEntry(InspectedEntry entry) {
                if (entry.file().equals(file)) {
                    entries.put(entry.position(), entry);
                }
            }
        });
        return entries;
    }

    /** Restarts the nodes whose files were deleted under them, because a log directory stays offline after an I/O error. */
    @Override
    public void heal() throws Exception {
        for (Machine machine : cluster.machines) {
            machine.repairDisk();
        }
        cluster.awaitServing();
    }

    @Override
    public void abandon() throws Exception {
        for (SimProcess.Task mount : mounts) {
            mount.run();
        }
    }
}
