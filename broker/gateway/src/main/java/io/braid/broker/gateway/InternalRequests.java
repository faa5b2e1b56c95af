package io.braid.broker.gateway;

import io.braid.broker.access.Caller;
import io.braid.broker.data.Sender;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Sends requests through the gateway, which applies the sender's permissions and quotas, and retries after a failover. Thread-safe. */
public final class InternalRequests {
    public static final int TIMEOUT_MS = 30_000;

    /** The ids avoid those of real connections and of the HTTP API. */
    private final AtomicLong connectionIds = new AtomicLong(2L << 48);

    private final RequestHandler gateway;

    /** A response, and the pause that a quota requires. */
    public record Reply(ApiMessage body, int throttleMs) {}

    public InternalRequests(RequestHandler gateway) {
        this.gateway = gateway;
    }

    /** Must be called on the sender's loop. Each request has a separate connection, so that none waits for another. */
    public CompletableFuture<Reply> send(Sender from, ApiMessage body, int version, int sizeBytes) {
        return send(gateway, from, body, version, sizeBytes);
    }

    public CompletableFuture<Reply> send(RequestHandler to, Sender from, ApiMessage body, int version, int sizeBytes) {
        ConnectionState connection = connect(from);
        return start(to, connection, from.caller(), body, version, sizeBytes)
                .whenCompleteAsync((response, failure) -> connection.markClosed(), from.loop());
    }

    /** Sends a request without records on a connection that outlasts it. Must be called on the connection's loop. */
    public CompletableFuture<Reply> send(
            RequestHandler to, ConnectionState connection, Caller caller, ApiMessage body, int version) {
        // The receiver may close the connection, which the handler still uses during its reply.
        return start(to, connection, caller, body, version, 0)
                .whenCompleteAsync((response, failure) -> {}, connection.eventLoop());
    }

    /** Returns a connection, which the sender must mark as closed. */
    public ConnectionState connect(Sender from) {
        Caller caller = from.caller();
        return new ConnectionState(
                connectionIds.incrementAndGet(),
                caller.listener(),
                caller.remoteAddress(),
                caller.principal(),
                from.loop());
    }

    private static CompletableFuture<Reply> start(
            RequestHandler to, ConnectionState connection, Caller caller, ApiMessage body, int version, int sizeBytes) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        try {
            to.handle(new RequestContext(
                    connection, body.apiKey(), (short) version, caller.clientId(), body, sizeBytes, new Sink(reply)));
        } catch (RuntimeException e) {
            reply.completeExceptionally(e);
        }
        return reply;
    }

    private record Sink(CompletableFuture<Reply> future) implements ReplySink {
        @Override
        public void reply(RequestContext request, ApiMessage response) {
            future.complete(new Reply(response, request.muteMs()));
        }

        @Override
        public void replyNothing(RequestContext request) {
            future.completeExceptionally(Errors.REQUEST_TIMED_OUT.exception());
        }

        @Override
        public void close(RequestContext request, String reason) {
            future.completeExceptionally(Errors.BROKER_NOT_AVAILABLE.exception(reason));
        }
    }
}
