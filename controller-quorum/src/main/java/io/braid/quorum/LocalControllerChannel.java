package io.braid.quorum;

import io.braid.image.ControllerImage;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.ApiMessage;

/** A channel to the controller in the same process. The controller treats closing it like a closed connection. */
@SuppressWarnings("FutureReturnValueIgnored") // each chain completes a separate future or needs no result
public final class LocalControllerChannel implements ControllerChannel {
    /** The source of connection ids. They are negative to avoid those of sockets, which count up from 0. */
    private static final AtomicLong IDS = new AtomicLong(-1);

    private final NodeRuntime runtime;
    private final ControllerService service;
    private final int nodeId;
    private final ConnectionState connection;

    LocalControllerChannel(NodeRuntime runtime, ControllerService service, int nodeId) {
        this.runtime = runtime;
        this.connection = new ConnectionState(
                runtime,
                IDS.getAndDecrement(),
                "local",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                Principal.ANONYMOUS);
        this.service = service;
        this.nodeId = nodeId;
    }

    @Override
    public int nodeId() {
        return nodeId;
    }

    @Override
    public boolean connectsTo(ControllerImage controller) {
        return controller.nodeId() == nodeId;
    }

    @Override
    public CompletableFuture<ApiMessage> send(ApiMessage request, Duration timeout) {
        if (connection.closed()) {
            return CompletableFuture.failedFuture(new IOException("the channel is closed"));
        }
        CompletableFuture<ApiMessage> reply = new CompletableFuture<>();
        service.handle(request, connection, true).whenComplete((response, failure) -> {
            if (failure != null) {
                reply.completeExceptionally(new IOException(failure.getMessage(), failure));
            } else {
                reply.complete(response);
            }
        });
        return runtime.orTimeout(reply, timeout);
    }

    @Override
    public String target() {
        return "the controller in this process";
    }

    @Override
    public void close() {
        connection.markClosed();
    }
}
