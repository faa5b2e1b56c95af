package io.braid.quorum;

import io.braid.controller.CommandResult;
import io.braid.controller.NewTopicDefaults;
import io.braid.controller.state.MetadataBudget;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.BrokerHeartbeatRequest.DiskState;
import io.braid.quorum.message.DescribeBalancerRequest;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.QuorumStatusRequest;
import io.braid.quorum.message.RegisterBrokerRequest;
import io.braid.quorum.message.RegisterBrokerResponse;
import io.braid.quorum.message.ReportLoadRequest;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.quorum.message.SubmitCommandResponse;
import io.braid.quorum.raft.QuorumListener;
import io.braid.quorum.raft.QuorumNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles controller requests independently of the transport, and runs the duties of the active controller.
 * Thread-safe: requests arrive on any thread, and the controller thread, which never blocks, owns these parts:
 *
 * <ul>
 * <li>{@link BrokerSessions}: registration and heartbeats
 * <li>{@link MetadataPolls}: long polls for metadata
 * <li>{@link QuorumRequests}: quorum status and changes
 * <li>{@link LeaderDuties}: background duties
 * <li>{@link SlowDisks}: demotions
 * </ul>
 *
 * <p>Commands go to the {@link QuorumNode}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each chain completes a separate future or needs no result
