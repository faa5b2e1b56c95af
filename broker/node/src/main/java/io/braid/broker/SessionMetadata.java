package io.braid.broker;

import io.braid.broker.handler.MetadataShares;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ReadBarrier;
import io.braid.broker.metrics.CommandMetrics;
import io.braid.broker.replication.ClusterView;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.state.TopicFileAccess;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import io.braid.quorum.message.DescribeBalancerRequest;
import io.braid.quorum.message.DescribeBalancerResponse;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.session.BrokerSession;
import io.braid.quorum.session.ImageListener;
import io.braid.quorum.store.TopicStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/** Adapts the broker's controller session to the interfaces that handlers and replication use. Thread-safe. */
final class SessionMetadata implements MetadataSource, ClusterView {
    private final NodeRuntime runtime;
    private final CommandMetrics metrics;
    private final Supplier<TopicStore> topics;
    private final MetadataShares shares;
    private final ImageWaiters waiters;
    private final ReadBarrier barrier = new ReadBarrier(this);
    private final List<ImageListener> listeners = new CopyOnWriteArrayList<>();
    private volatile BrokerSession session;

    SessionMetadata(NodeRuntime runtime, CommandMetrics metrics, Supplier<TopicStore> topics, LongSupplier limitBytes) {
        this.topics = topics;
        this.runtime = runtime;
        this.metrics = metrics;
        this.waiters = new ImageWaiters(runtime, this::image);
        this.shares = new MetadataShares(this::image, limitBytes);
    }

    @Override
    public MetadataShares shares() {
        return shares;
    }

    @Override
    public TopicFileAccess temporaryTopicFiles() {
        return topics.get().temporaryFiles();
    }

    /** Starts to follow a session that has registered. Until then, the image is empty. */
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

    @Override
    public CompletableFuture<Boolean> catchUp() {
        return barrier.await();
    }

    @Override
    public long appliedByAll() {
        BrokerSession bound = session;
        return bound == null ? 0 : bound.appliedByAll();
    }

    @Override
    public long brokerEpoch() {
        BrokerSession bound = session;
        return bound == null ? -1 : bound.brokerEpoch();
    }

    @Override
    public void onVersionSeen(long version) {
        BrokerSession bound = session;
        if (bound != null && version > bound.image().version()) {
            bound.catchUp(version);
        }
    }

    @Override
    public CompletableFuture<Void> awaitVersion(long version) {
        BrokerSession bound = session;
        return bound == null ? new CompletableFuture<>() : bound.awaitVersion(version);
    }

    /** Returns the session of a registered broker. */
    BrokerSession session() {
        return session;
    }

    /** Returns the state of the quorum as the active controller reports it. */
    CompletableFuture<QuorumInfo> quorum() {
        return session.quorum();
    }

    CompletableFuture<AlterQuorumResponse> alterQuorum(AlterQuorumRequest request) {
        return session.requestFromActive(request, AlterQuorumResponse.class);
    }

    CompletableFuture<DescribeBalancerResponse> describeBalancer() {
        return session.requestFromActive(new DescribeBalancerRequest(), DescribeBalancerResponse.class);
    }

    @Override
    public NodeRuntime runtime() {
        return runtime;
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        long started = runtime.nowNs();
        return session.submit(command).whenComplete((result, thrown) -> {
            if (thrown != null || result.error() == Errors.REQUEST_TIMED_OUT) {
                metrics.onFailed();
            } else {
                metrics.onApplied(runtime.nowNs() - started);
            }
        });
    }
}
