package io.braid.perf.routing;

import io.braid.client.producer.Producer;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.Acknowledgments;
import io.braid.perf.measure.load.BraidLoadProducer;
import io.braid.perf.measure.load.LoadProducer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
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

    @Range(min = 0)
    @Option(names = "--pause-ms", description = "Pause after each change.")
    private long pauseMs = 300;

    @Option(names = "--interval-ms", description = "Refresh interval of the periodic mode.")
    private long intervalMs = 1_000;

    @Option(names = "--rate", description = "Records per second.")
    private int rate = 2_000;

    @Range(min = 0)
    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Warm-up time per mode.")
    private int warmUpSeconds = 10;

    @Override
    protected void run() throws Exception {
        List<RoutingMode> known = List.of(RoutingMode.ERROR, RoutingMode.PERIODIC, RoutingMode.WATCH);
        List<RoutingMode> chosen = ways.stream()
                .map(way -> choose(way.toLowerCase(Locale.ROOT), RoutingMode::text, known))
                .toList();
        LeaderChangeKind how =
                choose(kind.toLowerCase(Locale.ROOT), LeaderChangeKind::text, List.of(LeaderChangeKind.values()));
        List<ResultLine> results = new ArrayList<>();
        startCluster(false);
        for (RoutingMode way : chosen) {
            results.add(measure(way, how, results.size() + 1));
        }
        err().println(table("routing table", "way", results));
    }

    private ResultLine measure(RoutingMode way, LeaderChangeKind how, int turn) throws Exception {
        log(way.text() + ", " + changes + " x " + how.text());
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        EpochArrivalTimes arrivals = new EpochArrivalTimes(cluster.topic(), partitions);
        Producer<byte[], byte[]> producer = builder(way, client -> {
                    client.routingListener(arrivals);
                    if (way == RoutingMode.PERIODIC) {
                        client.metadataMaxAge(Duration.ofMillis(intervalMs));
                    }
                })
                .metrics(registry)
                .build();
        DoubleSupplier retries = () -> registry.counter("braid.producer.retries", "client.id", "routing-" + way.text())
                .count();

        List<LeaderChange> observed = new ArrayList<>();
        AtomicLong retried = new AtomicLong();
        Acknowledgments sent;
        try (LoadProducer client = new BraidLoadProducer(producer)) {
            sent = sendDuring(client, rate, () -> {
                TimeUnit.SECONDS.sleep(warmUpSeconds);
                double retriesBefore = retries.getAsDouble();
                long fromMs = System.currentTimeMillis();
                how.make(cluster, changes, turn, pauseMs);
                long toMs = System.currentTimeMillis();
                TimeUnit.MILLISECONDS.sleep(how.aroundMs);
                retried.set(Math.round(retries.getAsDouble() - retriesBefore));
                observed.addAll(cluster.changes(fromMs, toMs));
            });
        }
        RoutingComparison comparison =
                new RoutingComparison(way, observed, arrivals, sent, how.aroundMs, retried.get());
        ResultLine line =
                line(rate).put("kind", how.text()).put("intervalMs", way == RoutingMode.PERIODIC ? intervalMs : 0);
        print(comparison.put(line));
        check(comparison.good());
        return line;
    }
}
