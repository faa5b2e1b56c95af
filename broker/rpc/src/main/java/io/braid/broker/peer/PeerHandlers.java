package io.braid.broker.peer;

import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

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

    @Override
    public void handle(RequestContext context) {
        RequestHandler handler = handlers.get(context.apiKey());
        if (handler == null) {
            throw new IllegalStateException("no handler is registered for inter-broker API " + context.apiKey());
        }
        handler.handle(context);
    }
}
