package io.braid.perf.groups;

import io.braid.perf.measure.BrokerOptions;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf groups rebalance}: measures rebalance time. */
@Command(
        name = "rebalance",
        description = "Measure rebalance time when all members join, when one more joins, and when one leaves. Also"
                + " reports broker CPU while the group is stable.")
final class RebalanceCommand extends PerfCommand {
    private static final long LIMIT_MS = 180_000;

    @Mixin
    private BrokerOptions options;

    @Option(names = "--members", defaultValue = "20", description = "Initial members (default: ${DEFAULT-VALUE}).")
    private int members;

    @Option(
            names = "--partitions",
            defaultValue = "1000",
            description = "Partitions of the subscribed topic (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(
            names = "--protocol",
            paramLabel = "consumer|classic",
            defaultValue = "consumer",
            description = "Group protocol; consumer is KIP-848 (default: ${DEFAULT-VALUE}).")
    private String protocol;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            description = "Time to observe the stable group (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Override
    public Integer call() throws Exception {
        require(
                members >= 1 && partitions > members && seconds >= 1,
                "--members and --seconds must be at least 1, and --partitions must exceed --members");
        require(Stream.of("consumer", "classic").anyMatch(protocol::equals), "--protocol must be consumer or classic");
        String run = "rebalance-" + Long.toString(System.nanoTime(), 36);
        List<MeasuredMember> group = new ArrayList<>();
        Map<String, Object> client = client(run);
        try (Admin admin = Admin.create(client)) {
            ResultLine line = options.line("groups-rebalance", admin)
                    .put("members", members)
                    .put("partitions", partitions)
                    .put("protocol", protocol);
            admin.createTopics(List.of(new NewTopic(run, Optional.of(partitions), Optional.empty())))
                    .all()
                    .get(60, TimeUnit.SECONDS);
            try {
                measure(group, client, run, line);
            } finally {
                for (MeasuredMember member : group) {
                    member.leave();
                }
            }
            admin.deleteTopics(List.of(run)).all().get(60, TimeUnit.SECONDS);
            print(line);
        }
        return 0;
    }

    private Map<String, Object> client(String group) {
        Map<String, Object> client = options.brokers().forKafka();
        client.put("group.id", group);
        client.put("group.protocol", protocol);
        client.put("enable.auto.commit", "false");
        client.put("auto.offset.reset", "earliest");
        return client;
    }

    private void measure(List<MeasuredMember> group, Map<String, Object> client, String topic, ResultLine line)
            throws InterruptedException, IOException {
        AssignmentTracker shares = new AssignmentTracker(partitions);
        long startedNs = System.nanoTime();
        for (int i = 0; i < members; i++) {
            group.add(new MeasuredMember(i, client, topic, shares));
        }
        line.put("joinMs", settled(shares, group, startedNs, "all members to join"));

        UsageWindow window = UsageWindow.start(options.pids());
        double before = heartbeats(group);
        TimeUnit.SECONDS.sleep(seconds);
        UsageWindow.Usage usage = window.stop();
        line.put("heartbeatsPerS", (heartbeats(group) - before) / usage.seconds())
                .put("idleCpuPercent", 100 * usage.brokerCpuSeconds() / usage.seconds());

        startedNs = System.nanoTime();
        group.add(new MeasuredMember(members, client, topic, shares));
        line.put("oneJoinsMs", settled(shares, group, startedNs, "one more member to join"));

        startedNs = System.nanoTime();
        group.remove(0).leave();
        line.put("oneLeavesMs", settled(shares, group, startedNs, "one member to leave"));
    }

    private static double settled(
            AssignmentTracker shares, List<MeasuredMember> group, long startedNs, String description)
            throws InterruptedException, IOException {
        boolean good = shares.awaitSettled(LIMIT_MS);
        Optional<RuntimeException> failure = group.stream()
                .map(MeasuredMember::failure)
                .filter(Objects::nonNull)
                .findFirst();
        if (failure.isPresent()) {
            throw new IOException("a member failed while waiting for " + description, failure.get());
        }
        if (!good) {
            throw new IOException("timed out after " + LIMIT_MS / 1000 + " s waiting for " + description);
        }
        return (System.nanoTime() - startedNs) / 1e6;
    }

    private static double heartbeats(List<MeasuredMember> group) {
        return group.stream().mapToDouble(MeasuredMember::heartbeats).sum();
    }
}
