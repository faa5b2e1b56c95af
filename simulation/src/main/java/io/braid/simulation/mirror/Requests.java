package io.braid.simulation.mirror;

import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.network.ReconnectingLink;
import io.braid.simulation.cluster.Machine;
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

/** Sends single requests in their latest versions, on one connection per broker and API. Used by one process. */
public final class Requests {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private final Map<List<Object>, ReconnectingLink> links = new HashMap<>();
    private EventLoopGroup loops;

    /** Returns the response, or empty if none arrives. */
    public <R> Optional<R> send(Machine broker, ApiMessage request, Class<R> type) throws InterruptedException {
        if (loops == null) {
            loops = SimProcess.current().runtime().eventLoops("requests", 1);
        }
        short key = request.apiKey();
        ApiCatalog catalog = key < ApiCatalog.FIRST_VENDOR_KEY
                ? ApiCatalog.builder().kafka(ApiKeys.forId(key)).build()
                : OperatorApis.CATALOG;
        ReconnectingLink link = links.computeIfAbsent(
                List.of(broker, key),
                unused -> new ReconnectingLink(
                        () -> ProtocolClient.connect(broker.host.ip(), 9092, catalog, loops),
                        ReconnectingLink.Retirement.WHEN_IDLE));
        try {
            return Optional.of(
                    type.cast(link.send(key, catalog.api(key).orElseThrow().maxVersion(), request, TIMEOUT)
                            .get()));
        } catch (ExecutionException e) {
            return Optional.empty();
        }
    }
}
