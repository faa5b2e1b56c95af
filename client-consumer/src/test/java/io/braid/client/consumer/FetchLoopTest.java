package io.braid.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.ServerConfig;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One broker leads the only partition, but its first Metadata response names another leader. */
class FetchLoopTest {
    private static final TopicPartition AT = new TopicPartition("t", 0);
    private static final int BROKER = 0;
    private static final int UNKNOWN_BROKER = 7;
    private static final ApiCatalog CATALOG = ApiCatalog.builder()
            .kafka(ApiKeys.API_VERSIONS)
            .kafka(ApiKeys.METADATA)
            .kafka(ApiKeys.LIST_OFFSETS)
            .kafka(ApiKeys.FETCH)
            .build();

    private final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private ProtocolServer server;
    private int requestCount; // Metadata requests so far; owned by the broker's thread

    @BeforeEach
    void start() throws Exception {
        server = ProtocolServer.bind(
                ServerConfig.of("PLAINTEXT", "127.0.0.1", 0), CATALOG, group, this::handle, NetworkListener.NONE);
    }

    @AfterEach
    void stop() {
        server.close(Duration.ofMillis(10));
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private void handle(RequestContext request) {
        request.reply(respond(request));
    }

    private ApiMessage respond(RequestContext request) {
        return switch (ApiKeys.forId(request.apiKey())) {
            case API_VERSIONS -> CATALOG.apiVersionsResponse();
            case METADATA -> metadata((MetadataRequestData) request.body());
            case LIST_OFFSETS -> end();
            // An empty response that delays the next fetch.
            default -> new FetchResponseData().setThrottleTimeMs(60_000);
        };
    }

    private MetadataResponseData metadata(MetadataRequestData request) {
        MetadataResponseData response = new MetadataResponseData().setClusterId("fake");
        response.brokers()
                .add(new MetadataResponseBroker()
                        .setNodeId(BROKER)
                        .setHost("127.0.0.1")
                        .setPort(server.localAddress().getPort()));
        if (request.topics().isEmpty()) {
            return response;
        }
        boolean first = requestCount++ == 0;
        response.topics()
                .add(new MetadataResponseTopic()
                        .setName(AT.topic())
                        .setTopicId(Tables.ID)
                        .setPartitions(List.of(new MetadataResponsePartition()
                                .setLeaderId(first ? UNKNOWN_BROKER : BROKER)
                                .setLeaderEpoch(first ? 1 : 2))));
        return response;
    }

    private static ListOffsetsResponseData end() {
        return new ListOffsetsResponseData()
                .setTopics(List.of(new ListOffsetsTopicResponse()
                        .setName(AT.topic())
                        .setPartitions(List.of(new ListOffsetsPartitionResponse().setOffset(100)))));
    }

    @Test
    void lookupRefreshesMetadataWhenLeaderHasNoAddress() {
        try (Consumer<String, String> consumer = Consumer.builder(
                        "127.0.0.1:" + server.localAddress().getPort(), Deserializer.string(), Deserializer.string())
                .apiTimeout(Duration.ofSeconds(20))
                .build()) {
            assertThat(consumer.partitionCount(AT.topic())).isEqualTo(1);
            consumer.assign(List.of(AT));
            consumer.seekToEnd(List.of(AT));
            assertThat(consumer.position(AT)).isEqualTo(100);
        }
    }
}
