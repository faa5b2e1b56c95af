package io.braid.broker.http.cluster;

import io.braid.broker.http.api.Client;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * The combined disk usage of a broker's log directories.
 *
 * @param failed the number of offline log directories
 */
record Disk(long totalBytes, long usableBytes, int failed) {
    private static final int VERSION = 4;

    /** Queries all brokers. Brokers that do not respond are omitted. */
    static CompletableFuture<Map<Integer, Disk>> all(Client client, ClusterImage image) {
        Map<Integer, Disk> disks = new TreeMap<>();
        List<CompletableFuture<Void>> responses = new ArrayList<>();
        for (BrokerImage broker : image.brokers()) {
            if (!broker.fenced()) {
                responses.add(of(client, broker.id()).handle((disk, failure) -> {
                    if (disk != null) {
                        synchronized (disks) {
                            disks.put(broker.id(), disk);
                        }
                    }
                    return null;
                }));
            }
        }
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> disks);
    }

    private static CompletableFuture<Disk> of(Client client, int broker) {
        DescribeLogDirsRequestData request =
                new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection());
        return client.requestFromBroker(broker, request, VERSION, DescribeLogDirsResponseData.class)
                .thenApply(response -> {
                    Errors.forCode(response.errorCode()).maybeThrow();
                    long total = 0;
                    long usable = 0;
                    int failed = 0;
                    for (DescribeLogDirsResult directory : response.results()) {
                        if (directory.errorCode() == Errors.NONE.code()) {
                            total += directory.totalBytes();
                            usable += directory.usableBytes();
                        } else {
                            failed++;
                        }
                    }
                    return new Disk(total, usable, failed);
                });
    }
}
