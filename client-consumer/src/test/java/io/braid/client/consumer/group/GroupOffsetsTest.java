package io.braid.client.consumer.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.ClientConfig;
import io.braid.client.ClusterClient;
import io.braid.client.Coordinator;
import io.braid.client.network.Backoff;
import io.braid.protocol.scan.Matches;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class GroupOffsetsTest {
    @Test
    void commitWithoutCoordinatorSleepsUntilItsDeadline() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ClusterClient cluster = ClusterClient.open(ClientConfig.builder("127.0.0.1:" + silent.getLocalPort())
                        .build())) {
            Backoff backoff = new Backoff(Duration.ofMillis(10), Duration.ofMillis(10), () -> 0.5);
            GroupConfig config = GroupConfig.builder("g").build();
            long nowNs = System.nanoTime();

            long nextNs = cluster.eventLoop()
                    .submit(() -> {
                        Coordinator coordinator =
                                new Coordinator(cluster, Coordinator.Kind.GROUP, "g", backoff, () -> {}, fatal -> {});
                        GroupOffsets offsets =
                                new GroupOffsets(cluster, config, () -> MemberIdentity.NONE, coordinator, () -> {});
                        var unused = offsets.commit(
                                Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(1)), Matches.NONE);
                        return offsets.nextNs(nowNs);
                    })
                    .get();

            assertThat(Duration.ofNanos(nextNs - nowNs)).isGreaterThanOrEqualTo(config.operationTimeout());
        }
    }
}
