package io.braid.broker.http;

import io.braid.broker.access.Caller;
import io.braid.broker.access.Identity;
import io.braid.broker.handler.RespondingHandler;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.page.SchemaRegistryRequest;
import io.braid.protocol.page.SchemaRegistryResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.io.ByteArrayInputStream;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves the schema registry's REST API on the Kafka listeners. The command line therefore needs no second address, and
 * can use every authentication mechanism. The routes authorize, limit and audit each request as for HTTP. Thread-safe.
 */
public final class RegistryTunnel implements RespondingHandler<SchemaRegistryRequest, SchemaRegistryResponse> {
    private static final Set<String> METHODS = Set.of("GET", "POST", "PUT", "DELETE");

    private volatile BiConsumer<Exchange, Identity> routes; // null while the node starts

    public void open(BiConsumer<Exchange, Identity> service) {
        routes = service;
    }

    @Override
    public CompletableFuture<SchemaRegistryResponse> respondTo(RequestContext context, SchemaRegistryRequest call) {
        Request.Peer peer = new Request.Peer(
                context.remoteAddress(),
                false,
                context.principal(),
                context.connection().eventLoop());
        Request request = new Request(call.method(), call.target(), EmptyHttpHeaders.INSTANCE, peer);
        if (!METHODS.contains(call.method())
                || !RegistryProtocol.isPath(request.path())
                || call.target().length() > HttpLimits.MAX_LINE_BYTES
                || !call.target().matches("[!-~]+")) {
            throw Errors.INVALID_REQUEST.exception();
        }
        if (call.body().length > HttpLimits.MAX_BODY_BYTES) {
            throw Errors.MESSAGE_TOO_LARGE.exception();
        }
        if (routes == null) {
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
        }
        Tunneled exchange = new Tunneled(request, new ByteArrayInputStream(call.body()), new CompletableFuture<>());
        routes.accept(exchange, Identity.permanent(context.principal()));
        return exchange.result();
    }

    @Override
    public CompletableFuture<SchemaRegistryResponse> respond(Caller caller, short version, SchemaRegistryRequest call) {
        throw new IllegalStateException("a registry request needs its connection");
    }

    @Override
    public SchemaRegistryResponse failure(short version, SchemaRegistryRequest call, Errors error) {
        return new SchemaRegistryResponse(error);
    }

    /** Ignores the connection's events, because the registry has no streams or long polls. */
    private record Tunneled(
            Request request, ByteArrayInputStream content, CompletableFuture<SchemaRegistryResponse> result)
            implements Exchange {
        @Override
        public CompletableFuture<ByteArrayInputStream> body(IntConsumer reserve) {
            return CompletableFuture.completedFuture(content.available())
                    .thenAccept(reserve::accept)
                    .thenApply(reserved -> content);
        }

        @Override
        public void respond(Response response, Runnable sent) {
            sent.run(); // from here on, the Kafka listener's budget covers the response
            result.complete(new SchemaRegistryResponse(response.status().code(), response.body()));
        }

        @Override
        public void admit() {}

        @Override
        public void onClose(Runnable action) {}

        @Override
        public void onAbandoned(Runnable action) {}
    }
}
