package io.braid.perf.fleet.archive;

import io.braid.perf.fleet.Fleet;
import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.DiskUse;
import io.braid.perf.nodes.Steps.StepFailed;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code braid perf archive replace}. Node 1 holds the data, and node 2 joins twice with an empty disk: before and after
 * the cluster gets a store. The data is therefore written only once.
 */
@Command(name = "replace", description = "Time the replacement of a broker with and without a store.")
final class ReplaceCommand extends ArchiveBenchmark {
    private static final int REPLACED = 2;
    private static final int PROBES = 20;

    @Option(names = "--gb", defaultValue = "20", description = "Data of the broker, in 10^9 bytes.")
    private double gb;

    @Option(names = "--tail-gb", defaultValue = "0.2", description = "Additional data that is not yet archived.")
    private double tailGb;

    @Option(names = "--partitions", description = "Number of partitions.")
    private int partitions = 240;

    @Range(min = 0)
    @Option(names = "--delay-ms", description = "Delay of the new broker's requests to the store.")
    private int delayMs = 30;

    @Override
    void measure(ResultLine line) throws Exception {

        requireSpace(2.5 * (gb + tailGb) * GB);
        createNodes(2);
        nodes.start(1, false, Map.of());
        nodes.start(REPLACED, false, Map.of());
        Fleet fleet = nodes.fleet("events", partitions, LARGE_BATCH_BYTES, Map.of());
        remove();
        fleet.fill(gb * GB);
        line.put("partitions", partitions).put("bytes", fleet.bytes()).put("delayMs", delayMs);
        double localSeconds = replace(false, line);
        remove();
        archive(fleet);
        line.put("tailBytes", nodes.metrics().pendingBytes());
        line.put("timeOfLocal", replace(true, line) / localSeconds);
        verify(fleet);
    }

    private void remove() throws StepFailed {
        nodes.steps.run("stopping node " + REPLACED + " and deleting its data", () -> {
            nodes.cluster.stop(REPLACED);
            LiveDirectory.remove(nodes.cluster.data(REPLACED));
        });
    }

    private void archive(Fleet fleet) throws Exception {
        nodes.start(1, true, Map.of(UPLOAD_INTERVAL, "1000"));
        nodes.configure(fleet, ARCHIVE_ONLY);
        nodes.awaitUploads();
        nodes.awaitQuiet();
        nodes.start(1, true, Map.of()); // With the default upload interval, the tail stays local.
        fleet.fill(tailGb * GB);
        nodes.awaitQuiet();
    }

    /** Returns the seconds from the start of the empty node's process until all shards are in sync. */
    private double replace(boolean withStore, ResultLine line) throws Exception {
        nodes.evict(nodes.cluster.data(1));
        nodes.evict(nodes.store);
        line.put("shards", nodes.metrics().underReplicatedShards());
        Path data = nodes.cluster.data(REPLACED);
        double startSeconds = nodes.start(REPLACED, withStore, Map.of(DELAY, Integer.toString(delayMs)));
        double seconds = startSeconds
                + nodes.steps.run("copying bytes", nodes.localBytes(), () -> {
                    while (nodes.metrics().underReplicatedShards() > 0) {
                        nodes.steps.progress().set(LiveDirectory.bytes(data));
                        Thread.sleep(ArchiveNodes.POLL_MS);
                    }
                });
        log(String.format(Locale.ROOT, "in sync after %.1f s", seconds));
        String mode = withStore ? "archive" : "local";
        line.put(mode + "Seconds", seconds)
                .put(mode + "StartSeconds", startSeconds)
                .put(mode + "DiskBytes", DiskUse.bytes(data));
        return seconds;
    }

    /** Returns the new broker's shards to it, and reads the oldest records of some partitions. */
    private void verify(Fleet fleet) throws StepFailed {
        nodes.steps.run("reading from the new broker", () -> {
            try (Admin admin = nodes.brokers().admin()) {
                admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
            }
            for (int partition = 0; partition < Math.min(PROBES, partitions); partition++) {
                fleet.verifyFirst(partition);
            }
        });
    }
}
