package io.braid.broker.replication;

import io.braid.broker.peer.HighWatermarksRequest;
import io.braid.broker.peer.HighWatermarksRequest.Partition;
import io.braid.broker.peer.HighWatermarksResponse;
import io.braid.broker.peer.PartitionEnd;
import io.braid.broker.peer.ReplicationApis;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ProtocolClient;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Queries other brokers on their {@code inter.broker.listener}. Requests are rare, so each uses a new connection.
 * Thread-safe.
 */
public final class PeerHighWatermarks implements HighWatermarks {
    private static final short VERSION = 0;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClusterView membership;
    private final EventLoopGroup group;
    private final ConnectOptions options;

    public PeerHighWatermarks(ClusterView membership, EventLoopGroup group, ConnectOptions options) {
        this.options = options;
        this.membership = membership;
        this.group = group;
    }

    @Override
    public CompletableFuture<List<PartitionEnd>> fetch(int brokerId, List<Partition> partitions) {
        ClusterImage image = membership.image();
        Optional<Endpoint> at = image.broker(brokerId).flatMap(broker -> broker.endpoint(ReplicationApis.LISTENER));
        if (at.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("unknown broker " + brokerId));
        }
        return ProtocolClient.connect(at.get().host(), at.get().port(), ReplicationApis.CATALOG, group, options)
                .thenCompose(client -> client.send(
                                ReplicationApis.HIGH_WATERMARKS,
                                VERSION,
                                new HighWatermarksRequest(image.clusterId(), partitions),
                                TIMEOUT)
                        .whenComplete((response, failure) -> client.close()))
                .thenCompose(response -> validated((HighWatermarksResponse) response, partitions.size()));
    }

    private static CompletableFuture<List<PartitionEnd>> validated(HighWatermarksResponse response, int count) {
        boolean whole =
                response.error() == Errors.NONE && response.highWatermarks().size() == count;
        return whole
                ? CompletableFuture.completedFuture(response.highWatermarks())
                : CompletableFuture.failedFuture(
                        new IOException("the high watermark request failed: " + response.error()));
    }
}
