package io.braid.perf.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Defines the workloads of the comparison. Pure. */
final class Workloads {
    /**
     * Prompt deletion and smaller index files for Apache Kafka. On disks with a large read-ahead, its sparse 10 MB index files fill the
     * page cache with zeros, and 10,000 partitions cause thrashing.
     */
    static final Map<String, String> KAFKA_SETTINGS = Map.of(
            "log.index.size.max.bytes",
            "65536",
            "log.segment.delete.delay.ms",
            "1000",
            "log.initial.task.delay.ms",
            "1000");

    /** A placeholder in workload arguments for the nodes' data directory. */
    static final String DATA = "DIR";

    /** The workloads of the published comparison, which run by default. Change this list only before a run. */
    static final List<String> PUBLISHED = List.of(
            "replay-consume",
            "replay-128k",
            "replay-lz4",
            "replay-zstd",
            "produce-16k",
            "end-to-end",
            "groups-commits",
            "transactions-small",
            "devices",
            "tls-produce-128k",
            "replicated-128k",
            "partitions",
            "failover");

    /** The workloads that {@code --core} selects. */
    static final List<String> CORE = List.of(
            "replay-latency",
            "messaging-100",
            "replay-consume",
            "replay-16k",
            "replay-128k",
            "replay-lz4",
            "replay-zstd",
            "view");

    private static final int SPREAD_TOPIC = 1_000;

    /** The step timeout for Apache Kafka's partition series, which hangs at a low open file limit. */
    private static final String LIMIT = " --limit 300";

    private static final String KAFKA_CLIENTS = "kafka";
    private static final String BRAIDS_CLIENT = "braid";

    private final BenchmarkSize extent;

    Workloads(BenchmarkSize extent) {
        this.extent = extent;
    }

    /** Returns the sessions in execution order. */
    List<Session> sessions() {
        ReplayWorkloads replay = new ReplayWorkloads(extent);
        return List.of(
                fresh(produce("produce-128k", 128, 1, KAFKA_CLIENTS)),
                fresh(endToEnd(KAFKA_CLIENTS)),
                replay.comparison(messaging(100), clients()),
                views(),
                replay.devices(false),
                replay.devices(true),
                large(),
                tls(),
                threeNodes(),
                partitions(),
                topics(),
                failover());
    }

    /** Returns a session that runs a workload without warming up either the node or the client. */
    private Session fresh(Workload warm) {
        return new Session(
                "a fresh node",
                1,
                false,
                KAFKA_SETTINGS,
                List.of(),
                List.of(new Workload(
                        "fresh-" + warm.name(),
                        "no warm-up: " + warm.title(),
                        warm.brokers(),
                        warm.withWarmUp(0).arguments())));
    }

    /**
     * Gives a workload a long warm-up. In a shorter run, the JIT compilers are still busy, and Kafka's topic is
     * deleted before the kernel starts to write it to disk.
     */
    private Workload steady(Workload workload) {
        return workload.withWarmUp(4 * extent.warmUpSeconds());
    }

    /** Returns the workloads that use a client library and few partitions. */
    private List<Workload> clients() {
        List<Workload> all = new ArrayList<>();
        all.add(steady(produce("produce-16k", 16, 1, KAFKA_CLIENTS)));
        all.add(steady(produce("produce-128k", 128, 1, KAFKA_CLIENTS)));
        all.add(steady(produce("produce-128k", 128, 1, BRAIDS_CLIENT)));
        all.add(consume(KAFKA_CLIENTS));
        all.add(consume(BRAIDS_CLIENT));
        all.add(steady(endToEnd(KAFKA_CLIENTS)));
        all.add(steady(endToEnd(BRAIDS_CLIENT)));
        all.add(Workload.both(
                "hot-partition",
                "20 consumers tail one partition, 1 KB records, " + number(extent.rate() / 100) + "/s",
                concat("end-to-end --partitions 1 --consumers 20 --rate " + extent.rate() / 100, times())));
        all.add(Workload.both(
                "catch-up",
                "a consumer reads from disk while a producer writes 1 MB/s",
                concat("catch-up --partitions 16 --rate 1000 --gb " + extent.gb() + " --data " + DATA, times())));

        all.add(Workload.both(
                        "groups-commits",
                        "20 groups commit 10 offsets each, synchronously",
                        concat("groups commits", times()))
                .withWarmUp(extent.brokerWarmUpSeconds() / 2));
        all.add(Workload.both(
                "groups-rebalance",
                "50 members share 1,000 partitions",
                concat("groups rebalance", "--members 50 --partitions 1000 --seconds " + extent.seconds())));
        transactions(all);
        all.add(steady(Workload.both(
                "tenants",
                "a tenant writes 1 MB/s, alone and while another saturates a 5 MB/s quota",
                concat("tenants --quota 5000000 --rate 1000 --partitions 16", times()))));
        for (int partitions : new int[] {100, 1_000}) {
            if (partitions <= extent.partitions()) {
                all.add(steady(spreadOnBoth(partitions, KAFKA_CLIENTS)));
                all.add(spreadOnBoth(partitions, BRAIDS_CLIENT));
            }
        }
        return all;
    }

