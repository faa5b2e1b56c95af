package io.braid.perf.fleet.archive;

import io.braid.perf.fleet.Fleet;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.nodes.Steps.StepFailed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf archive upload}. */
@Command(name = "upload", description = "Compare the broker's CPU time per GB written with and without a store.")
final class UploadCommand extends ArchiveBenchmark {
    private static final int LARGE_PARTITIONS = 16;
    private static final int LARGE_RECORD_BYTES = 1024;
    private static final int SMALL_RECORD_BYTES = 100;

    /** CPU seconds per GB: in total, in the archive's threads, and in the JIT compiler. */
    private record Cost(double total, double upload, double jit) {}

    /** Writes a number of bytes, and returns that number after rounding. */
    @FunctionalInterface
    private interface Writes {
        long run(double bytes) throws StepFailed;
    }

    @Option(
            names = "--gb",
            defaultValue = "3",
            description = "Data in 128 KiB batches of 1 KiB records, in 10^9 bytes.")
    private double gb;

    @Option(names = "--small-gb", defaultValue = "0.3", description = "Data in batches of one 100-byte record.")
    private double smallGb;

    @Option(names = "--partitions", description = "Number of partitions for the small batches.")
    private int partitions = 100_000;

    @Override
    void measure(ResultLine line) throws Exception {
        requireSpace(4 * (gb + 2 * smallGb) * GB);
        List<Cost> large = new ArrayList<>();
        List<Cost> small = new ArrayList<>();
        for (boolean withStore : List.of(false, true)) {
            scoped(() -> {
                createNodes(1);
                nodes.start(1, withStore, Map.of(UPLOAD_INTERVAL, "5000"));
                large.add(cpuSecondsPerGb(withStore, largeBatches(), gb * GB));
                small.add(cpuSecondsPerGb(withStore, smallBatches(), smallGb * GB));
            });
        }
        put(line.put("gb", gb), "large", large.get(0), large.get(1));
        put(line.put("smallGb", smallGb).put("partitions", partitions), "small", small.get(0), small.get(1));
    }

    private static void put(ResultLine line, String batches, Cost local, Cost archive) {
        line.put(batches + "LocalCpuSecondsPerGb", local.total())
                .put(batches + "ArchiveCpuSecondsPerGb", archive.total())
                .put(batches + "AddedPercent", 100 * (archive.total() / local.total() - 1))
                .put(batches + "UploadCpuSecondsPerGb", archive.upload())
                .put(batches + "LocalJitSecondsPerGb", local.jit())
                .put(batches + "ArchiveJitSecondsPerGb", archive.jit());
    }

    private Writes largeBatches() throws StepFailed {
        LoadTopics topics = nodes.fleet("large", LARGE_PARTITIONS, LARGE_RECORD_BYTES, Map.of())
                .topics();
        return bytes -> {
            long records = (long) Math.ceil(bytes / LARGE_RECORD_BYTES);
            Feed.fill(ProducerSettings.of(nodes.brokers()), topics, LARGE_RECORD_BYTES, records, this::log);
            return records * LARGE_RECORD_BYTES;
        };
    }

    private Writes smallBatches() throws StepFailed {
        Fleet fleet = nodes.fleet("small", partitions, SMALL_RECORD_BYTES, Map.of());
        return bytes -> {
            long before = fleet.bytes();
            fleet.fill(bytes);
            return fleet.bytes() - before;
        };
    }

    /** Warms up with half of the size. The measurement includes the background work that follows the writes. */
    private Cost cpuSecondsPerGb(boolean withStore, Writes writes, double bytes) throws StepFailed, IOException {
        writes.run(bytes / 2);
        settle(withStore);
        List<Long> pids = nodes.cluster.pids();
        double uploadBefore = uploadSeconds(pids);
        double jitBefore = ProcessStats.jitCpuSeconds(pids);
        UsageWindow window = UsageWindow.start(pids);
        long written = writes.run(bytes);
        settle(withStore);
        double result = window.stop().brokerCpuSeconds() * GB / written;
        log(String.format(Locale.ROOT, "%.2f CPU seconds per GB", result));
        return new Cost(
                result,
                (uploadSeconds(pids) - uploadBefore) * GB / written,
                (ProcessStats.jitCpuSeconds(pids) - jitBefore) * GB / written);
    }

    private static double uploadSeconds(List<Long> pids) throws IOException {
        return ProcessStats.threadCpuSeconds(pids, "braid-archive")
                + ProcessStats.threadCpuSeconds(pids, "braid-store");
    }

    private void settle(boolean withStore) throws StepFailed {
        if (withStore) {
            nodes.awaitUploads();
        }
        nodes.awaitQuiet();
    }
}
