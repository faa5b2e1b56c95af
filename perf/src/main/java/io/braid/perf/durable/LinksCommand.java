package io.braid.perf.durable;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.OneOf;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Wait;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeSetup;
import io.braid.perf.nodes.Ports;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf links}: measures replication among three nodes that are a zone or a region apart. */
@Command(
        name = "links",
        description =
                "Measure round trips and throughput of three nodes behind links of 2 and 40 ms, beside Apache Kafka."
                        + " Braid fsyncs, and Kafka does not.")
public final class LinksCommand extends AlternatingBenchmark {
    private static final int ZONE_MS = 2;
    private static final int REGION_MS = 40;
    private static final int PRODUCERS = 3;
    private static final int RECORD_BYTES = 10_000;
    private static final Duration MOVE = Duration.ofMinutes(5);

    /** The nodes bind to this address, and the relays to the one that the nodes advertise. */
    private static final String HIDDEN = "127.0.0.2";

    @OneOf({"trips", "producers", "replica"})
    @Option(
            names = "--only",
            paramLabel = "SCENARIO",
            description = {
                "trips: round trips of an acks=all write, beside 200 writes per second.",
                "producers: three producers on 12 partitions, at full speed.",
                "replica: a new replica of one partition with --mb."
            })
    private Optional<String> only = Optional.empty();

    @Option(names = "--mb", description = "Size of the partition in the scenario replica.")
    private int mb = 500;

    private final DelayedLinks links = new DelayedLinks();
    private final Map<String, Testbed> clusters = new LinkedHashMap<>();

    /** Measures a topic once. */
    private interface Load {
        double measure(Testbed cluster, LoadTopics topic) throws Exception;
    }

    @Override
    protected void run() throws Exception {
        defer(links::close);
        Map<String, String> settings = new HashMap<>(Map.of("flush", "group"));
        settings.putAll(nodes.settings);
        NodeSetup braid = new NodeSetup(BraidNodes.command(), newDirectory(), 3, nodes.heap, settings);
        start("braid", BraidNodes.cluster(braid, (node, kind) -> kind == Ports.GATEWAY ? "" : HIDDEN));
        if (kafkaHome.isPresent()) {
            start(
                    "kafka",
                    KafkaNodes.cluster(
                            new NodeSetup(kafkaHome.get(), newDirectory(), 3, nodes.heap, Map.of()), node -> HIDDEN));
        }
        scenario(
                "producers",
                "mbPerS",
                12,
                3,
                List.of(ZONE_MS, REGION_MS),
                (cluster, topic) -> Writes.mbPerS(bulk(cluster), topic, RECORD_BYTES, PRODUCERS, seconds));
        scenario("trips", "roundTrips", 1, 3, List.of(REGION_MS), this::roundTrips);
        scenario("replica", "mbPerS", 1, 2, List.of(ZONE_MS, REGION_MS), this::newReplica);
        printTable();
    }

    private void start(String name, LocalCluster stopped) throws IOException {
        Testbed cluster = new Testbed(stopped);
        defer(cluster::close);
        for (int node : cluster.setup().ids()) {
            for (int kind : List.of(Ports.KAFKA, Ports.CONTROLLER, Ports.RAFT, Ports.BROKER)) {
                InetSocketAddress advertised = cluster.ports().socketAddress(node, kind);
                links.relay(advertised, new InetSocketAddress(HIDDEN, advertised.getPort()));
            }
        }
        cluster.start();
        clusters.put(name, cluster);
    }

    private void scenario(String name, String field, int partitions, int replicas, List<Integer> delays, Load load)
            throws Exception {
        if (!only.orElse(name).equals(name)) {
            return;
        }
        List<Case> cases = new ArrayList<>();
        LoadTopics topic = new LoadTopics(name, partitions, partitions, replicas);
        links.roundTripMs(0);
        clusters.forEach((server, cluster) -> {
            topic.createReady(cluster.adminClient(), cluster.brokers());
            if (name.equals("replica")) {
                Feed.fill(bulk(cluster), topic, RECORD_BYTES, (long) (mb * MB / RECORD_BYTES), this::log);
            }
            delays.forEach(ms -> cases.add(new Case(server + ", " + ms + " ms", cluster.pids(), () -> {
                links.roundTripMs(ms);
                return load.measure(cluster, topic);
            })));
        });
        compare(name, field, cases);
    }

