package io.braid.simulation.cluster;

import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.operator.OperatorApis;
import io.braid.image.TopicImage;
import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.network.ReconnectingLink;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.watch.WatchApi;
import io.braid.simulation.kernel.SimProcess;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Sends single requests, on one connection per broker and API. Used by one process. */
public final class Requests {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final ApiCatalog APIS = catalog();

    private final Map<List<Object>, ReconnectingLink> links = new HashMap<>();

    /** Returns an API of the client listeners. */
    public static Api api(short key) {
        return APIS.api(key).orElseThrow();
    }

    private static ApiCatalog catalog() {
        ApiCatalog.Builder all = ApiCatalog.builder();
        Stream.of(ApiKeys.values()).filter(key -> ApiDescriptors.has(key.id)).forEach(all::kafka);
        Stream.of(
                        OperatorApis.CATALOG,
                        PageApis.CATALOG,
                        FeedApis.CATALOG,
                        ScanApis.CATALOG,
                        KeyApis.CATALOG,
                        WatchApi.CATALOG)
                .forEach(catalog -> catalog.apis().forEach(all::add));
        return all.build();
    }

    /** Opens a connection for any client API in the caller's process. */
    public static CompletableFuture<ProtocolClient> connect(Machine broker, int port) {
        SimProcess process = SimProcess.current();
        EventLoopGroup loops = process.local("requests", () -> process.runtime().eventLoops("requests", 1));
        return ProtocolClient.connect(broker.host.ip(), port, APIS, loops);
    }

    /** Sends a request in its latest version. Returns the response, or empty if none arrives. */
    public <R> Optional<R> send(Machine broker, ApiMessage request, Class<R> type) throws InterruptedException {
        return send(broker, 9092, request, api(request.apiKey()).maxVersion()).map(type::cast);
    }

    public Optional<ApiMessage> send(Machine broker, int port, ApiMessage request, short version)
            throws InterruptedException {

        short key = request.apiKey();
        ReconnectingLink link = links.computeIfAbsent(
                List.of(broker, port, key),
                unused -> new ReconnectingLink(() -> connect(broker, port), ReconnectingLink.Retirement.WHEN_IDLE));
        try {
            return Optional.of(link.send(key, version, request, TIMEOUT).get());
        } catch (ExecutionException e) {
            return Optional.empty();
        }
    }

    /** Creates a request with {@code acks=all} for one partition. It names the topic both ways, so it suits every version. */
    public static ProduceRequestData produce(TopicImage topic, int partition, MemoryRecords records, int timeoutMs) {
        var data = new PartitionProduceData().setIndex(partition).setRecords(records);
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(timeoutMs);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic.name())
                        .setTopicId(topic.id())
                        .setPartitionData(List.of(data)));
        return request;
    }

    /** Returns the result of a {@link #produce} request. */
    public static PartitionProduceResponse resultOf(ProduceResponseData response) {
        return response.responses().iterator().next().partitionResponses().get(0);
    }
}
