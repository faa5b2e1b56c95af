package io.braid.perf.pipeline;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadTopics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The client process of {@link PipelineCommand}: runs one scenario on existing topics, and prints its measurements. */
@Command(name = "pipeline-clients", hidden = true, description = "Run the clients of one pipeline scenario.")
public final class PipelineClientsCommand extends PerfCommand {
    static final String VIEW = "view";

    private static final int SAMPLED_OFFSETS = 100;
    private static final int BACKLOG_PASSES = 2;

    /** Long enough that records are written to the partitions that an event affects. */
    private static final long AFTER_EVENT_MS = 1_000;

    @Parameters
    private Scenario scenario;

    @Option(names = "--client", required = true)
    private ClientKind client;

    @Option(names = "--bootstrap", required = true)
    private String bootstrap;

    @Option(names = "--partitions", required = true)
    private int partitions;

    @Option(names = "--pid", required = true)
    private List<Long> pids;

    @Option(names = "--group-prefix")
    private String groupPrefix = "pipeline";

    @Option(names = "--kill", description = "The id of the node that failover kills.")
    private int killedNode;

    @Mixin
    private PipelineOptions options = new PipelineOptions();

    private final ResultLine line = new ResultLine("pipeline");
    private LoadTopics topics;

    @Override
    public Integer call() throws Exception {
        topics = PipelineOptions.topics(client, scenario, partitions);
        try (Source source = new Source(client, Brokers.at(bootstrap), topics)) {
            if (scenario == Scenario.BACKLOG) {
                backlog(source);
            } else {
                underLoad(source);
            }
            line.put("records", source.sent());
        } finally {
            print(line); // A failed run keeps its earlier measurements.
        }
        return 0;
    }

    private void underLoad(Source source) throws Exception {
        source.write(1); // Keeps the producer's startup out of the first record's time.
        long startedNs = System.nanoTime();
        try (Groups groups =
                groups(groupPrefix, scenario == Scenario.PATTERN ? List.of(topics.prefix() + "-.*") : topics.names())) {
            if (scenario == Scenario.REBALANCE) {
                commitEveryPartition(source, groups);
            }
            long warmNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.warmUpSeconds);
            source.start(options.rate);
            if (scenario == Scenario.STEADY || scenario == Scenario.PATTERN) {
                groups.awaitFirstRecord();
                line.put("firstRecordMs", (System.nanoTime() - startedNs) / 1e6);
            }
            groups.awaitMembers();
            TimeUnit.NANOSECONDS.sleep(warmNs - System.nanoTime());
            groups.awaitRecords(source.sent());
            switch (scenario) {
                case REBALANCE -> rebalance(source, groups);
                case FAILOVER ->
                    event(
                            "kill",
                            source,
                            groups,
                            () -> ProcessHandle.of(pids.get(killedNode - 1))
                                    .orElseThrow()
                                    .destroyForcibly());
                default -> steady(source, groups);
            }
            source.stop();
            groups.awaitRecords(source.sent());
            if (scenario == Scenario.PATTERN) {
                newTopic(source, groups);
            }
            line.put("duplicates", groups.duplicates());
            if (scenario.nodes() == 1) {
                // The members must still be connected, because their fetch sessions end with their connections.
                line.put("heapAfterGcBytes", ProcessStats.heapAfterGc(pids.get(0)));
            }
        }
    }

    private void commitEveryPartition(Source source, Groups groups) throws Exception {
        source.fill(partitions);
        groups.awaitRecords(source.sent());
        int stride = Math.max(1, partitions / SAMPLED_OFFSETS);
        groups.awaitOffsets(IntStream.iterate(partitions - 1, index -> index >= 0, index -> index - stride)
                .mapToObj(topics::at)
                .toList());
    }

    private void steady(Source source, Groups groups) throws Exception {
        LatencyRecorder latencies = groups.measure();
        UsageWindow window = UsageWindow.start(pids);
        long before = source.sent();
        TimeUnit.SECONDS.sleep(options.seconds);
        long records = source.sent() - before;
        UsageWindow.Usage usage = window.stop();
        usage.putInto(line.put("recordsPerS", records / usage.seconds()), records, records * Source.RECORD_BYTES);
        groups.awaitRecords(before + records);
        latencies.putInto(line, "");
    }

    /** Reports the time from the creation of a topic until every group has its first record. */
    private void newTopic(Source source, Groups groups) throws Exception {
        try (Admin admin = Brokers.at(bootstrap).admin()) {
            AdminCalls.create(admin, new NewTopic(topics.topic(partitions), 1, (short) 1));
            long createdNs = System.nanoTime();
            source.writeToNextTopic();
            groups.awaitRecords(source.sent());
            line.put("newTopicMs", (System.nanoTime() - createdNs) / 1e6);
        }
    }

    private void rebalance(Source source, Groups groups) throws Exception {
        event("join", source, groups, groups::addMember);
        event("leave", source, groups, groups::removeMember);
        event("restart", source, groups, () -> {
            groups.removeMember();
            groups.addMember();
        });
    }

    /** Reports the highest latency from an event until the groups have caught up, which is the longest pause in delivery. */
    private void event(String name, Source source, Groups groups, Runnable event) throws Exception {
        LatencyRecorder latencies = groups.measure();
        event.run();
        groups.awaitMembers();
        Thread.sleep(AFTER_EVENT_MS);
        groups.awaitRecords(source.sent());
        groups.awaitRecords(source.sent()); // The records that were written during the pause.
        line.put(name + "MaxMs", latencies.percentileMs(100));
    }

    /** Alternates the topics and the view, so that neither reader is measured only before the JIT compiler has run. */
    private void backlog(Source source) throws Exception {
        source.write(options.records);
        List<Double> direct = new ArrayList<>();
        List<Double> view = new ArrayList<>();
        for (int pass = 0; pass < BACKLOG_PASSES; pass++) {
            if (client == ClientKind.BRAID) {
                view.add(readBacklog(VIEW + pass, List.of(VIEW)));
            }
            direct.add(readBacklog(groupPrefix + pass, topics.names()));
        }
        line.put("passSeconds", direct).put("recordsPerS", options.records / Collections.min(direct));
        if (!view.isEmpty()) {
            line.put("viewPassSeconds", view)
                    .put("viewRecordsPerS", options.records / Collections.min(view))
                    .put("speedOfView", Collections.min(view) / Collections.min(direct));
        }
    }

    /** Returns the seconds from the start of new groups until they have every record. */
    private double readBacklog(String prefix, List<String> names) throws Exception {
        long startedNs = System.nanoTime();
        try (Groups groups = groups(prefix, names)) {
            groups.awaitRecords(options.records);
            return (System.nanoTime() - startedNs) / 1e9;
        }
    }

    private Groups groups(String prefix, List<String> names) {
        return new Groups(client, Brokers.at(bootstrap), prefix, names, options);
    }
}
