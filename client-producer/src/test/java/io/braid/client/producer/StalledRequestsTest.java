package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.ClientConfig;
import io.braid.client.ClusterClient;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.BraidIdentity;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.MetadataWatchResponse;
import io.braid.protocol.watch.WatchApi;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StalledRequestsTest {
    private static final ApiCatalog CATALOG =
            WatchApi.addTo(ApiCatalog.builder().kafka(ApiKeys.API_VERSIONS)).build();

    private final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<ProtocolServer> servers = new CopyOnWriteArrayList<>();
    private final List<RequestContext> watches = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Integer> queried = new CompletableFuture<>();
    private final CompletableFuture<Integer> silent = new CompletableFuture<>();
    private volatile boolean firstIsSilent;

    @AfterEach
    void stop() {
        watches.forEach(request -> request.close("the test ends"));
        servers.forEach(server -> server.close(Duration.ofMillis(10)));
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void stalledProducerRequestsMetadataFromAnotherBroker() throws Exception {
        assertThat(respondingBroker(List.of(0, 1))).isEqualTo(1);
    }

    /** A silent follower stalls the writes to a healthy leader, and has no produce request in flight itself. */
    @Test
    void queryToASilentBrokerDoesNotBlockOtherQueries() throws Exception {
        firstIsSilent = true;

        assertThat(respondingBroker(List.of(0, 1, 2))).isIn(1, 2).isNotEqualTo(silent.get());
    }

    /** Stalls a request to broker 0, and returns the first broker that responds to a query. */
    private int respondingBroker(List<Integer> ids) throws Exception {
        for (int id : ids) {
            servers.add(ProtocolServer.bind(
                    ServerConfig.of("PLAINTEXT", "127.0.0.1", 0),
                    CATALOG,
                    group,
                    request -> handle(id, request),
                    NetworkListener.NONE));
        }
        try (ClusterClient cluster =
                ClusterClient.open(ClientConfig.builder("127.0.0.1:" + broker(0).port())
                        .requestTimeout(Duration.ofMinutes(10))
                        .build())) {
            StalledRequests stalls = new StalledRequests(cluster);

            cluster.eventLoop().execute(() -> stalls.onSent(0, System.nanoTime()));

            int responding = queried.get();
            cluster.eventLoop().execute(stalls::close);
            return responding;
        }
    }

    /** Lists the brokers, but never completes a waiting watch. */
    private void handle(int id, RequestContext request) {
        if (!(request.body() instanceof MetadataWatchRequest watch)) {
            request.reply(BraidIdentity.addTo(CATALOG.apiVersionsResponse(), (short) 1, (short) 1));
        } else if (watch.afterVersion() > 0 && (watch.maxWaitMs() > 0 || isSilent(id))) {
            watches.add(request);
        } else {
            request.reply(new MetadataWatchResponse(
                    1,
                    true,
                    "c",
                    IntStream.range(0, servers.size()).mapToObj(this::broker).toList(),
                    List.of(),
                    List.of(),
                    List.of()));
            if (watch.afterVersion() > 0) {
                queried.complete(id);
            }
        }
    }

    private MetadataWatchResponse.Broker broker(int id) {
        return new MetadataWatchResponse.Broker(
                id, "127.0.0.1", servers.get(id).localAddress().getPort(), "");
    }

    private boolean isSilent(int id) {
        return firstIsSilent && (silent.complete(id) || silent.join() == id);
    }
}
