package io.braid.perf.fleet;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Steps;
import io.braid.perf.nodes.Steps.StepFailed;
import io.braid.perf.wire.RecordPattern;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/** Runs scenarios on one cluster with one set of topics. Owned by one thread; blocks. */
final class FleetRun implements AutoCloseable {
    private static final byte[] KEY = {'k'};
    private static final int PROBES_AFTER_RESTART = 200;
    private static final int WRITES_AFTER_RESTART = 1_000_000;

    /** The time allowed for a configuration change to reach all brokers. */
    private static final long PROPAGATION_MS = 5_000;

    private static final long FAILOVER_RETRY_MS = 10;

    /**
     * The cluster under test.
     *
     * @param nodes empty unless this tool started the nodes
     */
    record Target(Brokers brokers, ClientKind system, Optional<FleetNodes> nodes) {}

    private final Target target;
    private final Scenario first;
    private final LoadTopics topics;
    private final FleetOptions options;
    private final Steps steps;
    private final Fleet fleet;
    private final RandomLoad load;
    private Optional<FleetGroup> group = Optional.empty();

    /** @param first the scenario that fills the cluster */
    FleetRun(Target target, Scenario first, LoadTopics topics, FleetOptions options, Steps steps) {
        this.target = target;
        this.first = first;
        this.topics = topics;
        this.options = options;
        this.steps = steps;
        RecordPattern pattern = new RecordPattern(options.recordBytes, KEY);
        fleet = new Fleet(target.brokers(), topics, pattern, options.configs(first), options.limit(), steps);
        load = new RandomLoad(fleet.writer, options.rate(first), Math.min(options.perRequest, topics.partitions()));
    }

    /** Creates the topics and writes a record to every partition; in {@code producers}, one from every producer. */
    void fill(ResultLine line) throws StepFailed {
        boolean onFirstWrite = first == Scenario.TOPICS && options.idleTopics.isEmpty();
        if (options.idleTopics.isPresent()) {
            IdleTopics all = new IdleTopics(topics, options.idleTopics.get());
            Driver.Task create = () -> all.create(target.brokers(), options.limit(), steps.progress());
            line.put("createSeconds", steps.run("creating topics", all.total(), create));
        } else if (!onFirstWrite) {
            Driver.Task create = () -> fleet.createTopics(options.configs(first));
            line.put("createSeconds", steps.run("creating partitions", topics.partitions(), create));
        }
        if (first != Scenario.TOPICS) {
            group = options.readGroup.map(name -> new FleetGroup(target.brokers(), name, topics, topics.names()));
        }
        if (first == Scenario.FAILOVER) {
            return;
        }
        steps.run("obtaining producer ids", () -> fleet.initProducers(options.producers(first)));
        int rounds = first == Scenario.PRODUCERS ? options.producers(first) : 1;
        long records = (long) rounds * topics.partitions();
        UsageWindow window = UsageWindow.start(pids());
        fleet.writeRounds("writing to every partition", rounds, onFirstWrite);
        UsageWindow.Usage usage = window.stop();
        line.put("fillSeconds", usage.seconds())
                .put("fillRecordsPerS", records / usage.seconds())
                .put("fillCpuMicrosPerRecord", usage.brokerCpuSeconds() * 1e6 / records);
    }

    /** Runs a scenario on the filled cluster, and adds its measurements to the line. */
    void run(Scenario scenario, ResultLine line) throws StepFailed {
        switch (scenario) {
            case PARTITIONS, PRODUCERS -> {}
            case GROUPS -> commit(line);
            case TOPICS -> readTopics(line);
            case APPEND, RETENTION, COMPACTION -> steadyLoad(line);
            case SOAK -> soak(line);
            case FAILOVER -> failover(target.nodes().orElseThrow().cluster(), line);
            case IDLE -> idle(line);
            case RESTART -> restart(line);
            case VERIFY -> verify(line, suspendRetention());
        }
        if (group.isPresent()) {
            steps.run(
                    "waiting for the consumer group",
                    fleet.records(),
                    () -> group.orElseThrow().await(fleet.records(), steps.progress()));
            line.put("groupRecords", group.get().received.get());
        }
        if (scenario != Scenario.SOAK) {
            measure(line);
        }
        fleet.drainRetriesInto(line);
    }

    private void measure(ResultLine line) throws StepFailed {
        if (target.nodes().isPresent()) {
            steps.run("measuring disk and heap", () -> measure(target.nodes().get(), line));
        }
    }

