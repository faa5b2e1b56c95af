package io.braid.broker;

import io.braid.broker.handler.MetadataShares;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.metrics.CommandMetrics;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.BrokerSession;
import io.braid.quorum.ImageListener;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import io.braid.quorum.message.DescribeBalancerRequest;
import io.braid.quorum.message.DescribeBalancerResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/** Adapts the broker's controller session to the interface that request handlers use. Thread-safe. */
final class SessionMetadata implements MetadataSource {
    private final CommandMetrics metrics;
    private final MetadataShares shares;
    private final ImageWaiters waiters = new ImageWaiters(this::image);
    private final List<ImageListener> listeners = new CopyOnWriteArrayList<>();
    private volatile BrokerSession session;

    SessionMetadata(CommandMetrics metrics, LongSupplier limitBytes) {
        this.metrics = metrics;
        this.shares = new MetadataShares(this::image, limitBytes);
    }

    @Override
    public MetadataShares shares() {
        return shares;
    }

    /** Call once, before the first request is served. */
    void bind(BrokerSession to) {
        session = to;
        to.onImage((before, after) -> {
            waiters.onImage(after);
            listeners.forEach(listener -> listener.onImage(before, after));
        });
    }

    @Override
    public void onImage(ImageListener listener) {
        listeners.add(listener);
    }

    @Override
    public ClusterImage image() {
        BrokerSession bound = session;
        return bound == null ? ClusterImage.EMPTY : bound.image();
    }

    @Override
    public CompletableFuture<Boolean> awaitImage(Predicate<ClusterImage> condition, long maxMs) {
        return waiters.await(condition, maxMs);
    }

    /** See {@link BrokerSession#isAcknowledgedWithin}. */
    boolean isAcknowledgedWithin(Duration time) {
        return session.isAcknowledgedWithin(time);
    }

    CompletableFuture<AlterQuorumResponse> alterQuorum(AlterQuorumRequest request) {
        return session.requestFromActive(request, AlterQuorumResponse.class);
    }

    CompletableFuture<DescribeBalancerResponse> describeBalancer() {
        return session.requestFromActive(new DescribeBalancerRequest(), DescribeBalancerResponse.class);
    }

    @Override
    public NodeRuntime runtime() {
        return NodeRuntime.SYSTEM;
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        long started = System.nanoTime();
        return session.submit(command).whenComplete((result, thrown) -> {
            if (thrown != null || result.error() == Errors.REQUEST_TIMED_OUT) {
                metrics.onFailed();
            } else {
                metrics.onApplied(System.nanoTime() - started);
            }
        });
    }
}
