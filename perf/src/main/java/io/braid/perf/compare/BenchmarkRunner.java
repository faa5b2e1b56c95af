package io.braid.perf.compare;

import io.braid.perf.measure.IdleMachine;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.PerfProcess;
import io.braid.perf.nodes.TlsFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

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

    /** A broker's nodes, their directory, and the arguments that a client needs to connect. */
    private record Running(LocalCluster nodes, Path directory, List<String> access) {}

    private final Map<String, Running> running = new HashMap<>();
    private final Setup setup;
    private final ResultFile raw;
    private final PerfProcess tool;
    private final PrintWriter progress;

    BenchmarkRunner(Setup setup, ResultFile raw, PerfProcess tool, PrintWriter progress) {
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
        int failed = 0;
        for (Session session : sessions) {
            try {
                if (session.keepNodes()) {
                    for (Workload workload : session.workloads()) {
                        failed += run(session, wanted.and(workload::equals));
                    }
                } else {
                    failed += run(session, wanted);
                }
            } finally {
                stopNodes();
            }
        }
        return failed;
    }

    private int run(Session session, Predicate<Workload> wanted) throws IOException, InterruptedException {
        int failed = 0;
        for (int round = 1; round <= setup.rounds(); round++) {
            for (String broker : setup.brokers()) {
                List<Workload> open = open(session, wanted, broker, round);
                if (!open.isEmpty()) {
                    failed += session.nodes() == 0 || broker.equals(Workload.LIMIT)
                            ? own(session, open, broker, round)
                            : withNodes(session, open, broker, round);
                }
            }
        }
        return failed;
    }

    private List<Workload> open(Session session, Predicate<Workload> wanted, String broker, int round) {
        return session.workloads().stream()
                .filter(wanted)
                .filter(workload -> workload.brokers().contains(broker))
                .filter(workload -> !raw.isDone(workload, broker, round))
                .toList();
    }

    private int withNodes(Session session, List<Workload> open, String broker, int round)
            throws IOException, InterruptedException {

        Running cluster = running.containsKey(broker) ? running.get(broker) : startAndWarmUp(session, broker, round);
        int failed = 0;
        for (Workload workload : open) {
            List<String> arguments = naming(cluster.nodes(), broker, cluster.access(), workload.arguments());
            Collections.replaceAll(
                    arguments, Workloads.DATA, cluster.directory().toString());
            failed += one(workload, broker, round, cluster.nodes().pids(), arguments);
        }
        if (!session.keepNodes()) {
            stopNodes();
        }
        return failed;
    }

    private Running startAndWarmUp(Session session, String broker, int round) throws IOException, InterruptedException {
        say(broker + ": starting " + session.name());
        Path directory = Files.createTempDirectory("braid-compare-");
        Optional<TlsFiles> tls = session.tls() ? Optional.of(TlsFiles.generate(directory)) : Optional.empty();
        LocalCluster nodes = cluster(
                        session,
                        broker,
                        directory,
                        tls.map(TlsFiles::nodeSettings).orElse(Map.of()))
                .killOnExit();
        List<String> access = tls.map(
                        files -> List.of("--command-config", files.client().toString()))
                .orElse(List.of());
        Running cluster = new Running(nodes, directory, access);
        running.put(broker, cluster);
        start(session, nodes, broker, round);
        for (List<String> warmUp : session.warmUp()) {
            tool.run(naming(nodes, broker, access, warmUp));
        }
        return cluster;
    }

    private void stopNodes() throws IOException {
        for (Running cluster : running.values()) {
            cluster.nodes().close();
            Directories.remove(cluster.directory());
        }
        running.clear();
    }

    private LocalCluster cluster(Session session, String broker, Path directory, Map<String, String> tls)
            throws IOException, InterruptedException {
        Map<String, String> all = nodeSettings(session, broker);
        all.putAll(tls);
        Path installation = setup.installations().get(broker);
        return broker.equals(Workload.KAFKA)
                ? KafkaNodes.cluster(new KafkaNodes.Setup(installation, directory, session.nodes(), heap(session), all))
                : BraidNodes.cluster(
                        new BraidNodes.Setup(installation, directory, session.nodes(), heap(session), all));
    }

    private static Map<String, String> nodeSettings(Session session, String broker) {
        Map<String, String> all = new TreeMap<>(session.settings());
        if (broker.equals(Workload.KAFKA)) {
            all.putAll(session.kafkaSettings());
        }
        return all;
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
        nodeSettings(session, broker).forEach((key, value) -> all.add(key + "=" + value));
        if (session.tls()) {
            all.add("ssl.enabled.protocols=TLSv1.3");
        }
        return new ResultLine("settings")
                .put("name", session.name() + " of " + (broker.equals(Workload.KAFKA) ? "Apache Kafka" : "Braid"))
                .put("broker", broker)
                .put("settings", all);
    }

    private int own(Session session, List<Workload> open, String broker, int round)
            throws IOException, InterruptedException {
        int failed = 0;
        for (Workload workload : open) {
            List<String> arguments = new ArrayList<>(workload.arguments());
            arguments.addAll(broker.equals(Workload.LIMIT) ? List.of("--limit") : List.of("--heap", heap(session)));
            if (broker.equals(Workload.KAFKA)) {
                arguments.addAll(List.of(
                        "--broker",
                        broker,
                        "--kafka-home",
                        setup.installations().get(broker).toString()));
                nodeSettings(session, broker)
                        .forEach((key, value) -> arguments.addAll(List.of("--set", key + "=" + value)));
            }
            failed += one(workload, broker, round, List.of(), arguments);
        }
        return failed;
    }

    private static List<String> naming(LocalCluster nodes, String broker, List<String> access, List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(access);
        all.addAll(List.of("--bootstrap", nodes.bootstrap(), "--broker", broker, "--pid"));
        all.add(nodes.pids().stream().map(String::valueOf).collect(Collectors.joining(",")));
        return all;
    }

    /** Runs one workload and returns 1 if it failed, or 0 otherwise. */
    private int one(Workload workload, String broker, int round, List<Long> pids, List<String> arguments)
            throws IOException, InterruptedException {
        double before = IdleMachine.await(pids, setup.patience());
        if (before >= IdleMachine.BUSY_PERCENT) {
            say("warning: the machine is busy; other processes use " + Math.round(before) + "% of a core");
        }
        say(broker + ", round " + round + ": " + workload.name() + ": " + workload.title());
        PerfProcess.Outcome outcome = tool.run(arguments);
        List<ResultLine> lines = new ArrayList<>();
        for (Map<String, Object> parsed : outcome.lines()) {
            lines.add(quick(new ResultLine(String.valueOf(parsed.get("workload")))
                    .putAll(parsed)
                    .put("case", caseOf(workload))
                    .put("title", workload.title())
                    .put("command", workload.command())
                    .put("round", round)
                    .put("otherCpuPercentBefore", before)));
        }
        if (outcome.problem().isEmpty() && !lines.isEmpty()) {
            raw.addDone(workload, broker, round, lines);
            return 0;
        }
        String problem = outcome.problem().isEmpty() ? "the command printed no result" : outcome.problem();
        say(workload.name() + " failed: " + problem);
        raw.add(List.of(new ResultLine("failed")
                .put("case", workload.name())
                .put("title", workload.title())
                .put("command", workload.command())
                .put("round", round)
                .put("broker", broker)
                .put("problem", problem)));
        return 1;
    }

    /** Returns the case name, which is the same for both client libraries. */
    private static String caseOf(Workload workload) {
        return workload.name().replace("-own-client", "");
    }

    private ResultLine quick(ResultLine line) {
        return setup.quick() ? line.put("quick", true) : line;
    }

    private void say(String description) {
        progress.println("compare: " + description);
        progress.flush();
    }
}