    /** Returns the workloads with many partitions, groups or ids. */
    private Session large() {
        List<Workload> all = new ArrayList<>();
        // The heap measurements come first, because the deletion of an earlier topic would shrink the heap.
        all.add(Workload.both(
                "groups-many",
                "1,000 groups of one member",
                concat("groups many", "--groups 1000 --seconds " + extent.seconds())));
        largeTransactions(all);
        all.add(messaging(1_000));
        spread(all);
        return new Session("one node with many partitions", 1, false, KAFKA_SETTINGS, warmUp(1), all);
    }

    /**
     * Returns the TLS 1.3 session. Both brokers use the same certificate. The producers are slower than in plaintext, so they
     * need a longer warm-up until the kernel starts to write Kafka's topic to disk.
     */
    private Session tls() {
        int warmUp = extent.brokerWarmUpSeconds();
        List<Workload> all = Stream.of(
                        steady(produce("produce-128k", 128, 1, KAFKA_CLIENTS)).withWarmUp(warmUp),
                        steady(produce("produce-128k", 128, 1, BRAIDS_CLIENT)).withWarmUp(warmUp),
                        consume(KAFKA_CLIENTS),
                        consume(BRAIDS_CLIENT))
                .map(plain -> new Workload(
                        "tls-" + plain.name(), "TLS 1.3: " + plain.title(), plain.brokers(), plain.arguments()))
                .collect(Collectors.toList());
        all.add(Workload.both(
                "tls-connections",
                "TLS 1.3: a producer writes 1 MB/s, before and while " + number(extent.connections())
                        + " connections open concurrently",
                concat("connections --connections " + extent.connections() + " --rate 1000 --partitions 16", times())));
        return Session.withPromptDeletion("one node with TLS", 1, true, true, warmUp(1), all);
    }

    private Session threeNodes() {
        return Session.withPromptDeletion(
                "three nodes",
                3,
                false,
                true,
                warmUp(3),
                List.of(
                        produce("replicated-16k", 16, 3, KAFKA_CLIENTS),
                        produce("replicated-128k", 128, 3, KAFKA_CLIENTS),
                        produce("replicated-128k", 128, 3, BRAIDS_CLIENT),
                        new ReplayWorkloads(extent).replicated()));
    }

    /** Returns the session that compares a view with an ordinary topic. */
    private Session views() {
        return own(
                "views",
                Workload.braidOnly(
                        "view",
                        "three consumers read " + number(extent.partitions()) + " topics of five 100-byte records",
                        concat("views --members 3 --seconds 1", "--topics " + extent.partitions() + " --reps 1")));
    }

    private Session partitions() {
        return own(
                "partitions",
                Workload.both(
                        "partitions",
                        "topics of 1,000 partitions, one record in each partition",
                        concat("partitions --counts " + extent.kafkaPartitions(), LIMIT)));
    }

    /** Returns the OpenMessaging benchmark's 1m-topic-1kb workload: many single-partition topics with 1 KB records. */
    private Session topics() {
        String title = "topics of one partition, 1 KB records (OpenMessaging benchmark, 1m-topic-1kb)";
        String command = "partitions --per-topic 1 --counts";
        return own(
                "topics",
                Workload.braidOnly("topics", title, concat(command, extent.braidPartitions())),
                Workload.both("topics", title, concat(command, extent.kafkaPartitions() + LIMIT + " --no-restarts"))
                        .on(List.of(Workload.KAFKA)));
    }

    private Session failover() {
        String timing = " --before " + 4 * extent.warmUpSeconds() + " --after " + Math.max(20, extent.seconds());
        List<Workload> all = new ArrayList<>();
        all.add(Workload.both(
                "failover",
                "kill -9 of one of three nodes, 48 loaded partitions",
                concat("partitions --nodes 3 --counts 0", timing)));
        all.add(Workload.both(
                "failover-beside-" + extent.failoverPartitions(),
                "48 loaded, " + number(extent.failoverPartitions()) + " idle",
                concat("partitions --nodes 3 --counts " + extent.failoverPartitions(), timing)));
        all.add(Workload.braidOnly(
                "failover-beside-" + extent.partitions(),
                "48 loaded, " + number(extent.partitions()) + " idle",
                concat("partitions --nodes 3 --counts " + extent.partitions(), timing)));
        return own("failover", all.toArray(new Workload[0]));
    }

    private static Session own(String name, Workload... workloads) {
        return new Session(name, 0, false, KAFKA_SETTINGS, List.of(), List.of(workloads));
    }

    private Workload produce(String name, int batchKb, int replicas, String client) {
        return Workload.both(
                name + suffix(client),
                "produce, 1 KB records, 16 partitions, acks=all, " + batchKb + " KB batches"
                        + (replicas > 1 ? ", three replicas" : ""),
                concat(
                        "produce --batch " + batchKb * 1024 + " --partitions 16 --replicas " + replicas + " --client "
                                + client,
                        times()));
    }