    private void measure(FleetNodes nodes, ResultLine line) throws Exception {
        long bytesPerRecord = (long) fleet.pattern.batchBytes() * topics.replicas();
        long live = fleet.cleanup.liveRecords(fleet.ledger, topics.partitions(), System.currentTimeMillis());
        line.put("liveBytes", live * bytesPerRecord).put("diskBytes", nodes.diskBytes());
        if (fleet.cleanup.expires()) {
            line.put("retainedBytes", fleet.reader.retainedRecords() * bytesPerRecord);
        }
        line.put("heapAfterGcBytes", nodes.heapAfterGcBytes());
        Map<String, Long> process = ProcessStats.processes(pids());
        List.of("rssBytes", "rssAnonBytes", "fds", "maps")
                .forEach(name -> line.put(name, process.getOrDefault(name, 0L)));
    }

    private void commit(ResultLine line) throws StepFailed {
        long offsets = (long) options.groups * topics.partitions();
        LatencyRecorder latencies = new LatencyRecorder();
        double seconds = steps.run("committing offsets", offsets, () -> {
            for (int group = 0; group < options.groups; group++) {
                new GroupOffsets(fleet.router, fleet.router.retries, group).commitAll(latencies, steps.progress());
            }
        });
        line.put("groups", options.groups).put("offsets", offsets).put("offsetsPerS", offsets / seconds);
        latencies.putInto(line, "commit");
        verifyOffsets();
    }

    private void verifyOffsets() throws StepFailed {
        steps.run("reading committed offsets", options.groups, () -> {
            for (int group = 0; group < options.groups; group++) {
                new GroupOffsets(fleet.router, fleet.router.retries, group).verifySample();
                steps.progress().incrementAndGet();
            }
        });
    }

    /** Reads all topics by pattern. The member commits its last offsets when it closes. */
    private void readAsGroup(String name, ResultLine line) throws StepFailed {
        double seconds = steps.run("reading as a group", topics.partitions(), () -> {
            try (FleetGroup member = new FleetGroup(target.brokers(), name, topics, List.of(topics.prefix() + "-.*"))) {
                member.await(topics.partitions(), steps.progress());
            }
        });
        line.put("groupRecords", topics.partitions()).put("groupRecordsPerS", topics.partitions() / seconds);
        verifyReadGroup(name);
    }

    private double verifyReadGroup(String name) throws StepFailed {
        return steps.run(
                "reading committed offsets",
                () -> new GroupOffsets(fleet.router, fleet.router.retries, name, partition -> 1).verifySample());
    }

    private void readTopics(ResultLine line) throws StepFailed {
        if (options.readGroup.isPresent()) {
            readAsGroup(options.readGroup.get(), line);
            return;
        }
        if (target.system() == ClientKind.KAFKA) {
            verify(line, suspendRetention()); // Apache Kafka has no views.
            return;
        }
        double seconds = steps.run(
                "reading through a view",
                topics.partitions(),
                () -> ViewReader.read(target.brokers(), topics, fleet.pattern, steps.progress()));
        line.put("viewSeconds", seconds).put("viewRecordsPerS", topics.partitions() / seconds);
    }

    private void steadyLoad(ResultLine line) throws StepFailed {
        long rate = options.rate(first);
        line.put("rate", rate).put("warmUpSeconds", options.warmUpSeconds);
        steps.run("warming up", rate * options.warmUpSeconds, () -> load.run(options.warmUpSeconds * 1_000L));
        steps.run("writing to random partitions", rate * options.seconds(first), () -> {
            UsageWindow window = UsageWindow.start(pids());
            RandomLoad.Result result = load.run(options.seconds(first) * 1_000L);
            UsageWindow.Usage usage = window.stop();
            result.putInto(line);
            usage.putInto(line, result.records(), result.records() * options.recordBytes);
        });
    }

    private void soak(ResultLine line) throws StepFailed {
        Soak soak = new Soak(target.nodes().orElseThrow(), topics, load, options.seconds(first), steps::log);
        long third = (long) options.rate(first) * options.seconds(first) / 3;
        line.put("rate", options.rate(first));
        steps.run("writing during faults", third, () -> soak.withFaults(line));
        steps.run("writing after the faults", 2 * third, () -> soak.withoutFaults(line));
        long suspendedMs = suspendRetention(); // First, so that few records expire before they are verified.
        measure(line);
        verify(line, suspendedMs);
    }

    private void idle(ResultLine line) throws StepFailed {
        steps.run("waiting for background work", options.idleSeconds / 2, () -> sleep(options.idleSeconds / 2));
        UsageWindow window = UsageWindow.start(pids());
        steps.run("idling", options.idleSeconds, () -> sleep(options.idleSeconds));
        UsageWindow.Usage usage = window.stop();
        line.put("seconds", usage.seconds()).put("idleCpuPercent", usage.cpuPercent());
    }

    private void sleep(int seconds) throws InterruptedException {
        while (steps.progress().get() < seconds) {
            Thread.sleep(1_000);
            steps.progress().incrementAndGet();
        }
    }

