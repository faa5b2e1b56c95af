package io.braid.broker.peer;

import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/** Dispatches each request from another broker to the component that registered its API key. Thread-safe. */
public final class PeerHandlers implements RequestHandler {
    private final Map<Short, RequestHandler> handlers = new ConcurrentHashMap<>();

    /** Registers a handler for keys of {@link ReplicationApis}. Each key has exactly one handler. */
    public void register(RequestHandler handler, short... apiKeys) {
        for (short apiKey : apiKeys) {
            if (handlers.putIfAbsent(apiKey, handler) != null) {
                throw new IllegalStateException("inter-broker API " + apiKey + " already has a handler");
            }
        }
    }

    /** Registers a function whose result is the response. If the result fails, the sender's request times out. */
    public <Q extends ApiMessage> void respond(
            short apiKey, Class<Q> type, Function<Q, CompletableFuture<? extends ApiMessage>> handler) {
        register(
                context -> {
                    var unused = handler.apply(type.cast(context.body())).thenAccept(context::reply);
                },
                apiKey);
    }

    @Override
    public void handle(RequestContext context) {
        RequestHandler handler = handlers.get(context.apiKey());
        if (handler == null) {
            throw new IllegalStateException("no handler is registered for inter-broker API " + context.apiKey());
        }
        handler.handle(context);
    }
}
