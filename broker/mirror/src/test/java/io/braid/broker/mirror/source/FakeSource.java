package io.braid.broker.mirror.source;

import io.braid.broker.feed.FeedApis;
import io.braid.image.MirrorLink;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.BraidIdentity;
import io.braid.protocol.network.LargeFrames;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.runtime.NodeClock;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** A source with one broker, whose responses a test scripts, and a link to it with a clock that the test advances. */
public final class FakeSource implements NodeClock, AutoCloseable {
    public static final int BROKER = 1;

    private static final ApiCatalog CATALOG = FeedApis.addTo(SourceConnector.catalog())
            .kafka(ApiKeys.METADATA)
            .kafka(ApiKeys.FETCH)
            .kafka(ApiKeys.LIST_OFFSETS)
            .build();

    public final NodeRuntime runtime = NodeRuntime.SYSTEM.withClock(this);

    private final EventLoopGroup group = runtime.eventLoops("fake-source", 1);
    private final Map<Class<?>, Function<ApiMessage, ApiMessage>> handlers = new ConcurrentHashMap<>();
    private final AtomicLong nowNs = new AtomicLong();
    private final ProtocolServer server;

    public FakeSource() throws IOException {
        server = ProtocolServer.bind(
                ServerConfig.of("PLAINTEXT", "127.0.0.1", 0), CATALOG, group, this::handle, NetworkListener.NONE);
        offerApis(key -> true);
        on(MetadataRequestData.class, request -> metadata());
    }

    /** Sets the handler of a request type. A null response closes the connection. */
    public <Q> void on(Class<Q> type, Function<Q, ApiMessage> handler) {
        handlers.put(type, handler.compose(type::cast));
    }

    public void offerApis(IntPredicate keys) {
        on(ApiVersionsRequestData.class, request -> {
            ApiVersionsResponseData response = CATALOG.apiVersionsResponse().duplicate();
            response.apiKeys().removeIf(api -> !keys.test(api.apiKey()));
            return braid(response, BraidIdentity.MIN_LEVEL);
        });
    }

    /** Marks a response as that of a Braid cluster at a level. */
    public static ApiVersionsResponseData braid(ApiVersionsResponseData response, short level) {
        response.finalizedFeatures()
                .add(new ApiVersionsResponseData.FinalizedFeatureKey()
                        .setName(BraidIdentity.FEATURE)
                        .setMaxVersionLevel(level));
        return BraidIdentity.addTo(response, level, level);
    }

    private void handle(RequestContext request) {
        Optional.ofNullable(handlers.get(request.body().getClass()).apply(request.body()))
                .ifPresentOrElse(request::reply, () -> request.close("scripted"));
    }

    public MetadataResponseData metadata() {
        MetadataResponseData response = new MetadataResponseData().setClusterId("source");
        response.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setNodeId(BROKER)
                        .setHost("127.0.0.1")
                        .setPort(server.localAddress().getPort()));
        return response;
    }

    public SourceConnection connect() {
        SourceSettings settings = PermittedLogins.NONE.settingsOf(link().source());
        try (var connector = new SourceConnector(runtime, "east", settings, group.next(), new LargeFrames(1 << 20))) {
            return connector
                    .connect("127.0.0.1", server.localAddress().getPort(), SourceConnector.LOG_APIS)
                    .join();
        }
    }

    public String address() {
        return "127.0.0.1:" + server.localAddress().getPort();
    }

    public MirrorLink link() {
        return link(address());
    }

    public static MirrorLink link(String bootstrap) {
        return MirrorLink.of(
                new Uuid(1, 1), "east", new MirrorSource(bootstrap, SecretSettings.NONE, "source"), List.of(), 0);
    }

    public void advanceSeconds(int seconds) {
        nowNs.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Override
    public long nowNs() {
        return nowNs.get();
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    @Override
    public void close() {
        server.close(Duration.ZERO);
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