public final class ControllerService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerService.class);
    static final long TICK_MS = 50;
    /** The interval of a node that is the entire cluster, and so has no failure to detect. */
    private static final long ALONE_TICK_MS = 500;
    /** A tick that is this late indicates that the controller itself stalled. */
    private static final long STALL_NS = 500_000_000L;

    private final NodeRuntime runtime;
    private final QuorumNode node;
    private final ScheduledThreadPoolExecutor thread;
    private final ScheduledThreadPoolExecutor background;
    private final QuorumListener fromQuorum = new FromQuorum();
    private final LeaderHints hints;
    private final MetadataPolls polls;
    private final BrokerSessions brokers;
    private final QuorumRequests quorum;
    private final LeaderDuties duties;
    private final SlowDisks disks;
    private final BalancerService balancer;
    private final NewTopicDefaults newTopics;
    private final MetadataBudget budget;
    private boolean leading;
    private long lastTickNs;
    private long tickMs = TICK_MS;
    private Future<?> nextTick;

    public ControllerService(QuorumNode node, ControllerConfig config) {
        this.runtime = node.runtime();
        this.lastTickNs = runtime.nowNs();
        this.node = node;
        this.thread = runtime.scheduler("braid-controller");
        this.background = runtime.scheduler("braid-controller-snapshots");
        Executor onThread = this::onThread;
        this.hints = new LeaderHints(node, config.controllers());
        this.polls = new MetadataPolls(runtime, hints, background);
        this.brokers = new BrokerSessions(node, config.liveness(), hints, onThread);
        this.quorum = new QuorumRequests(node, hints, onThread);
        this.duties = new LeaderDuties(node, config, brokers::reportsLinks, onThread);
        this.disks = new SlowDisks(node);
        this.newTopics = config.newTopics();
        this.budget = new MetadataBudget(config.maxMetadataBytes());
        this.balancer = new BalancerService(node, hints, config.balancer(), budget);
        scheduleTick();
        node.addListener(fromQuorum);
    }

    void onDiskState(DiskState state) {
        onThread(() -> disks.onOwnDisk(state));
    }

    BalancerService balancer() {
        return balancer;
    }

    /** Returns an in-process channel to this controller, with the same messages but no socket. */
    public ControllerChannel channel() {
        return new LocalControllerChannel(runtime, this, node.self().nodeId());
    }

    /**
     * Handles a request from {@link io.braid.quorum.message}. The future completes on any thread, and fails only if the
     * request type is unknown or the service is closed.
     *
     * @param local whether the caller is in this process and can receive an image object in the response
     */
    CompletableFuture<ApiMessage> handle(ApiMessage request, ConnectionState connection, boolean local) {
        CompletableFuture<ApiMessage> response = new CompletableFuture<>();
        try {
            thread.execute(() -> complete(response, () -> dispatch(request, connection, local)));
        } catch (RejectedExecutionException e) {
            response.completeExceptionally(new IllegalStateException("the controller is closed", e));
        }
        return response;
    }

    private static void complete(
            CompletableFuture<ApiMessage> reply, Supplier<CompletableFuture<? extends ApiMessage>> handler) {
        try {
            handler.get().whenComplete((response, failure) -> {
                if (failure != null) {
                    reply.completeExceptionally(failure);
                } else {
                    reply.complete(response);
                }
            });
        } catch (RuntimeException e) {
            reply.completeExceptionally(e);
        }
    }

    private CompletableFuture<? extends ApiMessage> dispatch(
            ApiMessage request, ConnectionState connection, boolean local) {
        if (request instanceof BrokerHeartbeatRequest heartbeat) {
            disks.onHeartbeat(heartbeat);
            return brokers.heartbeat(heartbeat, connection);
        }
        if (request instanceof FetchMetadataRequest fetch) {
            return polls.fetch(fetch, local, runtime.nowNs());
        }
        if (request instanceof SubmitCommandRequest submit) {
            return submit(submit);
        }
        if (request instanceof RegisterBrokerRequest register) {
            Optional<Proposal> proposal = decode(register.proposal());
            return proposal.isEmpty()
                    ? done(new RegisterBrokerResponse(
                            Errors.INVALID_REQUEST,
                            "the request does not contain a registration",
                            hints.leader(),
                            -1,
                            0))
                    : brokers.register(proposal.get(), register.clusterId(), connection);
        }
        if (request instanceof ReportLoadRequest load) {
            return done(balancer.report(load.report()));
        }
        if (request instanceof DescribeBalancerRequest) {
            return balancer.describe();
        }
        if (request instanceof QuorumStatusRequest) {
            return done(quorum.status(brokers.observers(runtime.nowNs())));
        }
        if (request instanceof AlterQuorumRequest alter) {
            return quorum.alter(alter);
        }
        return CompletableFuture.failedFuture(
                new IllegalArgumentException("not a controller request: " + request.apiKey()));
    }

    private CompletableFuture<? extends ApiMessage> submit(SubmitCommandRequest request) {
        Optional<Proposal> proposal = decode(request.proposal());
        if (proposal.isEmpty()) {
            return done(submitted(
                    CommandResult.failed(Errors.INVALID_REQUEST, "the request does not contain a valid command")));
        }
        Proposal complete = new Proposal(
                proposal.get().id(), newTopics.applyTo(proposal.get().command()));
        balancer.onCommand(complete.command());
        CompletableFuture<CommandResult> result = node.leads()
                ? budget.admit(complete, node.state(), () -> node.submit(complete))
                : node.submit(complete);
        return result.thenApply(this::submitted);
    }

    private SubmitCommandResponse submitted(CommandResult result) {
        Errors way = result.error() == Errors.NOT_CONTROLLER ? Errors.NOT_CONTROLLER : Errors.NONE;
        return new SubmitCommandResponse(way, way == Errors.NONE ? "" : result.message(), hints.leader(), result);
    }

    private static Optional<Proposal> decode(byte[] bytes) {
        try {
            return Optional.of(ProposalCodec.decode(bytes));
        } catch (MalformedException e) {
            LOG.warn("rejected a malformed command: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private void scheduleTick() {
        nextTick = thread.scheduleWithFixedDelay(this::tick, tickMs, tickMs, TimeUnit.MILLISECONDS);
    }

    /** Ticks rarely while this node is the only controller and the only broker. */
    private void adjustTick() {
        ClusterImage image = node.image();
        boolean alone = leading
                && image.controllers().size() <= 1
                && image.brokers().size() == 1
                && image.broker(node.self().nodeId())
                        .filter(own -> !own.fenced())
                        .isPresent();
        long wantedMs = alone ? ALONE_TICK_MS : TICK_MS;
        if (wantedMs != tickMs && !thread.isShutdown()) {
            tickMs = wantedMs;
            lastTickNs = runtime.nowNs();
            brokers.onTickChanged(TimeUnit.MILLISECONDS.toNanos(tickMs), lastTickNs);
            nextTick.cancel(false);
            scheduleTick();
        }
    }

    private void tick() {
        try {
            long now = runtime.nowNs();
            long late = now - lastTickNs - TimeUnit.MILLISECONDS.toNanos(tickMs);
            lastTickNs = now;
            if (late > STALL_NS) {
                LOG.warn("controller stalled, extending broker sessions ms={}", late / 1_000_000);
                brokers.extendAll(late);
            }
            polls.tick(now);
            brokers.tick(now);
            if (leading) {
                disks.tick(now);
                duties.tick(now);
            }
            adjustTick();
        } catch (RuntimeException e) {
            LOG.error("controller tick failed", e);
        }
    }

    private static <T> CompletableFuture<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }

    private void onThread(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.trace("closed", e);
        }
    }

    /** Stops the service and fails pending requests. The Raft member keeps running. */
    @Override
    public void close() {
        node.removeListener(fromQuorum);
        onThread(() -> polls.failAll(new IllegalStateException("the controller is closed")));
        thread.shutdown();
        background.shutdown();
        balancer.close();
    }

    /** Forwards events from the Raft threads to the controller thread. */
    private final class FromQuorum implements QuorumListener {
        @Override
        public void onApplied(ClusterImage before, ClusterImage after, List<MetadataRecord> records, RequestId cause) {
            onThread(() -> {
                polls.onApplied(before, after, records, cause, runtime.nowNs());
                adjustTick();
            });
        }

        @Override
        public void onReplaced(ClusterImage image) {
            onThread(() -> polls.onReplaced(image, runtime.nowNs()));
        }

        @Override
        public void onLeading() {
            onThread(() -> {
                long now = runtime.nowNs();
                leading = true;
                brokers.startLeading(now);
                duties.startLeading(now);
                balancer.onLeading(true);
                LOG.info(
                        "controller became active node={} version={}",
                        node.self().nodeId(),
                        node.image().version());
                tick(); // the first leader creates the cluster, and every node waits for that
            });
        }

        @Override
        public void onNotLeading() {
            onThread(() -> {
                leading = false;
                brokers.stopLeading();
                balancer.onLeading(false);
            });
        }
    }
}
