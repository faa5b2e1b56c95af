package io.braid.broker.metadata;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.ListenerKeys;
import io.braid.broker.config.value.Listener;
import io.braid.broker.handler.ApiHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.watch.MetadataWatchRequest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Handles DirectBrokers: returns the addresses at which a gateway's clients may try to reach the brokers directly.
 * Thread-safe.
 */
public final class DirectBrokersHandler implements ApiHandler {
    private final MetadataSource metadata;
    private final WatchResponses responses;
    private final Map<String, String> direct;

    /** @param direct maps each gateway listener to the listener whose addresses are returned */
    public DirectBrokersHandler(MetadataSource metadata, Authorizer authorizer, Map<String, String> direct) {
        this.metadata = metadata;
        this.responses = new WatchResponses(authorizer);
        this.direct = Map.copyOf(direct);
    }

    /** Returns the mapping from gateway listeners to direct listeners in the node's configuration. */
    public static Map<String, String> listeners(NodeConfig config) {
        return config.listeners().clients().stream()
                .collect(Collectors.toMap(
                        Listener::name,
                        listener -> ListenerConfig.of(config.values(), listener)
                                .get(ListenerKeys.DIRECT)
                                .toUpperCase(Locale.ROOT)));
    }

    @Override
    public void handle(RequestContext ctx) {
        Caller caller = new Caller(
                ctx.principal(), direct.getOrDefault(ctx.listener(), ""), ctx.remoteAddress(), ctx.clientId());
        MetadataWatchRequest all = new MetadataWatchRequest(MetadataWatchRequest.FROM_NOTHING, 0, List.of(), List.of());
        ctx.reply(responses.response(caller, metadata.image(), all, Optional.empty()));
    }
}
