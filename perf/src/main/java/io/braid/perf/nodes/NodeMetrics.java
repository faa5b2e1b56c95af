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
        return new NodeMetrics(get(adminAddress, "/metrics"));
    }

    /** Returns the body of a resource on a node's admin listener. */
    public static String get(String adminAddress, String path) throws IOException {
        try (InputStream in =
                URI.create("http://" + adminAddress + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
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

    public long value(String series) {
        return sum(series + " ");
    }

    /** Sums the series with a prefix. Throws if there is none, because a zero would look like a good result. */
    public long sum(String prefix) {
        return text.lines()
                .map(line -> line.replace(",}", "}")) // The format allows a comma after the last label.
                .filter(line -> line.startsWith(prefix))
                .map(line -> Math.round(Double.parseDouble(line.substring(line.lastIndexOf(' ')))))
                .reduce(Long::sum)
                .orElseThrow(() -> new IllegalStateException("the node has no metric " + prefix));
    }
}
