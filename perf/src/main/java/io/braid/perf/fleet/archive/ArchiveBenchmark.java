package io.braid.perf.fleet.archive;

import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.Steps.StepFailed;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options and the error handling that the archive benchmarks share. */
abstract class ArchiveBenchmark extends Benchmark {
    static final int LARGE_BATCH_BYTES = 128 << 10;
    static final String UPLOAD_INTERVAL = "remote.storage.upload.interval.ms";
    static final String DELAY = "remote.storage.testing.delay.ms";

    /** The topic configuration that deletes local copies as soon as they are archived. */
    static final Map<String, String> ARCHIVE_ONLY = Map.of("remote.storage.enable", "true", "local.retention.ms", "1");

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap size per node.")
    private String heap = "1g";

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "Configuration of every node; repeatable. remote.storage.url selects another store, which is not cleaned up.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            defaultValue = "${sys:java.io.tmpdir}",
            description = "Parent of the temporary directory for the nodes and the store.")
    private Path data;

    @Option(names = "--limit", paramLabel = "SECONDS", description = "Fail if a step makes no progress for this long.")
    private int limitSeconds = 120;

    /** The nodes of the last {@link #createNodes}. */
    ArchiveNodes nodes;

    /** Runs the benchmark and adds its results. */
    abstract void measure(ResultLine line) throws Exception;

    @Override
    protected final Path temporaryParent() {
        return data;
    }

    @Override
    protected final void run() throws Exception {
        require(Files.isDirectory(data), "--data " + data + " is not a directory");
        ResultLine line =
                new ResultLine("archive-" + spec.name()).put("broker", "braid").put("heap", heap);
        try {
            measure(line);
            print(line.put("good", true));
        } catch (StepFailed e) {
            print(line.put("good", check(false)).put("stopped", e.step() + ": " + e.getMessage()));
        }
    }

    /** Rejects a run that would fill the disk. */
    final void requireSpace(double bytes) throws IOException {
        long free = Files.getFileStore(data).getUsableSpace();
        require(
                bytes < (double) free,
                String.format(
                        Locale.ROOT,
                        "the run needs %.0f GB, but %s has %.0f GB free; reduce its size or set --data",
                        bytes / GB,
                        data,
                        free / GB));
    }

    /** Creates stopped nodes, and defers their removal. Only a failed run leaves files: the nodes' logs. */
    final void createNodes(int count) throws IOException {
        Testbed cluster = Testbed.braid(newDirectory(), count, heap, Map.of());
        nodes = new ArchiveNodes(cluster, settings, Duration.ofSeconds(limitSeconds), this::log);
        defer(nodes::close);
    }
}
