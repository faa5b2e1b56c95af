package io.braid.simulation.cluster;

import io.braid.broker.BraidNode;
import io.braid.broker.NodePlatform;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.resource.DescriptorTable;
import io.braid.broker.start.NodeStartException;
import io.braid.image.ClusterImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.SimClock;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.disk.SimDisk;
import io.braid.simulation.disk.SimDriver;
import io.braid.simulation.disk.SimMemory;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.net.Host;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A host with a clock and a disk, which runs a shipped node and restarts it after a fatal error, like a service manager. */
public final class Machine {
    private static final long RESTART_US = 2_000_000;

    public final int id;
    public final Host host;
    public final SimClock clock;
    public final SimDisk disk;

    /** The shards whose flushed data a fault has corrupted, here or on the source of their copy. */
    public final Set<Integer> corruptShards = new TreeSet<>();

    /** The segments in which a fault has made entries unreadable, each with a test of whether that still holds. */
    public final Map<String, BooleanSupplier> corruptSegments = new TreeMap<>();

    /** The contents of the segments that a fault has deleted, by path. */
    public final Map<String, byte[]> deletedSegments = new TreeMap<>();

    /** Runs when the disk kills the process in the middle of a change. */
    public Runnable onKilledDuringChange = () -> {};

    /** Whether a fault has ever corrupted or deleted a file of a key index, which loses no data. */
    public boolean keyIndexCorrupted;

    private final Cluster cluster;
    private final World world;
    private SimProcess process;
    private long startedMs;
    private BraidNode node;
    private BraidNode stoppingNode;
    private SimMemory memory = new SimMemory();

    Machine(Cluster cluster, int id, SeededRandom random) {
        this.cluster = cluster;
        this.id = id;
        world = cluster.world;
        host = world.network.newHost();
        clock = new SimClock(world.timeline, random.below(1_000_000_000), random.between(980, 1020) / 1000.0);
        disk = new SimDisk(random, change -> {});
        disk.onKilled(() -> {
            onKilledDuringChange.run();
            exit();
        });
    }

    /** Starts the node unless it is running, and does not wait for it. */
    public void start() {
        if (isAlive()) {
            return;
        }
        process = world.kernel.newProcess(toString(), clock);
        startedMs = world.nowMs();
        host.attach(process);
        FileSystem files = disk.mount().getFileSystem();
        process.onKill(() -> {
            disk.kill();
            node = null;
            stoppingNode = null;
        });
        process.start("main", () -> serve(files));
    }

    private void serve(FileSystem files) throws Exception {
        NodePlatform platform = new NodePlatform(
                process.runtime(),
                files,
                new SimDriver(),
                memory,
                settings -> cluster.stores.apply(this),
                logs -> logs.withSegmentBytes(128 << 10, 256 << 10).withCheckpointMinBytes(16 << 10),
                cluster.quorum,
                DescriptorTable.UNKNOWN);
        Optional<String> failure;
        try {
            node = BraidNode.start(config(), platform);
            world.log("serving");
            failure = node.awaitStopped();
        } catch (NodeStartException e) {
            failure = Optional.of(e.getMessage());
        }
        if (failure.isPresent()) {
            world.log("exits: " + failure.get());
            world.checkAlways(disk.hasFailed() || disk.wasFull(), "only a faulty disk stops a node", failure::get);
            world.tally.count("nodes exited with an error");
            exit();
        } else {
            kill();
        }
    }

    public NodeConfig config() throws ConfigException {
        Map<String, String> settings = new TreeMap<>(Map.of(
                "node.id",
                Integer.toString(id),
                "process.roles",
                id <= Cluster.VOTERS ? "broker,controller" : "broker"));
        cluster.settings.forEach((key, value) ->
                settings.put(key, value.replace("{ip}", host.ip()).replace("{host}", host.name())));
        return NodeConfig.parse(settings);
    }

    private void exit() {
        kill();
        SimProcess exited = process;
        world.timeline.afterUnless(RESTART_US, () -> process != exited, this::start);
    }

    /** Like SIGKILL. */
    public void kill() {
        process.kill();
    }

    /** Kills the node, and starts it again immediately. */
    public void restart() {
        kill();
        start();
    }

    /** Like SIGTERM, and waits for the exit. A node that is still starting is killed. */
    public void stop() throws Exception {
        SimProcess stopping = process;
        if (isServing()) {
            stopping.start("shutdown", node::close);
            stoppingNode = node;
            node = null;
        } else {
            kill();
        }
        world.await(this + " to stop", () -> !stopping.isAlive());
        kill(); // The end of a power failure may have started the node again.
    }

    /** Loses a part of the writes since the last fsync. Peers notice only silence. */
    public void losePower() {
        cluster.copies.onCacheLost(this);
        host.powerOff();
        kill();
        disk.losePower();
        memory = new SimMemory();
    }

    /** Like {@link #losePower} for a volume that is remounted without a reboot, and keeps a percentage of the writes. */
    public void loseCache(int percent) {
        cluster.copies.onCacheLost(this);
        kill();
        disk.loseCache(percent);
    }

    /** Ends the faults of the host, the disk and the process, and waits until the node serves. */
    public void repair() throws Exception {
        host.delay(0);
        process.resume();
        process.starve("", 0);
        onKilledDuringChange = () -> {};
        repairDisk();
        world.await(this + " to serve", () -> {
            start(); // The node may have been shutting down.
            return isServing();
        });
    }

    /** Ends the faults of the disk, and starts the node. A directory that has failed stays offline until its node restarts. */
    public void repairDisk() throws Exception {
        disk.useLatency(access -> {});
        disk.heal();
        if (disk.hasFailed()) {
            stop();
        }
        start();
    }

    /** Returns the log directories as another program sees them. */
    public List<Path> logDirectories() {
        Path root = disk.inspect();
        return Stream.of(cluster.settings.get("log.dirs").split(",", -1))
                .map(root::resolve)
                .toList();
    }

    /** Returns the current or last process. */
    public SimProcess process() {
        return process;
    }

    /** Returns the start time of the current or last process. */
    public long startedMs() {
        return startedMs;
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    public boolean isServing() {
        return node != null;
    }

    /** Returns the node while it is serving, and otherwise null. */
    public BraidNode node() {
        return node;
    }

    /** Returns the metadata of a serving node. */
    public ClusterImage image() {
        return imageOf(node);
    }

    /** Returns the metadata of a node that may respond to clients, which it also does while it stops. */
    public Optional<ClusterImage> imageInUse() {
        return Optional.ofNullable(isServing() ? node : stoppingNode).map(Machine::imageOf);
    }

    private static ClusterImage imageOf(BraidNode running) {
        return Probes.read(running, "broker.metadata", MetadataSource.class).image();
    }

    boolean reaches(Machine other) {
        return isAlive() && other.isAlive() && world.network.reaches(host, other.host);
    }

    @Override
    public String toString() {
        return cluster.name + "-" + id;
    }
}
