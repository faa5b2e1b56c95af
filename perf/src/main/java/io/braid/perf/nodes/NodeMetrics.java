package io.braid.perf.nodes;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** One scrape of a node's metrics, in the Prometheus text format. */
public record NodeMetrics(String text) {
    /** The time after which the archive's gauges reflect a write. */
    public static final long MAX_AGE_MS = 2_200;

    public static NodeMetrics scrape(String adminAddress) throws IOException {
        try (InputStream in =
                URI.create("http://" + adminAddress + "/metrics").toURL().openStream()) {
            return new NodeMetrics(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    public long puts() {
        return value("braid_archive_requests_total{operation=\"put\"}");
    }

    public long gets() {
        return value("braid_archive_requests_total{operation=\"get\"}");
    }

    public long downloadedBytes() {
        return value("braid_archive_request_bytes_total{operation=\"get\"}");
    }

    public long pendingBytes() {
        return value("braid_archive_pending_bytes");
    }

    public long storedBytes() {
        return value("braid_archive_stored_bytes");
    }

    public long underReplicatedShards() {
        return value("braid_cluster_shards_underreplicated");
    }

    /** Throws if the series is missing, because a zero would look like a good result. */
    public long value(String series) {
        return text.lines()
                .map(line -> line.replace(",}", "}")) // The format allows a comma after the last label.
                .filter(line -> line.startsWith(series + " "))
                .map(line -> Math.round(Double.parseDouble(line.substring(series.length()))))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the node has no metric " + series));
    }
}
