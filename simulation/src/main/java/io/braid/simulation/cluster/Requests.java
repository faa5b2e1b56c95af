package io.braid.simulation.cluster;

import io.braid.broker.feed.FeedApis;
import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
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
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends single requests, on one connection per broker and API. Used by one process. */
public final class Requests {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final List<ApiCatalog> BRAID =
            List.of(OperatorApis.CATALOG, PageApis.CATALOG, FeedApis.CATALOG, ScanApis.CATALOG, WatchApi.CATALOG);

    private final Map<List<Object>, ReconnectingLink> links = new HashMap<>();
    private EventLoopGroup loops;

    /** Returns an API of the client listeners. */
    public static Api api(short key) {
        return catalog(key).api(key).orElseThrow();
    }

    private static ApiCatalog catalog(short key) {
        return BRAID.stream()
                .filter(catalog -> catalog.api(key).isPresent())
                .findFirst()
                .orElseGet(() -> ApiCatalog.builder().kafka(ApiKeys.forId(key)).build());
    }

    /** Sends a request in its latest version. Returns the response, or empty if none arrives. */
    public <R> Optional<R> send(Machine broker, ApiMessage request, Class<R> type) throws InterruptedException {
        return send(broker, 9092, request, api(request.apiKey()).maxVersion()).map(type::cast);
    }

    public Optional<ApiMessage> send(Machine broker, int port, ApiMessage request, short version)
            throws InterruptedException {
        if (loops == null) {
            loops = SimProcess.current().runtime().eventLoops("requests", 1);
        }
        short key = request.apiKey();
        ReconnectingLink link = links.computeIfAbsent(
                List.of(broker, port, key),
                unused -> new ReconnectingLink(
                        () -> ProtocolClient.connect(broker.host.ip(), port, catalog(key), loops),
                        ReconnectingLink.Retirement.WHEN_IDLE));
        try {
            return Optional.of(link.send(key, version, request, TIMEOUT).get());
        } catch (ExecutionException e) {
            return Optional.empty();
        }
    }
}
