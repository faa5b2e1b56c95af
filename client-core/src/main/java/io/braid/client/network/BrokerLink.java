package io.braid.client.network;

import io.braid.client.routing.BrokerNode;
import io.braid.protocol.MessageEncoder;
import io.braid.protocol.network.LeasedResponse;
import io.braid.protocol.network.ProtocolClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one address. It is established on first use, and again after a backoff when it is lost. Owned by
 * the event loop, on which all methods are called and all futures complete.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
public final class BrokerLink {
    private static final Logger log = LoggerFactory.getLogger(BrokerLink.class);

    /** Receives state changes on the event loop. */
    public interface Listener {
        /** Called when the link is ready. */
        void onReady(BrokerLink link);

        /** Called when the link is lost or cannot be established. {@link #retryInNs} returns the backoff. */
        void onDown(BrokerLink link, Throwable cause);
    }

    private final BrokerNode node;
    private final Connector connector;
    private final Backoff backoff;
    private final Listener listener;
    private Optional<Connector.Ready> ready = Optional.empty();
    private boolean connecting;
    /** True until the first response arrives. An earlier disconnect may indicate mismatched security settings. */
    private boolean unexplained;

    private boolean closed;
    /** The number of consecutive connection attempts that timed out after the broker accepted them. */
    private int consecutiveTimeouts;

    BrokerLink(BrokerNode node, Connector connector, Backoff backoff, Listener listener) {
        this.node = node;
        this.connector = connector;
        this.backoff = backoff;
        this.listener = listener;
    }

    public BrokerNode node() {
        return node;
    }

    public boolean ready() {
        return ready.isPresent() && ready.get().client().isOpen();
    }

    /** Starts connecting, unless the link is ready, already connecting, or backing off. */
    public void ensure(long nowNs) {
        if (closed || connecting || ready() || retryInNs(nowNs) > 0) {
            return;
        }
        connecting = true;
        connector
                .connect(node.host(), node.port(), connector.responseTimeout(consecutiveTimeouts))
                .whenComplete(this::onConnected);
    }

    /** Returns the remaining backoff in nanoseconds, or 0 if there is none. */
    public long retryInNs(long nowNs) {
        return backoff.remainingNs(nowNs);
    }

    private void onConnected(Connector.Ready created, Throwable failure) {
        connecting = false;
        if (failure != null) {
            log.debug("connection failed broker={} address={} cause={}", node.id(), node.address(), failure.toString());
            consecutiveTimeouts = Connector.isTimeout(failure) ? consecutiveTimeouts + 1 : 0;
            down(failure);
            return;
        }
        if (closed) {
            created.client().close();
            return;
        }
        ready = Optional.of(created);
        unexplained = true;
        backoff.reset();
        consecutiveTimeouts = 0;
        log.debug("connected broker={} address={}", node.id(), node.address());
        ProtocolClient client = created.client();
        client.onClose(() -> onClosed(client));
        if (ready()) {
            listener.onReady(this);
        }
    }

    private void onClosed(ProtocolClient client) {
        if (ready.isPresent() && ready.get().client().equals(client)) {
            ready = Optional.empty();
            IOException lost = new IOException("connection to " + node.address() + " was lost");
            if (!unexplained) {
                down(lost);
            } else { // a disconnect is the only sign that the listener requires authentication
                connecting = true;
                connector.explain(node.host(), node.port(), lost).thenAccept(cause -> {
                    connecting = false;
                    down(cause);
                });
            }
        }
    }

    private void down(Throwable cause) {
        if (closed) {
            return;
        }
        backoff.pause(System.nanoTime());
        listener.onDown(this, cause);
    }

    /**
     * Returns the versions that the broker supports.
     *
     * @throws IllegalStateException if the link is not ready
     */
    public ApiVersionRanges versions() {
        return ready.orElseThrow(() -> new IllegalStateException("not connected to " + node.address()))
                .versions();
    }

    /**
     * Sends a request. Responses arrive in request order. The future fails with an IOException if the link is not ready
     * or is lost before the response, in which case the broker may or may not have processed the request. It fails with
     * a TimeoutException if the response is late; the link is then closed, because no later response can arrive before
     * it.
     */
    public CompletableFuture<ApiMessage> send(short key, short version, ApiMessage request, Duration timeout) {
        return call(request, version, client -> client.send(key, version, request, timeout));
    }

    /** Like {@link #send}, with the client's request timeout. */
    public <R> CompletableFuture<R> request(short version, ApiMessage request, Class<R> responseType) {
        return send(request.apiKey(), version, request, connector.requestTimeout())
                .thenApply(responseType::cast);
    }

    /** Like {@link #request}, in the {@linkplain ApiVersionRanges#version highest version} that the broker supports. */
    public <R> CompletableFuture<R> requestUpTo(int highestVersion, ApiMessage request, Class<R> responseType) {
        return request(versions().version(ApiKeys.forId(request.apiKey()), highestVersion), request, responseType);
    }

    /**
     * Like {@link #send}, but for a request that has no response. The future completes with an empty message once the
     * request has been written to the socket.
     */
    public CompletableFuture<ApiMessage> sendUnanswered(
            short key, short version, ApiMessage request, Duration timeout) {
        return call(request, version, client -> client.sendWithoutResponse(key, version, request, timeout));
    }

    /**
     * Like {@link #send}, but the records in the response are views of the received frame. The caller must release the
     * response.
     */
    public CompletableFuture<LeasedResponse> sendLeased(
            short key, short version, ApiMessage request, Duration timeout) {
        return call(request, version, client -> client.sendLeased(key, version, request, timeout));
    }

    private <T> CompletableFuture<T> call(
            ApiMessage request, short version, Function<ProtocolClient, CompletableFuture<T>> sending) {
        if (!ready()) {
            MessageEncoder.discard(request, version);
            return CompletableFuture.failedFuture(new IOException("not connected to " + node.address()));
        }
        ProtocolClient client = ready.get().client();
        return sending.apply(client).whenComplete((response, failure) -> {
            unexplained &= failure != null && !(failure instanceof TimeoutException);
            if (failure instanceof TimeoutException) {
                client.close(); // an unresponsive broker would not respond to a probe either
            }
        });
    }

    /** Closes the link permanently and fails in-flight requests. */
    public void close() {
        closed = true;
        ready.ifPresent(created -> created.client().close());
        ready = Optional.empty();
    }
}
