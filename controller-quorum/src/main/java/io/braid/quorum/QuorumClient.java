package io.braid.quorum;

import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import io.braid.quorum.message.QuorumStatusRequest;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.message.VendorResponse;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The command line's client for describing and changing the quorum. Finds the leader through any controller. Owned by
 * one thread; methods block.
 */
public final class QuorumClient implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_MS = 100;

    private final NodeRuntime runtime;
    private final EventLoopGroup group;
    private final Duration timeout;
    private final ConnectOptions options;
    private final SocketControllerChannel first;
    private SocketControllerChannel current;

    /**
     * Creates a client that connects on demand.
     *
     * @param host the host of any controller's listener
     * @param group event loops that the caller owns
     * @param timeout how long to keep retrying an operation
     * @param options for controller listeners that use TLS
     */
    public QuorumClient(String host, int port, EventLoopGroup group, Duration timeout, ConnectOptions options) {
        this.runtime = NodeRuntime.of(group);
        this.group = group;
        this.timeout = timeout;
        this.options = options;
        this.first = new SocketControllerChannel(host, port, group, options);
        this.current = first;
    }

    /**
     * Returns the status from the leader, or from the given controller if there is no leader before the timeout.
     *
     * @throws IOException with a one-line message if no controller responds
     */
    public QuorumStatusResponse status() throws IOException, InterruptedException {
        long deadlineNs = runtime.nowNs() + timeout.toNanos();
        QuorumStatusResponse last = null;
        IOException failure = new IOException("no controller responded");
        while (true) {
            try {
                QuorumStatusResponse response = request(new QuorumStatusRequest(), QuorumStatusResponse.class);
                last = response;
                if (response.info().leaderId() == response.member().nodeId()) {
                    return response;
                }
                follow(response);
            } catch (IOException e) {
                failure = e;
                useBootstrapController();
            }
            if (runtime.nowNs() - deadlineNs >= 0) {
                if (last == null) {
                    throw failure;
                }
                return last;
            }
            Thread.sleep(RETRY_MS);
        }
    }

    /**
     * Changes the set of controllers.
     *
     * @throws IOException with a one-line message if the change is rejected, or if no leader responds in time, in
     *     which case it may still have been applied
     */
    public AlterQuorumResponse alter(AlterQuorumRequest request) throws IOException, InterruptedException {
        long deadlineNs = runtime.nowNs() + timeout.toNanos();
        IOException failure = new IOException(
                "there is no active controller; start a majority of the controllers with their own disks, or restore the cluster if those are lost");
        while (true) {
            try {
                AlterQuorumResponse response = request(request, AlterQuorumResponse.class);
                if (response.error() == Errors.NONE) {
                    return response;
                }
                if (response.error() != Errors.NOT_CONTROLLER && response.error() != Errors.INVALID_UPDATE_VERSION) {
                    throw new RejectedException(response.message());
                }
                follow(response);
            } catch (RejectedException e) {
                throw e;
            } catch (IOException e) {
                failure = e;
                useBootstrapController();
            }
            if (runtime.nowNs() - deadlineNs >= 0) {
                throw failure;
            }
            Thread.sleep(RETRY_MS);
        }
    }

    /** Thrown when the controllers reject a change. */
    public static final class RejectedException extends IOException {
        private static final long serialVersionUID = 1L;

        RejectedException(String message) {
            super(message);
        }
    }

    private void follow(VendorResponse response) {
        VendorResponse.Leader leader = response.leader();
        String target = leader.host() + ":" + leader.port();
        if (!leader.host().isEmpty() && !current.target().equals(target)) {
            closeCurrent();
            current = new SocketControllerChannel(leader.host(), leader.port(), group, options);
        }
    }

    private void useBootstrapController() {
        closeCurrent();
        current = first;
    }

    private void closeCurrent() {
        if (current != first) {
            current.close();
        }
    }

    private <T extends ApiMessage> T request(ApiMessage request, Class<T> type)
            throws IOException, InterruptedException {
        try {
            ApiMessage response =
                    current.send(request, REQUEST_TIMEOUT).get(REQUEST_TIMEOUT.toMillis() * 2, TimeUnit.MILLISECONDS);
            if (type.isInstance(response)) {
                return type.cast(response);
            }
            throw new IOException(current.target() + " is not a controller");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io
                    ? io
                    : new IOException(e.getCause().toString(), e);
        } catch (TimeoutException e) {
            throw new IOException(current.target() + " did not respond", e);
        }
    }

    @Override
    public void close() {
        closeCurrent();
        first.close();
    }
}
