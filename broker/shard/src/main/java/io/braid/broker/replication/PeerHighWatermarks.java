package io.braid.broker.replication;

import io.braid.broker.peer.HighWatermarksRequest;
import io.braid.broker.peer.HighWatermarksRequest.Partition;
import io.braid.broker.peer.HighWatermarksResponse;
import io.braid.broker.peer.PartitionEnd;
import io.braid.broker.peer.ReplicationApis;
import io.braid.protocol.network.ConnectOptions;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Queries other brokers on their {@code inter.broker.listener}. Uses dedicated connections, because responses arrive
 * in order, and a slow lookup must not delay transaction markers. Thread-safe.
 */
public final class PeerHighWatermarks implements HighWatermarks, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClusterView membership;
    private final PeerConnections peers;

    public PeerHighWatermarks(ClusterView membership, EventLoopGroup group, ConnectOptions options) {
        this.membership = membership;
        this.peers = new PeerConnections(membership, group, options);
    }

    @Override
    public CompletableFuture<List<PartitionEnd>> fetch(int brokerId, List<Partition> partitions) {
        var request = new HighWatermarksRequest(membership.image().clusterId(), partitions);
        return peers.send(brokerId, ReplicationApis.HIGH_WATERMARKS, request, TIMEOUT)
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

    @Override
    public void close() {
        peers.close();
    }
}
