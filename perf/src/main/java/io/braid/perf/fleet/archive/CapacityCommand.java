package io.braid.perf.fleet.archive;

import io.braid.perf.fleet.Fleet;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.nodes.NodeMetrics;
import io.braid.perf.wire.RecordPattern;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf archive capacity}. */
@Command(
        name = "capacity",
        description = "Write far more than the local retention to many partitions, and verify every record.")
final class CapacityCommand extends ArchiveBenchmark {
    @Option(names = "--gb", defaultValue = "20", description = "Data to write, in 10^9 bytes.")
    private double gb;

    @Option(names = "--partitions", description = "Number of partitions.")
    private int partitions = 1_000_000;

    @Range(min = RecordPattern.MIN_VALUE_BYTES, max = 1_000_000)
    @Option(names = "--record-bytes", description = "Value size; each record is a batch.")
    private int recordBytes = 1024;

    @Option(names = "--local-mib", description = "Sum of local.retention.bytes over all partitions, in MiB.")
    private int localMib = 1024;

    @Option(names = "--idle-seconds", description = "Time in which the idle node's requests are counted.")
    private int idleSeconds = 15;

    @Override
    void measure(ResultLine line) throws Exception {

        requireSpace(2 * Math.max(gb * GB, (double) partitions * recordBytes));
        long perPartition = ((long) localMib << 20) / partitions;
        line.put("partitions", partitions)
                .put("recordBytes", recordBytes)
                .put("localRetentionBytes", perPartition * partitions);
        createNodes(1);
        nodes.start(1, true, Map.of(UPLOAD_INTERVAL, "30000"));
        Fleet fleet = nodes.fleet(
                "devices",
                partitions,
                recordBytes,
                Map.of("remote.storage.enable", "true", "local.retention.bytes", Long.toString(perPartition)));
        write(fleet, line);
        idle(line);
        log(line.text());
        verify(fleet, line);
        line.put("puts", nodes.metrics().puts())
                .put("heapAfterGcBytes", ProcessStats.heapAfterGc(nodes.cluster.pid(1)));
        fleet.drainRetriesInto(line);
    }

    private void write(Fleet fleet, ResultLine line) throws Exception {
        UsageWindow window = UsageWindow.start(nodes.cluster.pids());
        line.put("writeSeconds", fleet.fill(gb * GB))
                .put("records", fleet.records())
                .put("bytes", fleet.bytes())
                .put("localAfterWriteBytes", nodes.localBytes())
                .put("uploadSeconds", nodes.awaitUploads());
        nodes.awaitQuiet();
        line.put("writeCpuSeconds", window.stop().brokerCpuSeconds());
    }

    private void idle(ResultLine line) throws Exception {
        NodeMetrics before = nodes.metrics();
        log("idling");
        TimeUnit.SECONDS.sleep(idleSeconds);
        NodeMetrics after = nodes.metrics();
        line.put("puts", after.puts())
                .put("writeGets", before.gets())
                .put("idleSeconds", idleSeconds)
                .put("idleGets", after.gets() - before.gets())
                .put("storedBytes", after.storedBytes())
                .put("localBytes", nodes.localBytes());
    }

    private void verify(Fleet fleet, ResultLine line) throws Exception {
        NodeMetrics before = nodes.metrics();
        UsageWindow window = UsageWindow.start(nodes.cluster.pids());
        line.put("verifySeconds", nodes.steps.run("verifying every partition", partitions, fleet::verify));
        NodeMetrics after = nodes.metrics();
        line.put("verifyCpuSeconds", window.stop().brokerCpuSeconds())
                .put("verifyGets", after.gets() - before.gets())
                .put("verifyDownloadedBytes", after.downloadedBytes() - before.downloadedBytes())
                .put("localWithCacheBytes", nodes.localBytes());
    }
}
