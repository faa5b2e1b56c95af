package io.braid.perf.compare;

import io.braid.perf.measure.IdleMachine;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeSetup;
import io.braid.perf.nodes.PerfProcess;
import io.braid.perf.nodes.Testbed;
import io.braid.perf.nodes.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the workloads and appends their result lines to a file. The brokers alternate: after each workload if
 * their nodes keep running, and otherwise after each round of a session. Owned by one thread.
 */
final class BenchmarkRunner {
    private static final long MS = 1_000_000;

    /**
     * The settings of a comparison.
     *
     * @param installations the path of bin/braid, or the directory with the Apache Kafka jars, by broker
     * @param heap the heap size per node, if it overrides the session's
     * @param quick whether to mark the results as a quick run
     * @param patience the maximum wait for the machine to become idle
     * @param brokers the brokers to run, in order
     * @param rounds the number of rounds of every workload
     */
    record Setup(
            Map<String, Path> installations,
            Optional<String> heap,
            boolean quick,
            Duration patience,
            List<String> brokers,
            int rounds) {}

    /** A broker's nodes, and the arguments that a client needs to use them. */
    private record Running(Testbed nodes, List<String> access) {}

    private final Map<String, Running> running = new HashMap<>();
    private final Setup setup;
    private final ResultFile raw;
    private final PerfProcess tool;
    private final Consumer<String> progress;

    private int failed;

    BenchmarkRunner(Setup setup, ResultFile raw, PerfProcess tool, Consumer<String> progress) {
        this.setup = setup;
        this.raw = raw;
        this.tool = tool;
        this.progress = progress;
    }

    /**
     * Runs the selected workloads that have not completed yet.
     *
     * @return the number of failed workloads
     */
    int run(List<Session> sessions, Predicate<Workload> wanted) throws IOException, InterruptedException {
        for (Session session : sessions) {
            List<Workload> selected = Results.where(session.workloads(), wanted);
            try {
                for (List<Workload> together :
                        session.keepNodes() ? selected.stream().map(List::of).toList() : List.of(selected)) {
                    alternate(session, together);
                }
            } finally {
                stopNodes();
            }
        }
        return failed;
    }

    private void alternate(Session session, List<Workload> workloads) throws IOException, InterruptedException {
        for (int round = 1; round <= setup.rounds(); round++) {
            for (String broker : setup.brokers()) {
                for (Workload workload : workloads) {
                    if (workload.brokers().contains(broker) && !raw.isDone(workload, broker, round)) {
                        measure(session, workload, broker, round);
                    }
                }
                if (!session.keepNodes()) {
                    stopNodes();
                }
            }
        }
    }

