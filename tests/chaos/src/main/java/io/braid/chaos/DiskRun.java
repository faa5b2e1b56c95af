package io.braid.chaos;

import io.braid.chaos.cluster.Volumes;
import io.braid.chaos.fault.FileDamage;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Clients;
import io.braid.perf.measure.Commands;
import io.braid.perf.measure.Wait;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Cuts the power of all nodes repeatedly, and corrupts the files of one node while it runs and while it is down. The nodes
 * have default settings, and must recover without any command. Used by one thread.
 */
final class DiskRun extends ScenarioRun {
    private static final int MAX_PAUSE_MS = 500;
    private static final int ROUNDS_PER_CLEAN_STOP = 4;

    /** In the other rounds, the power fails while the node is still repairing its files. */
    private static final int ROUNDS_PER_REPAIR = 3;

    private final Random random;
    private final int victim;
    private final Volumes volumes = new Volumes();
    private LocalCluster cluster;
    private int corruptions;
    private int restarts;

    DiskRun(RunPlan plan) throws IOException {
        super("disks", plan);
        random = new Random(options.seed);
        victim = 1 + random.nextInt(plan.nodes());
    }

    @Override
    void execute() throws IOException, InterruptedException {
        noteReplay("disks --corruptions " + options.corruptions + " --power-failures " + options.powerFailures);
        onClose(volumes::close);
        cluster = own(plan.defaultBraid());
        for (int node : cluster.setup().ids()) {
            volumes.add(cluster.data(node));
        }
        startNodes();
        startLoad(TOPIC, RECORD_BYTES, 1, clients());
        int failures = 0;
        while (awaitWrites() && failures < options.powerFailures) {
            failures++;
            runRound(options.corruptions * failures / options.powerFailures - corruptions);
        }
        about.put("corruptions", corruptions);
        about.put("power-failures", failures);
        about.put("restarts", restarts);
        log.accept("performing the final read");
        load.readAll(RECOVERY);
        load.close();
        verifyReplicas();
    }

    private void runRound(int count) throws IOException, InterruptedException {
        int whileRunning = random.nextInt(count + 1);
        for (int i = 0; i < whileRunning; i++) {
            corrupt();
            Thread.sleep(random.nextInt(MAX_PAUSE_MS));
        }
        if (random.nextInt(ROUNDS_PER_REPAIR) == 0) {
            awaitWrites();
        }
        if (random.nextInt(ROUNDS_PER_CLEAN_STOP) == 0) {
            faults.note("sending SIGTERM to node " + victim);
            cluster.stop(victim);
        }
        faults.note("power failure of all nodes");
        cluster.killAll();
        volumes.losePower();
        for (int i = whileRunning; i < count; i++) {
            corrupt();
        }
        for (int node : cluster.setup().ids()) {
            cluster.launch(node);
        }
    }

    private void corrupt() throws IOException {
        faults.note(new FileDamage(cluster.data(victim), random).strike());
        corruptions++;
    }

    /** Waits until all replicas are in sync, and every partition has new records. Returns false if the cluster is stuck. */
    private boolean awaitWrites() throws IOException {
        Map<TopicPartition, Long> before = new HashMap<>();
        Optional<String> problem = Wait.forResult(RECOVERY, 100, () -> problem(before), Optional::isEmpty);
        problem.ifPresent(faults::stuck);
        return problem.isEmpty();
    }

    /** @param before receives the first end offset of each partition */
    private Optional<String> problem(Map<TopicPartition, Long> before) throws IOException {
        restartVictim();
        for (int node : cluster.setup().ids()) {
            if (!cluster.awaitReady(node, Duration.ZERO)) {
                return Optional.of("node " + node + " did not become ready");
            }
        }
        Optional<String> outOfSync = admin.awaitInSync(Duration.ZERO);
        Map<TopicPartition, Long> now = outOfSync.isPresent() ? Map.of() : ends();
        now.forEach(before::putIfAbsent);
        boolean written = !now.isEmpty() && now.keySet().stream().allMatch(one -> now.get(one) > before.get(one));
        return written ? Optional.empty() : outOfSync.or(() -> Optional.of("some partitions accept no records"));
    }

    /** Acts as the service manager. A node exits after an I/O error, such as a write to a truncated mapping. */
    private void restartVictim() throws IOException {
        cluster.launch(victim);
        for (String exit : cluster.unexpectedExits()) {
            if (exit.startsWith("node " + victim + " ")) {
                faults.note(exit);
                restarts++;
            } else {
                history.note(Op.Note.Kind.DIED, "disks", exit);
            }
        }
    }

    private Map<TopicPartition, Long> ends() {
        return admin.endOffsets(Clients.partitions(TOPIC, options.partitions), IsolationLevel.READ_UNCOMMITTED);
    }

    /** Only a scrub finds the corruption that no read has reached, so the node restarts with a short scrub interval. */
    private void verifyReplicas() throws IOException, InterruptedException {
        restartVictim();
        cluster.stop(victim);
        cluster.configure(victim, Map.of("log.scrub.interval.ms", "1000"));
        cluster.launch(victim);
        require(RECOVERY, "log", "verify", "--force", cluster.data(victim));
        require(RECOVERY, "health", "--bootstrap", cluster.bootstrap());
        awaitRecovery();
        cluster.killAll();
        for (int node : cluster.setup().ids()) {
            require(Duration.ZERO, "log", "verify", cluster.data(node));
        }
    }

    /** Repeats a command until it succeeds, and records an anomaly after the timeout. */
    private void require(Duration timeout, Object... command) throws IOException, InterruptedException {
        Commands.Outcome outcome =
                Wait.forResult(timeout, 3_000, () -> cluster.braid(RECOVERY, command), Commands.Outcome::ok);
        if (!outcome.ok()) {
            faults.stuck("braid " + String.join(" ", Commands.words(command)) + " fails: " + outcome.output());
        }
    }
}
