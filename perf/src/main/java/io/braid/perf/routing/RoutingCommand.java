package io.braid.perf.routing;

import io.braid.client.producer.Producer;
import io.braid.perf.routing.RoutingClient.Load;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf routing}. Exits with 1 if a record fails or the metadata watch misses a leader change. */
@Command(
        name = "routing",
        subcommands = {StrategiesCommand.class},
        description = {
            "Compare three ways to discover new leaders under load: on errors (as Kafka clients do), by"
                    + " periodic refresh, and with the metadata watch.",
            "Starts three nodes and reads the time of each leader change from their logs. Prints one JSON"
                    + " line per mode to standard output and a table to standard error."
        })
public final class RoutingCommand extends RoutingExperiment {

    @Option(
            names = "--way",
            paramLabel = "error|periodic|watch,...",
            split = ",",
            defaultValue = "error,periodic,watch",
            description = "Modes to run, in order.")
    private List<String> ways = new ArrayList<>();

    @Option(
            names = "--kind",
            paramLabel = "elect|stop|kill",
            description = "Cause of leader changes: elections, SIGTERM or SIGKILL.")
    private String kind = "elect";

    @Option(names = "--changes", paramLabel = "N", description = "Elections or node restarts per mode.")
    private int changes = 60;

    @Option(names = "--pause-ms", description = "Pause after each change.")
    private long pauseMs = 300;

    @Option(names = "--interval-ms", description = "Refresh interval of the periodic mode.")
    private long intervalMs = 1_000;

    @Option(names = "--rate", description = "Records per second.")
    private int rate = 2_000;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Warm-up time per mode.")
    private int warmUpSeconds = 10;

    @Override
    boolean run(Path directory) throws IOException, InterruptedException {
        require(changes >= 1 && partitions >= 1 && rate >= 1, "--changes, --partitions and --rate must be at least 1");
        require(
                pauseMs >= 0 && intervalMs >= 1 && warmUpSeconds >= 0 && size >= 0,
                "--pause-ms, --warm-up and --size must be at least 0, and --interval-ms at least 1");
        List<RoutingMode> chosen = ways.stream()
                .map(way -> choose(
                        way.toLowerCase(Locale.ROOT),
                        RoutingMode::text,
                        List.of(RoutingMode.ERROR, RoutingMode.PERIODIC, RoutingMode.WATCH)))
                .toList();
        LeaderChangeKind how =
                choose(kind.toLowerCase(Locale.ROOT), LeaderChangeKind::text, List.of(LeaderChangeKind.values()));
        List<RoutingComparison> results = new ArrayList<>();
        try (RoutingCluster cluster = RoutingCluster.of(directory, heap, partitions)) {
            log("starting three nodes");
            cluster.start();
            for (int i = 0; i < chosen.size(); i++) {
                results.add(run(cluster, chosen.get(i), how, i + 1));
            }
        }
        err().println(RoutingComparison.tableHead());
        results.forEach(result -> err().println(result.tableRow()));
        return results.stream().allMatch(RoutingComparison::good);
    }

    private RoutingComparison run(RoutingCluster cluster, RoutingMode way, LeaderChangeKind how, int turn)
            throws IOException, InterruptedException {
        log("" + way.text() + ", " + changes + " x " + how.text());
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        EpochArrivalTimes arrivals = new EpochArrivalTimes(cluster.topic(), partitions);
        Producer<byte[], byte[]> producer = RoutingClient.builder(cluster, way, client -> {
                    client.routingListener(arrivals);
                    if (way == RoutingMode.PERIODIC) {
                        client.metadataMaxAge(Duration.ofMillis(intervalMs));
                    }
                })
                .metrics(registry)
                .build();
        DoubleSupplier retries = () -> registry.counter("braid.producer.retries", "client.id", "routing-" + way.text())
                .count();
        Load load = new Load(partitions, rate, size);
        List<LeaderChange> observed = new ArrayList<>();
        AtomicLong retried = new AtomicLong();
        SteadyLoad sent;
        try (RoutingClient client = new RoutingClient(cluster, load, producer)) {
            sent = client.during(() -> {
                TimeUnit.SECONDS.sleep(warmUpSeconds);
                double retriesBefore = retries.getAsDouble();
                long fromMs = System.currentTimeMillis();
                how.make(cluster, changes, turn, pauseMs);
                long toMs = System.currentTimeMillis();
                TimeUnit.MILLISECONDS.sleep(how.aroundMs());
                retried.set(Math.round(retries.getAsDouble() - retriesBefore));
                observed.addAll(cluster.changes(fromMs, toMs));
            });
        }
        RoutingComparison comparison =
                new RoutingComparison(way, observed, arrivals, sent, how.aroundMs(), retried.get());
        print(comparison.put(
                line(load).put("kind", how.text()).put("intervalMs", way == RoutingMode.PERIODIC ? intervalMs : 0)));
        return comparison;
    }
}
