package io.braid.quorum;

import io.braid.image.ControllerImage;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ProtocolClient;
import io.braid.quorum.message.VendorApis;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A socket channel to a controller. Connects on demand, and reconnects when a connection closes or stops responding.
 * Responses on a connection arrive in request order, so long polls and commands use separate connections and never
 * delay heartbeats. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each chain completes a separate future or needs no result
public final class SocketControllerChannel implements ControllerChannel {
    private final int nodeId;
    private final String host;
    private final int port;
    private final EventLoopGroup group;
    private final ConnectOptions options;
    private final Lane heartbeats = new Lane();
    private final Lane polls = new Lane();
    private final Lane commands = new Lane();
    private volatile boolean closed;

    /** Creates a channel to a controller whose node id is unknown. */
    public SocketControllerChannel(String host, int port, EventLoopGroup group) {
        this(host, port, group, ConnectOptions.DEFAULT);
    }

    public SocketControllerChannel(String host, int port, EventLoopGroup group, ConnectOptions options) {
        this(-1, host, port, group, options);
    }

    public SocketControllerChannel(ControllerImage controller, EventLoopGroup group) {
        this(controller, group, ConnectOptions.DEFAULT);
    }

    public SocketControllerChannel(ControllerImage controller, EventLoopGroup group, ConnectOptions options) {
        this(controller.nodeId(), controller.host(), controller.controllerPort(), group, options);
    }

    private SocketControllerChannel(int nodeId, String host, int port, EventLoopGroup group, ConnectOptions options) {
        this.nodeId = nodeId;
        this.host = host;
        this.port = port;
        this.group = group;
        this.options = options;
    }

    @Override
    public int nodeId() {
        return nodeId;
    }

    @Override
    public CompletableFuture<ApiMessage> send(ApiMessage request, Duration timeout) {
        Lane lane =
                switch (request.apiKey()) {
                    case VendorApis.FETCH_METADATA -> polls;
                    case VendorApis.SUBMIT_COMMAND -> commands;
                    default -> heartbeats;
                };
        return lane.client()
                .thenCompose(client -> client.send(request.apiKey(), (short) 0, request, timeout)
                        .whenComplete((response, failure) -> {
                            if (failure instanceof TimeoutException) {
                                lane.onSilence(client);
                            } else if (failure == null) {
                                lane.onResponse(client);
                            }
                        }))
                .exceptionallyCompose(SocketControllerChannel::asIoException);
    }

    private static CompletableFuture<ApiMessage> asIoException(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return CompletableFuture.failedFuture(
                cause instanceof IOException ? cause : new IOException(cause.toString(), cause));
    }

    @Override
    public String target() {
        return host + ":" + port;
    }

    @Override
    public void close() {
        closed = true;
        heartbeats.close();
        polls.close();
        commands.close();
    }

    /**
     * One connection, opened on first use and replaced after a request timeout, because the other host may have lost
     * power, which TCP reports minutes later, if at all. The old connection stays open until the new one delivers a
     * response, because a controller that is merely slow would treat the close as this broker's death. Thread-safe.
     */
    private final class Lane {
        private CompletableFuture<ProtocolClient> current =
                CompletableFuture.failedFuture(new IOException("not connected yet"));
        private volatile Optional<ProtocolClient> silent = Optional.empty();

        synchronized CompletableFuture<ProtocolClient> client() {
            if (closed) {
                return CompletableFuture.failedFuture(new IOException("the channel is closed"));
            }
            boolean usable = !current.isDone() || isCurrent(ProtocolClient::isOpen);
            if (!usable) {
                current = ProtocolClient.connect(host, port, VendorApis.CATALOG, group, options);
            }
            return current;
        }

        synchronized void onSilence(ProtocolClient client) {
            if (isCurrent(client::equals)) {
                silent.ifPresent(ProtocolClient::close);
                silent = Optional.of(client);
                current = CompletableFuture.failedFuture(new IOException("the controller did not respond"));
            }
        }

        void onResponse(ProtocolClient client) {
            if (silent.isPresent()) {
                endSilent(client);
            }
        }

        private synchronized void endSilent(ProtocolClient responding) {
            if (isCurrent(responding::equals)) {
                silent.ifPresent(ProtocolClient::close);
                silent = Optional.empty();
            }
        }

        private boolean isCurrent(Predicate<ProtocolClient> test) {
            return current.isDone() && !current.isCompletedExceptionally() && test.test(current.join());
        }

        synchronized void close() {
            current.thenAccept(ProtocolClient::close);
            silent.ifPresent(ProtocolClient::close);
        }
    }
}
