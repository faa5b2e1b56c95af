package io.braid.perf.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Defines the workloads that send pre-encoded requests, so that the broker is the bottleneck. Pure. */
final class ReplayWorkloads {
    /** Apache Kafka keeps the TLS buffers of each connection on the heap. */
    private static final String DEVICE_HEAP = "2g";

    private final BenchmarkSize extent;

    ReplayWorkloads(BenchmarkSize extent) {
        this.extent = extent;
    }

    /**
     * Returns the session that compares Braid with Apache Kafka and the machine's limit. Latency is measured first,
     * while the disk is idle. The nodes run through all rounds, because Kafka's JIT compilation takes minutes on two cores.
     *
     * @param endToEnd a latency workload that shares the nodes
     * @param clients further workloads, which run last
     */
    Session comparison(Workload endToEnd, List<Workload> clients) {
        List<Workload> all = new ArrayList<>(List.of(
                latency(),
                endToEnd,
                consume().withWarmUp(3 * extent.warmUpSeconds()),
                uncompressed(16),
                uncompressed(128)));
        for (String codec : List.of("lz4", "zstd", "snappy", "gzip")) {
            all.add(produce(codec, 128, codec));
            all.add(produce(codec + "-1k", 1, codec));
            all.add(produce(codec + "-1m", 1024, codec));
        }
        all.addAll(clients);
        int seconds = extent.brokerWarmUpSeconds();
        return session(
                true,
                List.of(
                        warmUp("replay consume --batch 16384 --compression lz4 --gb " + extent.gb() / 10, seconds / 6),
                        warmUpProduce(),
                        warmUp("end-to-end --rate " + extent.rate() / 10, seconds),
                        warmUp("replay produce --rate " + extent.rate() / 10, seconds / 2)),
                all);
    }

    /** Returns the session that compares Braid with its last release. */
    Session regression() {
        return session(
                false,
                List.of(warmUpProduce()),
                Stream.of(latency(), consume(), uncompressed(16), uncompressed(128), produce("lz4", 128, "lz4"))
                        .map(workload -> workload.on(List.of(Workload.BRAID, Workload.RELEASE)))
                        .toList());
    }

    /** Returns a session with new nodes, so that memory which other workloads pooled does not hide any growth. */
    Session devices(boolean tls) {
        Workload devices = new Workload(
                tls ? "tls-devices" : "devices",
                Workloads.number(extent.connections()) + (tls ? " TLS" : "")
                        + " connections, one 100-byte record/s each",
                Workload.BOTH,
                Workloads.words("devices --connections " + extent.connections() + " --warm-up "
                        + extent.brokerWarmUpSeconds() + " --seconds " + extent.seconds()));
        return new Session(
                "one node for " + devices.name(),
                1,
                tls,
                false,
                DEVICE_HEAP,
                Map.of(),
                Workloads.KAFKA_SETTINGS,
                List.of(),
                List.of(devices));
    }

    Workload replicated() {
        return replay(
                "replicated-128k",
                "produce, 128 KB batches, three replicas",
                "produce --replicas 3 --gb " + extent.maxWrittenGb() / 3);
    }

    private Workload latency() {
        int rate = extent.rate() / 10;
        return replay(
                        "latency",
                        "acknowledgment of single records, " + Workloads.number(rate) + "/s",
                        "produce --rate " + rate)
                .on(Workload.WITH_LIMIT);
    }

    private Workload consume() {
        return replay("consume", "consume from the page cache", "consume --gb " + extent.gb() / 2)
                .on(Workload.WITH_LIMIT);
    }

    /** Includes the minimal server. It does not decompress, so it is no limit for compressed batches. */
    private Workload uncompressed(int batchKb) {
        return produce(batchKb + "k", batchKb, "none").on(Workload.WITH_LIMIT);
    }

    private Workload produce(String name, int batchKb, String codec) {
        return replay(
                name,
                "produce, " + Workloads.number(batchKb) + " KB batches, "
                        + (codec.equals("none") ? "uncompressed" : codec),
                "produce --batch " + batchKb * 1024 + " --compression " + codec + " --gb " + extent.maxWrittenGb());
    }

    private Workload replay(String name, String title, String arguments) {
        String times = " --seconds " + extent.seconds() + " --warm-up " + extent.warmUpSeconds();
        return new Workload("replay-" + name, title, Workload.BOTH, Workloads.words("replay " + arguments + times));
    }

    /** Uses small requests, which reach the JIT compiler's thresholds soonest. */
    private List<String> warmUpProduce() {
        return warmUp("replay produce --batch 4096 --gb " + 2 * extent.gb(), extent.brokerWarmUpSeconds() / 2);
    }

    private static List<String> warmUp(String command, int seconds) {
        return Workloads.words(command + " --warm-up 0 --seconds " + Math.max(1, seconds));
    }

    private static Session session(boolean keepNodes, List<List<String>> warmUp, List<Workload> workloads) {
        return Session.withPromptDeletion("one node", 1, false, keepNodes, warmUp, workloads);
    }
}
