package io.braid.broker.handler;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The handlers of a listener by API key. An API is advertised to clients exactly when it has a handler here. Immutable.
 */
public final class HandlerTable implements RequestHandler {

    private final ApiCatalog catalog;
    private final ApiHandler[] kafka;
    private final Map<Short, ApiHandler> vendor;

    private HandlerTable(ApiCatalog catalog, Map<Short, ApiHandler> handlers) {
        this.catalog = catalog;
        this.kafka = new ApiHandler[highestKafkaKey() + 1];
        Map<Short, ApiHandler> others = new LinkedHashMap<>();
        handlers.forEach((key, handler) -> {
            if (key < kafka.length) {
                kafka[key] = handler;
            } else {
                others.put(key, handler);
            }
        });
        this.vendor = Map.copyOf(others);
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Returns the APIs and versions that have handlers, which the server decodes and advertises. */
    public ApiCatalog catalog() {
        return catalog;
    }

    /** Dispatches the request to the handler of its API, or closes the connection if there is none. */
    @Override
    public void handle(RequestContext request) {
        ApiHandler handler = find(request.apiKey());
        if (handler == null) {
            request.close("no handler for API key " + request.apiKey());
            return;
        }
        try {
            handler.handle(request);
            // A forwarded request must not close the gateway's connection.
        } catch (RuntimeException | StackOverflowError e) {
            request.fail(e);
        }
    }

    /**
     * Responds with an error instead of dispatching the request, or closes the connection if its handler cannot build
     * an error response.
     */
    public void reject(RequestContext request, Errors error) {
        if (find(request.apiKey()) instanceof RespondingHandler<?, ?>) {
            request.reply(failure(request.apiVersion(), request.body(), error));
        } else {
            request.close(error.message());
        }
    }

    /**
     * Returns the response that fails an entire request.
     *
     * @throws IllegalArgumentException if the API's handler cannot build an error response
     */
    @SuppressWarnings("unchecked") // a handler receives only requests of its API
    public ApiMessage failure(short version, ApiMessage request, Errors error) {
        if (find(request.apiKey()) instanceof RespondingHandler<?, ?> handler) {
            return ((RespondingHandler<ApiMessage, ApiMessage>) handler).failure(version, request, error);
        }
        throw new IllegalArgumentException("no error response for API key " + request.apiKey());
    }

    private ApiHandler find(short key) {
        return key >= 0 && key < kafka.length ? kafka[key] : vendor.get(key);
    }

    private static int highestKafkaKey() {
        int highest = 0;
        for (ApiKeys key : ApiKeys.values()) {
            highest = Math.max(highest, key.id);
        }
        return highest;
    }

    /** Adds the permission checks that handlers leave to their table. */
    @FunctionalInterface
    public interface Guard {
        /** The guard of a listener to which ACLs do not apply. */
        Guard NONE = (key, handler) -> handler;

        ApiHandler protect(short key, ApiHandler handler);
    }

    /** Collects handlers. Not thread-safe. */
    public static final class Builder {

        private final ApiCatalog.Builder catalog = ApiCatalog.builder();
        private final Map<Short, Function<ApiCatalog, ApiHandler>> handlers = new LinkedHashMap<>();

        private Builder() {}

        /** Adds a Kafka API with all stable versions of the message classes. */
        public Builder kafka(ApiKeys key, ApiHandler handler) {
            Objects.requireNonNull(handler, "handler");
            return kafkaWithCatalog(key, apis -> handler);
        }

        /** Adds a Kafka API with versions {@code min} to {@code max}. */
        public Builder kafka(ApiKeys key, int min, int max, ApiHandler handler) {
            Objects.requireNonNull(handler, "handler");
            catalog.kafka(key, (short) min, (short) max);
            handlers.put(key.id, apis -> handler);
            return this;
        }

        /** Adds a Kafka API whose handler needs the catalog of all APIs, including its own. */
        public Builder kafkaWithCatalog(ApiKeys key, Function<ApiCatalog, ApiHandler> handler) {
            catalog.kafka(key);
            handlers.put(key.id, handler);
            return this;
        }

        /** Adds a Braid-specific API from a catalog. */
        public Builder vendor(Api api, ApiHandler handler) {
            Objects.requireNonNull(handler, "handler");
            catalog.add(api);
            handlers.put(api.key(), apis -> handler);
            return this;
        }

        /** Returns the handler that was added for an API, so that another handler can call it without the guard. */
        @SuppressWarnings("unchecked") // the caller names the API's message classes
        public <Q extends ApiMessage, R extends ApiMessage> RespondingHandler<Q, R> responding(ApiKeys key) {
            return (RespondingHandler<Q, R>) handlers.get(key.id).apply(catalog.build());
        }

        /** Replaces the handler of a Kafka API that was added before, for example with one that wraps it. */
        public Builder replace(ApiKeys key, ApiHandler handler) {
            Objects.requireNonNull(handlers.replace(key.id, apis -> handler), key.name);
            return this;
        }

        public HandlerTable build(Guard guard) {
            ApiCatalog apis = catalog.build();
            Map<Short, ApiHandler> built = new LinkedHashMap<>();
            handlers.forEach((key, handler) -> built.put(key, guard.protect(key, handler.apply(apis))));
            return new HandlerTable(apis, built);
        }
    }
}