    /** A small buffer keeps the final flush short. */
    private static ProducerSettings bulk(Testbed cluster) {
        return ProducerSettings.of(cluster.brokers())
                .with("batch.size", 1_000_000)
                .with("max.request.size", 4 << 20)
                .with("send.buffer.bytes", -1)
                .with("buffer.memory", 48 << 20);
    }

    /** Subtracts the time without a delay, which is processing. */
    private double roundTrips(Testbed cluster, LoadTopics topic) {
        ProducerSettings settings = ProducerSettings.of(cluster.brokers()).with("linger.ms", 0);
        ProducerSettings others = settings.with("acks", 1)
                .with("enable.idempotence", false)
                .with("max.in.flight.requests.per.connection", 20);
        Runnable pause = () ->
                LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toNanos(REGION_MS)));
        try (Driver driver = new Driver()) {
            driver.start(
                    "other writes",
                    () -> others.send(ClientKind.KAFKA, "a write failed", (producer, failures) -> {
                        Feed feed = Feed.even(producer, topic, 100, failures);
                        while (!driver.stopping()) {
                            feed.send(1);
                            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
                        }
                    }));
            double farMs = Writes.p50Ms(settings, topic, seconds, pause);
            links.roundTripMs(ZONE_MS);
            double nearMs = Writes.p50Ms(settings, topic, 1, pause);
            driver.throwIfFailed();
            return (farMs - nearMs) / (REGION_MS - ZONE_MS);
        }
    }

    /** Replaces the follower, and returns the MB/s between a tenth and nine tenths of the copy. */
    private double newReplica(Testbed cluster, LoadTopics topic) throws IOException, InterruptedException {
        Admin admin = cluster.adminClient();
        var partition = AdminCalls.partitions(admin, topic.topic(0)).get(0);
        List<Integer> others = new ArrayList<>(cluster.setup().ids());
        partition.replicas().forEach(replica -> others.remove(/* element */ (Integer) replica.id()));
        List<Integer> target = List.of(partition.leader().id(), others.get(0));
        long before = links.bytes();
        CompletableFuture<Double> rate = CompletableFuture.supplyAsync(() -> {
            long startNs = awaitBytes(before + (long) (0.1 * mb * MB));
            return 0.8 * mb * 1e9 / (awaitBytes(before + (long) (0.9 * mb * MB)) - startNs);
        });
        if (cluster.equals(clusters.get("braid"))) {
            moveShard(cluster, target);
        } else {
            var reassignment = Optional.of(new NewPartitionReassignment(target));
            AdminCalls.get(admin.alterPartitionReassignments(Map.of(topic.at(0), reassignment))
                    .all());
        }
        Wait.forNone(
                "replicas are not removed",
                MOVE,
                100,
                () -> AdminCalls.partitions(admin, topic.topic(0)).get(0).replicas().stream()
                        .filter(replica -> !target.contains(replica.id()))
                        .count());
        return rate.join();
    }

    /** Returns the time at which the links have delivered this many bytes. */
    private long awaitBytes(long total) {
        Wait.forNone("bytes are not copied", MOVE, 5, () -> total - links.bytes());
        return System.nanoTime();
    }

    /** Moves the largest shard with as many replicas as the target. A reassignment would move the partition to another shard. */
    private static void moveShard(Testbed cluster, List<Integer> target) throws IOException, InterruptedException {
        String shard = cluster.braid(MOVE, "shards", "list", "--json", "--bootstrap", cluster.bootstrap())
                .orThrow("cannot list the shards")
                .lines()
                .map(line -> new ResultLine(ResultLine.parse(line)))
                .filter(line -> ((List<?>) line.fields().get("replicas")).size() == target.size())
                .max(Comparator.comparingDouble(line -> line.number("bytes")))
                .orElseThrow()
                .string("shard");
        String to = target.get(0) + "," + target.get(1);
        cluster.braid(MOVE, "shards", "move", shard, "--to", to, "--bootstrap", cluster.bootstrap())
                .orThrow("cannot move shard " + shard);
    }
}
