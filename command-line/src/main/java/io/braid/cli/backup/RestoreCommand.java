package io.braid.cli.backup;

import io.braid.broker.archive.point.RestorePoints;
import io.braid.broker.archive.restore.NodeRestore;
import io.braid.broker.archive.restore.RestoreDirectories;
import io.braid.broker.archive.restore.RestorePlan;
import io.braid.broker.archive.store.ObjectStores;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.cli.console.CliException;
import io.braid.cli.console.ConsoleCommand;
import io.braid.image.RetentionPause;
import io.braid.log.LogDirectory;
import io.braid.log.store.ObjectStore;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Locale;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restore",
        description =
                "Fill the empty directories of a stopped node from a restore point. Run it on every node of the new cluster, and then start the nodes. Run it again to resume.",
        sortOptions = false)
public final class RestoreCommand extends ConsoleCommand {
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_MS = 1000;
    private static final int POLLS_PER_REPORT = 60;

    @Mixin
    private SourceOptions source = new SourceOptions();

    @Option(names = "--data", paramLabel = "DIR", description = "The data directory, as for braid start.")
    private String data;

    @Option(
            names = "--point",
            paramLabel = "POINT",
            description = "The restore point. Default: the newest when the first node is restored.")
    private String point = "";

    @Option(
            names = "--cluster-id",
            paramLabel = "NAME",
            description = "An unused id for the new cluster, the same on all nodes. Optional for a standalone node.")
    private String clusterId = "";

    @Option(
            names = "--brokers",
            paramLabel = "ID[:RACK],...",
            description = "The node ids of all new brokers, the same on all nodes. Optional for a standalone node.")
    private String brokers;

    @Option(
            names = "--partial",
            description = "Continue without corrupt or missing objects, and list the missing offsets.")
    private boolean partial;

    @Option(
            names = "--resume-retention",
            description =
                    "Let the new cluster delete expired records immediately, instead of pausing retention. The same on all nodes.")
    private boolean resumeRetention;

    @Option(
            names = "--if-needed",
            description =
                    "Do nothing if the directories already hold this node of the new cluster. Requires --cluster-id.")
    private boolean ifNeeded;

    @Option(
            names = "--wait",
            description = "Finish only when all of --brokers are restored, so that you can start the node immediately.")
    private boolean waits;

    private long reportedNs = System.nanoTime(); // guarded by this

    @Override
    protected void run() {
        SourceOptions.checkClusterId("--cluster-id", clusterId);
        if (ifNeeded && clusterId.isEmpty()) {
            throw CliException.usage("--if-needed recognizes a restored node by its cluster id; specify --cluster-id");
        }
        source.call(data, this::isNeeded, this::restore);
    }

    private boolean isNeeded(NodeConfig config) {
        try {
            if (!ifNeeded || !RestoreDirectories.holdNodeOf(clusterId, config)) {
                return true;
            }
        } catch (IOException e) {
            throw CliException.failed(e.toString(), e);
        }
        console.line("already restored node=" + config.node().nodeId() + " cluster=" + clusterId);
        return false;
    }

    private void awaitBrokers(RestorePlan plan, ObjectStore target) throws IOException {
        for (int broker : plan.brokers().keySet()) {
            for (int polls = 0; waits && !plan.isRestored(target, broker); polls++) {
                if (polls % POLLS_PER_REPORT == 0) {
                    console.err().println("waiting until node " + broker + " is restored");
                }
                try {
                    Thread.sleep(POLL_MS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("node " + broker + " is not restored yet; run the command again");
                }
            }
        }
    }

    private void restore(NodeConfig config, RestorePoints points) throws IOException {
        if (!config.remoteStorage().enabled()) {
            throw CliException.usage("the new cluster needs an object store; set " + RemoteStorageKeys.URL
                    + " in the node's configuration, which may equal --from");
        }
        SortedMap<Integer, String> racks = brokers(config);
        try (ObjectStore target = ObjectStores.open(config.remoteStorage())) {
            RestorePlan plan = new NodeRestore(
                            config,
                            NodeRuntime.SYSTEM,
                            LogDirectory.SYSTEM_DRIVER,
                            points,
                            target,
                            new NodeRestore.Options(!resumeRetention, partial, console::line, console.err()::println),
                            this::report)
                    .run(point, clusterId, racks, copied -> awaitBrokers(copied, target));
            console.line("restored node=" + config.node().nodeId() + " cluster=" + plan.clusterId() + " point="
                    + plan.point().name());
            if (plan.pausesRetention()) {
                console.err()
                        .println("Retention is paused. When you have the records that you need, run "
                                + RetentionPause.RESUME_COMMAND);
            }
        }
    }

    private SortedMap<Integer, String> brokers(NodeConfig config) {
        int nodeId = config.node().nodeId();
        if (!config.quorum().voters().isEmpty() && (brokers == null || clusterId.isEmpty())) {
            throw CliException.usage(
                    "this node is part of a cluster; specify the same --cluster-id and --brokers on all nodes");
        }
        SortedMap<Integer, String> racks;
        try {
            racks = RestorePlan.parseBrokers(brokers == null ? Integer.toString(nodeId) : brokers);
        } catch (IllegalArgumentException e) {
            throw CliException.usage(e.getMessage());
        }
        if (racks.containsKey(nodeId) != config.node().isBroker()) {
            throw CliException.usage("node.id=" + nodeId
                    + (config.node().isBroker() ? " is a broker; add it to" : " is not a broker; remove it from")
                    + " --brokers");
        }
        return racks;
    }

    private synchronized void report(long doneBytes, long totalBytes) {
        if (System.nanoTime() - reportedNs >= PROGRESS_INTERVAL_NS) {
            reportedNs = System.nanoTime();
            console.err().printf(Locale.ROOT, "restored %,d of %,d MiB%n", doneBytes >> 20, totalBytes >> 20);
        }
    }
}