    private void measure(Session session, Workload workload, String broker, int round)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(workload.arguments());
        List<Long> pids = List.of();
        if (broker.equals(Workload.LIMIT)) {
            arguments.add("--limit");
        } else if (session.nodes() > 0) {
            Running cluster =
                    running.containsKey(broker) ? running.get(broker) : startAndWarmUp(session, broker, round);
            arguments.addAll(cluster.access());
            Collections.replaceAll(
                    arguments,
                    Workloads.DATA,
                    cluster.nodes().setup().directory().toString());
            pids = cluster.nodes().pids();
        } else {
            arguments.add("--heap=" + heap(session));
            if (broker.equals(Workload.KAFKA)) {
                arguments.addAll(List.of(
                        "--broker=kafka",
                        "--kafka-home=" + setup.installations().get(broker)));
                session.settings(broker).forEach((key, value) -> arguments.add("--set=" + key + "=" + value));
            }
        }
        runCommand(workload, broker, round, pids, arguments);
    }

    private Running startAndWarmUp(Session session, String broker, int round) throws IOException, InterruptedException {
        progress.accept(broker + ": starting " + session.name());
        Path directory = Files.createTempDirectory("braid-compare-");
        Map<String, String> settings = session.settings(broker);
        List<String> access = new ArrayList<>();
        if (session.tls()) {
            TlsFiles tls = TlsFiles.generate(directory);
            settings.putAll(tls.nodeSettings());
            access.add("--command-config=" + tls.client());
        }
        Testbed nodes = cluster(session, broker, directory, settings);
        nodes.own(directory);
        running.put(broker, new Running(nodes, access));
        start(session, nodes, broker, round);
        access.addAll(List.of("--bootstrap=" + nodes.bootstrap(), "--broker=" + broker));
        access.add(nodes.pids().stream().map(String::valueOf).collect(Collectors.joining(",", "--pid=", "")));
        for (List<String> warmUp : session.warmUp()) {
            tool.run(Stream.concat(warmUp.stream(), access.stream()).toList());
        }
        return running.get(broker);
    }

    private void stopNodes() {
        running.values().forEach(cluster -> cluster.nodes().close());
        running.clear();
    }

    private Testbed cluster(Session session, String broker, Path directory, Map<String, String> all)
            throws IOException, InterruptedException {
        Path installation = setup.installations().get(broker);
        return broker.equals(Workload.KAFKA)
                ? Testbed.kafka(installation, directory, session.nodes(), heap(session), all)
                : Testbed.braid(new NodeSetup(installation, directory, session.nodes(), heap(session), all));
    }

    private String heap(Session session) {
        return setup.heap().orElse(session.heap());
    }

    /** Starts the nodes. Once per round, also records the startup time of a single node. */
    private void start(Session session, LocalCluster nodes, String broker, int round)
            throws IOException, InterruptedException {
        Workload start = Workload.both("start", "node startup with an empty data directory", "start");
        IdleMachine.await(List.of(), setup.patience());
        long startedNs = System.nanoTime();
        nodes.start();
        if (session.nodes() == 1 && !session.tls() && !raw.isDone(start, broker, round)) {
            ResultLine line = new ResultLine("start")
                    .put("case", start.name())
                    .put("title", start.title())
                    .put("round", round)
                    .put("broker", broker)
                    .put("readyMs", (System.nanoTime() - startedNs) / MS)
                    .putAll(ProcessStats.process(nodes.pid(1)));
            raw.addDone(start, broker, round, List.of(quick(line)));
        }
        if (round == 1) {
            raw.add(List.of(settings(session, broker)));
        }
    }

    private ResultLine settings(Session session, String broker) {
        List<String> all = new ArrayList<>(List.of("heap=" + heap(session)));
        session.settings(broker).forEach((key, value) -> all.add(key + "=" + value));
        if (session.tls()) {
            all.add("ssl.enabled.protocols=TLSv1.3");
        }
        return new ResultLine("settings")
                .put("name", session.name() + " of " + (broker.equals(Workload.KAFKA) ? "Apache Kafka" : "Braid"))
                .put("broker", broker)
                .put("settings", all);
    }

    private void runCommand(Workload workload, String broker, int round, List<Long> pids, List<String> arguments)
            throws IOException, InterruptedException {
        double before = IdleMachine.await(pids, setup.patience());
        if (before >= IdleMachine.BUSY_PERCENT) {
            progress.accept("warning: the machine is busy; other processes use " + Math.round(before) + "% of a core");
        }
        progress.accept(broker + ", round " + round + ": " + workload.name() + ": " + workload.title());
        PerfProcess.Outcome outcome = tool.run(arguments);
        List<ResultLine> lines = new ArrayList<>();
        for (Map<String, Object> parsed : outcome.lines()) {
            lines.add(quick(workload.describe(new ResultLine(parsed), round).put("otherCpuPercentBefore", before)));
        }
        if (outcome.problem().isEmpty() && !lines.isEmpty()) {
            raw.addDone(workload, broker, round, lines);
            return;
        }
        String problem = outcome.problem().isEmpty() ? "the command printed no result" : outcome.problem();
        progress.accept(workload.name() + " failed: " + problem);
        ResultLine failure = workload.describe(new ResultLine("failed"), round).put("case", workload.name());
        raw.add(List.of(failure.put("broker", broker).put("problem", problem)));
        failed++;
    }

    private ResultLine quick(ResultLine line) {
        return setup.quick() ? line.put("quick", true) : line;
    }
}
