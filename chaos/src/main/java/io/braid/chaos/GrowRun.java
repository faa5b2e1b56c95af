package io.braid.chaos;

import io.braid.chaos.cluster.Balance;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Load;
import io.braid.chaos.load.LoadPlan;
import io.braid.perf.measure.ClientKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Adds a fourth broker to a loaded three-broker cluster. The phases are fill, a quiet baseline, balancing and another
 * quiet phase; the history notes the start of each. Used by one thread.
 */
final class GrowRun {
    static final String FILL = "fill";
    static final String BEFORE = "before";
    static final String DURING = "during";
    static final String AFTER = "after";

    private static final Duration RECOVERY = Duration.ofMinutes(3);
    private static final int FIRST = 3;

    private final BraidMachines cluster;
    private final Path history;
    private final Settings settings;
    private final Consumer<String> log;

    /**
     * Parameters of the run.
     *
     * @param rate records per second
     * @param recordBytes the mean size of most records
     * @param fillSeconds the time to write before measuring
     * @param calmSeconds the duration of each quiet phase
     * @param copyBytesPerSecond the copy rate limit of the new broker
     */
    record Settings(
            ClientKind client,
            int partitions,
            int rate,
            int recordBytes,
            int fillSeconds,
            int calmSeconds,
            long copyBytesPerSecond,
            long seed) {}

    /**
     * Measurements of the run.
     *
     * @param plan the balancing plan, with the bytes to copy and their lower bound
     * @param arrivedBytes the bytes on the new broker after all moves, including concurrent writes
     * @param balanceMs the time from the balance command to the end of the last move
     */
    record Result(Balance.Plan plan, long arrivedBytes, long balanceMs) {}

    /** @param cluster a four-node cluster, which this run starts and closes */
    GrowRun(BraidMachines cluster, Path history, Settings settings, Consumer<String> log) {
        this.cluster = cluster;
        this.history = history;
        this.settings = settings;
        this.log = log;
    }

    Result run() throws IOException, InterruptedException {
        Files.createDirectories(history.getParent());
        Thread hook = new Thread(cluster::close);
        Runtime.getRuntime().addShutdownHook(hook);
        try (HistoryFile file = new HistoryFile(history);
                cluster) {
            log.accept("starting " + FIRST + " nodes");
            cluster.start(FIRST);
            try (ClusterAdmin admin = new ClusterAdmin(cluster.brokers())) {
                admin.createTopic(RunPlan.TOPIC, settings.partitions(), FIRST, 2);
                try (Load load = new Load(plan(), file)) {
                    load.start();
                    Result result = grow(file);
                    load.stopWriting();
                    admin.awaitInSync(RECOVERY)
                            .ifPresent(description -> file.note(Op.Note.Kind.STUCK, "grow", description));
                    load.readAll(RECOVERY);
                    return result;
                }
            }
        } finally {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    private Result grow(HistoryFile file) throws IOException, InterruptedException {
        begin(file, FILL);
        Thread.sleep(settings.fillSeconds() * 1000L);
        int joining = cluster.size();
        cluster.launch(joining);
        if (!cluster.awaitReady(joining, RECOVERY)) {
            throw new IOException("node " + joining + " did not become ready");
        }
        Balance balance = new Balance(cluster);
        balance.throttle(settings.copyBytesPerSecond());
        Thread.sleep(settings.calmSeconds() * 1000L); // Let the new node settle.
        begin(file, BEFORE);
        Thread.sleep(settings.calmSeconds() * 1000L);
        begin(file, DURING);
        long beganNs = System.nanoTime();
        Balance.Plan plan = balance.run();
        long tookMs = (System.nanoTime() - beganNs) / 1_000_000;
        begin(file, AFTER);
        long arrived = balance.bytes(joining);
        Thread.sleep(settings.calmSeconds() * 1000L);
        return new Result(plan, arrived, tookMs);
    }

    private void begin(HistoryFile file, String phase) {
        file.note(Op.Note.Kind.FAULT, "grow", phase);
        log.accept(String.format("%7.1f s  %s", file.nowMs() / 1000.0, phase));
    }

    private LoadPlan plan() {
        return new LoadPlan(
                settings.client(),
                cluster.brokers(),
                RunPlan.TOPIC,
                settings.partitions(),
                3,
                settings.rate(),
                settings.recordBytes(),
                2,
                2,
                Map.of(),
                settings.seed());
    }
}
