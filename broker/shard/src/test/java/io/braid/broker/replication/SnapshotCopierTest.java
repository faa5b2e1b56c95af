package io.braid.broker.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.config.CopyLimits;
import io.braid.broker.peer.ReplicaSnapshotChunkRequest;
import io.braid.broker.peer.ReplicaSnapshotChunkResponse;
import io.braid.broker.peer.ReplicaSnapshotResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.SnapshotTarget;
import io.braid.image.Endpoint;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.copy.SnapshotManifest;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.records.FetchedRecords;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class SnapshotCopierTest {
    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    private final AtomicInteger released = new AtomicInteger();

    @AfterEach
    void stop() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void everyFailedCopyReleasesTheLeadersSnapshot() throws IOException {
        ProtocolServer leader = ProtocolServer.bind(
                ServerConfig.of("INTER", "127.0.0.1", 0),
                ReplicationApis.CATALOG,
                group,
                this::respond,
                new NetworkListener() {});
        FakeMembership cluster = new FakeMembership(20);
        cluster.apply(FakeMembership.broker(1, 10, leader.localAddress().getPort()));
        Optional<Endpoint> endpoint =
                cluster.image().broker(1).map(broker -> broker.endpoints().get(0));
        var settings = new ReplicaFetchSettings(2, 1 << 20, 500, CopyLimits.NONE, ConnectOptions.DEFAULT);
        try (var copier =
                new SnapshotCopier(settings, new FullDisk(), cluster, new CopyThrottles(Long.MAX_VALUE), group)) {
            for (int shard = 0; shard < 100; shard++) {
                copier.copy(new SnapshotCopier.Job(1, endpoint, shard, 5, () -> true, () -> {}), group, () -> {});
            }
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(released).hasValue(100));
        } finally {
            leader.close(Duration.ZERO);
        }
    }

    private void respond(RequestContext context) {
        if (context.body() instanceof ReplicaSnapshotChunkRequest) {
            released.incrementAndGet();
            context.reply(ReplicaSnapshotChunkResponse.of(FetchedRecords.EMPTY));
        } else {
            context.reply(ReplicaSnapshotResponse.of(1, new SnapshotManifest(0, List.of())));
        }
    }

    private static final class FullDisk implements SnapshotTarget {
        @Override
        public SnapshotInstall beginInstall(int shardId, SnapshotManifest manifest) throws IOException {
            throw new IOException("the disk is full");
        }

        @Override
        public void finishInstall(int shardId, SnapshotInstall install, int leaderEpoch, BooleanSupplier wanted) {
            throw new AssertionError();
        }
    }
}