    private Workload consume(String client) {
        return Workload.both(
                "consume" + suffix(client),
                "consume, 1 KB records, 16 partitions, page cache warm",
                concat("consume --partitions 16 --gb " + extent.gb() + " --client " + client, ""));
    }

    private Workload endToEnd(String client) {
        return Workload.both(
                "end-to-end" + suffix(client),
                "end to end, 1 KB records, 16 partitions, " + number(extent.rate() / 10) + "/s",
                concat("end-to-end --partitions 16 --rate " + extent.rate() / 10 + " --client " + client, times()));
    }

    /**
     * Returns the OpenMessaging benchmark's 1-topic-100-partitions-1kb workload (one producer, one consumer, 50,000
     * records per second) with the given partition count. The benchmark's own 1,000-partition workload needs 100
     * producers and 250,000 records per second.
     */
    private Workload messaging(int partitions) {
        return Workload.both(
                "messaging-" + partitions,
                "OpenMessaging benchmark, one topic of " + number(partitions) + " partitions, 1 KB, "
                        + number(extent.rate()) + "/s",
                concat(
                        "end-to-end --partitions " + partitions + " --rate " + extent.rate(),
                        "--seconds " + extent.seconds() + " --warm-up " + 7 * extent.warmUpSeconds()));
    }

    private void transactions(List<Workload> all) {

        all.add(steady(Workload.both(
                "transactions-small",
                "sequential transactions of 10 records in 3 partitions",
                concat("transactions ends --records 10 --partitions 3", times()))));

        for (int everyMs : new int[] {0, 100}) {
            all.add(steady(Workload.both(
                    "transactions-every-" + everyMs,
                    everyMs == 0
                            ? "the same producer without transactions"
                            : "produce, 1 KB records, 16 partitions, a commit every " + everyMs + " ms",
                    concat("transactions steady --commit-every " + everyMs, times()))));
        }
    }

    private void largeTransactions(List<Workload> all) {
        int wide = Math.min(10_000, extent.partitions());
        all.add(Workload.both(
                "transactions-ids",
                number(wide * 10) + " idle transactional ids",
                words("transactions ids --ids " + wide * 10).toArray(new String[0])));
        all.add(Workload.both(
                "transactions-wide",
                "transactions of one record in each of " + number(wide) + " partitions, until all markers are written",
                concat("transactions ends --await-end --records " + wide + " --partitions " + wide, times())));
    }

    /**
     * Adds the large spread workloads. kafka-clients runs only up to 100,000 partitions: at 1,000,000, it takes minutes to
     * start and then sends a few records per second.
     */
    private void spread(List<Workload> all) {
        if (extent.partitions() >= 10_000) {
            all.add(spreadOnBoth(10_000, KAFKA_CLIENTS));
            all.add(spreadOnBoth(10_000, BRAIDS_CLIENT));
        }
        if (extent.partitions() >= 100_000) {
            all.add(spreadOverMany(100_000, KAFKA_CLIENTS));
            all.add(spreadOverMany(100_000, BRAIDS_CLIENT));
        }
        if (extent.partitions() >= 1_000_000) {
            all.add(spreadOverMany(1_000_000, BRAIDS_CLIENT));
        }
    }

    private Workload spreadOnBoth(int partitions, String client) {
        return Workload.both(spreadName(partitions, client), spreadTitle(partitions), spread(partitions, client));
    }

    private Workload spreadOverMany(int partitions, String client) {
        return spreadOnBoth(partitions, client).on(List.of(Workload.BRAID));
    }

    /**
     * Returns the arguments of a spread workload. kafka-clients gets its smaller default batch and buffer sizes,
     * because it allocates a full batch for each active partition.
     */
    private String[] spread(int partitions, String client) {
        String memory = client.equals(KAFKA_CLIENTS) ? " --batch 16384 --buffer 33554432" : "";
        return concat(
                "spread --partitions " + partitions + " --per-topic " + SPREAD_TOPIC + " --client " + client + memory,
                times());
    }

    private static String spreadName(int partitions, String client) {
        return "spread-" + partitions + suffix(client);
    }

    private static String suffix(String client) {
        return client.equals(BRAIDS_CLIENT) ? "-own-client" : "";
    }

    private static String spreadTitle(int partitions) {
        return "1 KB records spread randomly over " + number(partitions) + " partitions";
    }

    private List<List<String>> warmUp(int replicas) {
        int seconds = extent.brokerWarmUpSeconds() * (replicas > 1 ? 2 : 1);
        return List.of(
                words("produce --batch 16384 --partitions 16 --warm-up 0 --seconds " + seconds + " --replicas "
                        + replicas),
                words("consume --partitions 16 --gb " + extent.gb() / 2 + " --reps 4 --replicas " + replicas));
    }

    private String times() {
        return "--seconds " + extent.seconds() + " --warm-up " + extent.warmUpSeconds();
    }

    private static String[] concat(String first, String second) {
        return (first + " " + second).trim().split(" +", -1);
    }

    static List<String> words(String all) {
        return List.of(all.split(" ", -1));
    }

    static String number(int value) {
        return String.format(Locale.ROOT, "%,d", value);
    }
}