    private void restart(ResultLine line) throws StepFailed {
        FleetNodes nodes = target.nodes().orElseThrow();
        int probes = Math.min(PROBES_AFTER_RESTART, topics.partitions());
        steps.run("restarting after kill -9", probes, () -> {
            nodes.cluster().killAll();
            long startedNs = System.nanoTime();
            nodes.startAll();
            line.put("killedReadyLineMs", (System.nanoTime() - startedNs) / 1e6);
            fleet.writer.writeAtRandom(probes);
            line.put("killedReadyMs", (System.nanoTime() - startedNs) / 1e6)
                    .put("killedCpuMs", ProcessStats.cpuSeconds(pids()) * 1e3);
        });
        if (first == Scenario.TOPICS && options.readGroup.isPresent()) {
            line.put("offsetsReadMs", verifyReadGroup(options.readGroup.get()) * 1e3);
        }
        int writes = Math.min(WRITES_AFTER_RESTART, topics.partitions());
        line.put(
                "coldRecordsPerS",
                writes / steps.run("writing again", writes, () -> fleet.writer.writeInOrder(writes, false)));
        if (first == Scenario.GROUPS) {
            verifyOffsets();
        }
    }

    /** Kills a group's coordinator just after its last commit, and times the next read of its offsets. */
    private void failover(LocalCluster cluster, ResultLine line) throws StepFailed {
        int count = topics.partitions();
        AtomicReference<GroupOffsets> chosen = new AtomicReference<>();
        steps.run("choosing a group", () -> chosen.set(chooseGroup()));
        GroupOffsets offsets = chosen.get();
        UsageWindow window = UsageWindow.start(pids());
        steps.run("committing offsets", count, () -> offsets.commitAll(new LatencyRecorder(), steps.progress()));
        UsageWindow.Usage usage = window.stop();
        line.put("offsets", count)
                .put("offsetsPerS", count / usage.seconds())
                .put("cpuMicrosPerOffset", usage.brokerCpuSeconds() * 1e6 / count);
        steps.run("killing the coordinator", () -> {
            offsets.verifySample();
            int node = offsets.coordinatorId();
            long killedNs = System.nanoTime();
            cluster.kill(node);
            offsets.verifySample();
            line.put("failoverMs", (System.nanoTime() - killedNs) / 1e6);
        });
    }

    /** Avoids the active controller, whose election would hide the coordinator's load time. */
    private GroupOffsets chooseGroup() throws InterruptedException {
        try (Admin admin = target.brokers().admin()) {
            int controller = AdminCalls.activeController(admin);
            for (int number = 0; ; number++) {
                var offsets = new GroupOffsets(fleet.router, new Retries(options.limit(), FAILOVER_RETRY_MS), number);
                if (offsets.coordinatorId() != controller) {
                    return offsets;
                }
            }
        }
    }

    /** Stops records from expiring while they are verified, and returns the time by which that applies. */
    private long suspendRetention() throws StepFailed {
        if (fleet.cleanup.expires()) {
            steps.run("suspending retention", () -> setRetentionMs(-1));
        }
        return System.currentTimeMillis() + PROPAGATION_MS;
    }

    private void verify(ResultLine line, long suspendedMs) throws StepFailed {
        line.put("verifySeconds", steps.run("verifying every partition", topics.partitions(), () -> {
            long wanted = fleet.cleanup.liveRecords(fleet.ledger, topics.partitions(), suspendedMs);
            long good = fleet.reader.verify(fleet.cleanup.firstLiveSecond(suspendedMs), steps.progress());
            line.put("acknowledged", fleet.records()).put("wanted", wanted).put("good", good);
            if (good != wanted && !(fleet.cleanup.compacts() && fleet.cleanup.expires())) {
                throw new KafkaException(
                        "read " + good + " of " + wanted + " acknowledged records that must be retained");
            }
            if (fleet.cleanup.expires()) {
                setRetentionMs(fleet.cleanup.retentionMs());
            }
        }));
    }

    private void setRetentionMs(long retentionMs) {
        topics.configure(target.brokers(), Map.of("retention.ms", Long.toString(retentionMs)));
    }

    /** Deletes the topics, and with them the committed offsets. */
    void deleteTopics() throws StepFailed {
        group.ifPresent(FleetGroup::close);
        steps.run("deleting the topics", () -> {
            try (Admin admin = target.brokers().admin()) {
                topics.delete(admin);
            }
        });
    }

    private List<Long> pids() {
        return target.nodes().map(nodes -> nodes.cluster().pids()).orElse(List.of());
    }

    @Override
    public void close() {
        group.ifPresent(FleetGroup::close);
        fleet.close();
    }
}
