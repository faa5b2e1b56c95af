package io.braid.broker.http.cluster;

import io.braid.broker.handler.Futures;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.operations.QuorumState;
import io.braid.broker.operator.Alert;
import io.braid.broker.operator.DescribeHealthRequest;
import io.braid.broker.operator.DescribeHealthResponse;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.HealthIssues;
import io.braid.image.ClusterImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/** Collects the inputs of {@link HealthIssues} from the brokers and the quorum. Stateless. */
final class Health {
    private static final double MIN_FREE_RATIO = 0.1;

    private Health() {}

    /** Queries every running broker. */
    static CompletableFuture<Map<Integer, DescribeHealthResponse>> reports(Client client, ClusterImage image) {
        return Futures.all(Cluster.runningBrokers(image).stream()
                        .map(id -> report(client, id).thenApply(report -> Map.entry(id, report)))
                        .toList())
                .thenApply(
                        reports -> reports.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    private static CompletableFuture<DescribeHealthResponse> report(Client client, int broker) {
        CompletableFuture<DescribeHealthResponse> report = client.broker(broker)
                .request(new DescribeHealthRequest(), 0, DescribeHealthResponse.class)
                .exceptionally(
                        failure -> new DescribeHealthResponse(Errors.BROKER_NOT_AVAILABLE, "the request failed"));
        var late = new DescribeHealthResponse(Errors.REQUEST_TIMED_OUT, "the request timed out");
        return client.runtime().completeOnTimeout(report, late, HttpLimits.MAX_BROKER_WAIT_MS);
    }

    /**
     * @param disks the disk usage by broker, which substitutes for the reports of brokers that were not queried
     */
    static List<HealthIssue> issues(
            ClusterImage image,
            Map<Integer, DescribeHealthResponse> reports,
            Map<Integer, Disk> disks,
            QuorumState quorum,
            long nowMs) {
        Map<Integer, DescribeHealthResponse> all = new HashMap<>(reports);
        long newest = reports.values().stream()
                .mapToLong(DescribeHealthResponse::imageVersion)
                .max()
                .orElse(0);
        disks.forEach((broker, disk) -> all.putIfAbsent(broker, new DescribeHealthResponse(newest, of(broker, disk))));
        return quorum.issues(image, all, nowMs);
    }

    private static List<HealthIssue> of(int broker, Disk disk) {
        if (disk.failed() > 0) {
            return List.of(Alert.LOG_DIRECTORY_READ_ONLY.issue(
                    "broker " + broker,
                    "offline log directories: " + disk.failed(),
                    "replace the disk and restart the broker"));
        }
        if (disk.usableBytes() < disk.totalBytes() * MIN_FREE_RATIO) {
            return List.of(Alert.DISK_LOW.issue(
                    "broker " + broker,
                    "less than 10% of the disk is free",
                    "reduce retention.ms of large topics, or move shards to other brokers with braid shards drain"));
        }
        return List.of();
    }
}
