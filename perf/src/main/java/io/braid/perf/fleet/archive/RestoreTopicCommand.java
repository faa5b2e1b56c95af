package io.braid.perf.fleet.archive;

import io.braid.perf.fleet.Fleet;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.nodes.NodeMetrics;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf archive restore}. */
@Command(
        name = "restore",
        description = "Compare the download for restoring one deleted topic with the size of the archive.")
final class RestoreTopicCommand extends ArchiveBenchmark {
    private static final int RECORD_BYTES = 1000;

    @Option(names = "--topics", description = "Number of topics.")
    private int topics = 100_000;

    @Option(names = "--records", description = "Records of 1,000 bytes per topic.")
    private int records = 10;

    @Override
    void measure(ResultLine line) throws Exception {
        double bytes = (double) topics * records * RECORD_BYTES;
        requireSpace(3 * bytes);
        createNodes(1);
        nodes.start(1, true, Map.of());
        Fleet fleet = nodes.fleet(new LoadTopics("device", topics, 1, 1), RECORD_BYTES, Map.of());
        for (int round = 0; round < records; round++) {
            fleet.fill(bytes / records);
            nodes.braid("storage", "upload"); // spreads each topic over objects, which the archive may merge
        }
        nodes.awaitUploads();
        nodes.braid("backup", "create");
        restore(fleet, line);
    }

    private void restore(Fleet fleet, ResultLine line) throws Exception {
        String topic = fleet.topics().topic(topics / 2);
        List<String> original = nodes.braid("consume", topic, "--from-beginning", "--exit-at-end", "--json")
                .lines()
                .toList();
        nodes.braid("topics", "delete", topic);
        NodeMetrics before = nodes.metrics();
        String result = nodes.braid("topics", "restore", topic).strip();
        Thread.sleep(NodeMetrics.MAX_AGE_MS);
        NodeMetrics after = nodes.metrics();
        List<String> restored = nodes.braid("consume", topic, "--from-beginning", "--exit-at-end", "--json")
                .lines()
                .toList();
        if (restored.size() != records || !restored.equals(original)) {
            throw new IOException("the restored topic " + topic + " differs from the original");
        }
        long downloaded = Long.parseLong(result.replaceAll(".* downloaded=(\\d+).*", "$1"));
        line.put("topics", topics)
                .put("records", fleet.records())
                .put("storedBytes", before.storedBytes())
                .put("downloadedBytes", downloaded)
                .put("nodeDownloadedBytes", after.downloadedBytes() - before.downloadedBytes())
                .put("nodeGets", after.gets() - before.gets())
                .put("downloadedPercent", 100.0 * downloaded / before.storedBytes());
    }
}
