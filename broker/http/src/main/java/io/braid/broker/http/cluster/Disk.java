package io.braid.broker.http.cluster;

import io.braid.broker.http.api.Client;
import io.braid.broker.operations.PartitionOperations;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * The combined disk usage of a broker's log directories.
 *
 * @param failed the number of offline log directories
 */
record Disk(long totalBytes, long usableBytes, int failed) {

    /** Queries all brokers. Brokers that do not respond are omitted. */
    static CompletableFuture<Map<Integer, Disk>> all(Client client, ClusterImage image) {
        return client.onAllBrokers(
                image,
                broker -> new PartitionOperations(broker).directories(List.of()).thenApply(Disk::of));
    }

    private static Disk of(List<DescribeLogDirsResult> directories) {
        long total = 0;
        long usable = 0;
        int failed = 0;
        for (DescribeLogDirsResult directory : directories) {
            if (directory.errorCode() == Errors.NONE.code()) {
                total += directory.totalBytes();
                usable += directory.usableBytes();
            } else {
                failed++;
            }
        }
        return new Disk(total, usable, failed);
    }
}
