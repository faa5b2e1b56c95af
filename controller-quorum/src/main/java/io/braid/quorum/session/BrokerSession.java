package io.braid.quorum.session;

import io.braid.controller.BrokerDecisions;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.BrokerHeartbeatRequest.DesiredState;
import io.braid.quorum.message.BrokerHeartbeatRequest.DiskState;
import io.braid.quorum.message.BrokerHeartbeatResponse;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.message.QuorumStatusRequest;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.message.RegisterBrokerRequest;
import io.braid.quorum.message.RegisterBrokerResponse;
import io.braid.quorum.message.VendorResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's session with the controllers. It registers the broker, sends heartbeats, keeps the metadata image up to
 * date, and submits commands. While no controller responds, it keeps the last image and retries. Thread-safe; the
 * session thread owns all state and blocks only on topic files.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each chain completes a separate future or needs no result
public final class BrokerSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerSession.class);
    private static final long CATCH_UP_GRACE_MS = 300;
    private static final long RECEIVE_RETRY_MS = 1_000;

    /** How long to retry while the broker id seems to be in use. Longer than it takes to expire a dead session. */
    private static final Duration DUPLICATE_REGISTRATION_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The files of a broker's metadata.
     *
     * @param topics the node's store, which the caller closes after the session
     * @param copy empty if a controller in this process keeps the metadata
     */
    public record Storage(TopicStore topics, Optional<MetadataCopy> copy) {}

    private final NodeRuntime runtime;
    private final SessionConfig config;
    private final int brokerId;
    private final KnownControllers controllers;
    private final QuorumNode.FatalListener fatal;
    private final SessionThread thread;
    private final ImageHolder images = new ImageHolder();
    private final SessionCommands commands;
    private final BrokerMetadata metadata;
    private final PeerSnapshots peers;
    private final HeartbeatLoop heartbeats;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile long brokerEpoch = -1;
    private final AtomicBoolean catchingUp = new AtomicBoolean();
    private final StaleFeed staleFeed;
    private ControllerChannel polled;
    private long pollRound;
    private boolean registering;
    private OptionalLong rejectedSinceNs = OptionalLong.empty();
    private boolean fetchFailing;

    private BrokerSession(
            NodeRuntime runtime,
            SessionConfig config,
            Storage storage,
            KnownControllers controllers,
            QuorumNode.FatalListener fatal) {
        this.runtime = runtime;
        this.config = config;
        this.brokerId = config.registration().brokerId();
        this.controllers = controllers;
        this.fatal = fatal;
        this.thread = new SessionThread(runtime, config);
        this.commands = new SessionCommands(runtime, config, thread, controllers, images);
        this.metadata = new BrokerMetadata(config, storage, thread, images);
        this.peers = new PeerSnapshots(runtime, metadata, config.peers(), thread, images);
        this.polled = controllers.leader();
        this.staleFeed = new StaleFeed(config.heartbeatInterval().multipliedBy(2));
        this.heartbeats = new HeartbeatLoop(
                runtime,
                config,
                controllers::all,
                () -> images.image().version(),
                (from, request, response) -> thread.execute(() -> onHeartbeat(from, request, response)));
    }

    /**
     * Starts a session without blocking. {@link #ready} completes once the broker is registered. Once the metadata lists
     * the controllers, the session connects only to those.
     *
     * @param controllers the channels, which the session takes over and closes
     * @param connector connects to controllers that are not in {@code controllers}
     * @param fatal notified if the metadata is unreadable because a newer release wrote it; the node must then stop
     */
    public static BrokerSession start(
            NodeRuntime runtime,
            SessionConfig config,
            Storage storage,
            List<ControllerChannel> controllers,
            ControllerConnector connector,
            QuorumNode.FatalListener fatal) {
        return start(runtime, config, storage, new KnownControllers(controllers, Optional.of(connector)), fatal);
    }

    public static BrokerSession start(
            NodeRuntime runtime,
            SessionConfig config,
            Storage storage,
            KnownControllers controllers,
            QuorumNode.FatalListener fatal) {
        BrokerSession session = new BrokerSession(runtime, config, storage, controllers, fatal);
        session.images.addListener((before, after) -> controllers.onControllersChanged(after.controllers()));
        session.thread.execute(session.metadata::loadCopy);
        session.thread.execute(session::register);
        session.thread.execute(session::poll);
        session.thread.execute(session.peers::expire);
        return session;
    }

    /**
     * Returns a future that completes when the broker is registered, though still fenced, and {@link #image} reflects
     * that. It fails with a one-line IOException if the registration is rejected permanently.
     */
    public CompletableFuture<Void> ready() {
        return ready;
    }

    /** Asks the controllers to unfence this broker. Completes when {@link #image} shows it unfenced. */
    public CompletableFuture<Void> unfence() {
        return requestState(DesiredState.SERVE, false);
    }

    /**
     * Returns whether a majority of controllers responded to a heartbeat within the given time. If not, they may have
     * fenced this broker without its knowledge.
     */
    public boolean isAcknowledgedWithin(Duration time) {
        return heartbeats.isAcknowledgedSince(runtime.nowNs() - time.toNanos());
    }

    /**
     * Returns whether a majority of controllers had no newer metadata than a version, according to their responses to
     * heartbeats that were sent within the given time. Newer metadata on a peer disproves that.
     */
    public boolean wasCurrentWithin(long version, long timeMs) {
        return heartbeats.wasCurrentSince(runtime.nowNs() - timeMs * 1_000_000, version);
    }

    /** Returns a metadata version that every unfenced broker has applied. Controllers of 0.5.0 do not raise it. */
    public long appliedByAll() {
        return heartbeats.appliedByAll();
    }

    /** Returns the time at which the first certificate of each controller-only node expires, by its id or address. */
    public Map<String, Long> certificateExpiryMs() {
        return heartbeats.certificateExpiryMs();
    }

    /** Sets the state of the log directories, which the next heartbeats report. */
    public void onDiskState(DiskState state) {
        heartbeats.onDiskState(state);
    }

    /** Includes link reports in all later heartbeats. */
    public void exchangeLinks(LinkReporter reporter) {
        heartbeats.exchangeLinks(reporter);
    }

    /** Starts a controlled shutdown. Completes when this broker is fenced and no longer leads any shard. */
    public CompletableFuture<Void> leave() {
        return requestState(DesiredState.LEAVE, true);
    }

    private CompletableFuture<Void> requestState(DesiredState wanted, boolean fenced) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        thread.executeOrFail(done, () -> {
            images.await(image -> isFenced(image) == fenced, done);
            heartbeats.desiredState(wanted);
        });
        return done;
    }

    private boolean isFenced(ClusterImage image) {
        return image.broker(brokerId)
                .filter(broker -> broker.epoch() == brokerEpoch)
                .map(broker -> broker.fenced())
                .orElse(true);
    }

    /** Returns the latest image that this broker has. */
    public ClusterImage image() {
        return images.image();
    }

    /**
     * Adds a listener, which receives images in order on the session thread. The first is at least as new as
     * {@link #image} when this method returns.
     */
    public void onImage(ImageListener listener) {
        images.addListener(listener);
    }

    /** Returns a future that completes, possibly on the session thread, once {@link #image} reaches the version. */
    public CompletableFuture<Void> awaitVersion(long version) {
        if (images.image().version() >= version) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        thread.executeOrFail(done, () -> images.await(image -> image.version() >= version, done));
        return done;
    }

    /** Returns a part of this broker's snapshot for another broker. The future does not fail. */
    public CompletableFuture<FetchMetadataResponse> serveSnapshot(FetchMetadataRequest request) {
        CompletableFuture<FetchMetadataResponse> response = new CompletableFuture<>();
        thread.executeOrFail(response, () -> peers.serve(request, response));
        return response.exceptionally(failure -> FetchMetadataResponse.failed(
                Errors.SNAPSHOT_NOT_FOUND, String.valueOf(failure.getMessage()), Leader.UNKNOWN));
    }

    /** Returns the epoch of the current registration, or -1. */
    public long brokerEpoch() {
        return brokerEpoch;
    }

    /**
     * Returns the quorum state from the active controller, or from another controller if none becomes active in time.
     * Fails with a {@link TimeoutException} if no controller responds.
     */
    public CompletableFuture<QuorumInfo> quorum() {
        CompletableFuture<QuorumInfo> info = new CompletableFuture<>();
        long deadlineNs = runtime.nowNs() + config.requestTimeout().toNanos();
        thread.executeOrFail(info, () -> requestQuorumStatus(info, deadlineNs));
        return info;
    }

    private void requestQuorumStatus(CompletableFuture<QuorumInfo> info, long deadlineNs) {
        ControllerChannel to = controllers.leader();
        thread.request(to, new QuorumStatusRequest(), QuorumStatusResponse.class, (response, failure) -> {
            boolean leads = failure == null
                    && response.info().leaderId() == response.member().nodeId();
            boolean late = runtime.nowNs() - deadlineNs >= 0;
            if (leads || (late && failure == null)) {
                info.complete(response.info());
            } else if (late) {
                info.completeExceptionally(new TimeoutException("no controller responded", failure));
            } else {
                controllers.leaderLost(to, failure == null ? response.leader() : Leader.UNKNOWN);
                thread.later(() -> requestQuorumStatus(info, deadlineNs));
            }
        });
    }

    /**
     * Sends a request to the active controller. Fails with a {@link TimeoutException} if there is no
     * active controller in time, in which case a change may still have been applied.
     */
    public <R extends VendorResponse> CompletableFuture<R> requestFromActive(ApiMessage request, Class<R> type) {
        CompletableFuture<R> done = new CompletableFuture<>();
        long deadlineNs = runtime.nowNs() + config.requestTimeout().toNanos();
        thread.executeOrFail(done, () -> sendToActive(request, type, done, deadlineNs));
        return done;
    }

    private <R extends VendorResponse> void sendToActive(
            ApiMessage request, Class<R> type, CompletableFuture<R> done, long deadlineNs) {
        ControllerChannel to = controllers.leader();
        thread.request(to, request, type, (response, failure) -> {
            if (failure == null && response.error() != Errors.NOT_CONTROLLER) {
                done.complete(response);
            } else if (runtime.nowNs() - deadlineNs >= 0) {
                done.completeExceptionally(new TimeoutException("no active controller responded", failure));
            } else {
                controllers.leaderLost(to, failure == null ? response.leader() : Leader.UNKNOWN);
                thread.later(() -> sendToActive(request, type, done, deadlineNs));
            }
        });
    }

    /**
     * Sends a command to the active controller, retrying with the same request id so that it is applied at most once.
     * The future never fails: if no response arrives within the configured timeout, the result is REQUEST_TIMED_OUT and
     * the command may still be applied. The future completes on the session thread, after {@link #image} reflects the
     * result.
     */
    public CompletableFuture<CommandResult> submit(Command command) {
        CommandSender.Pending pending = commands.pending(command);
        if (!thread.execute(() -> commands.submit(pending))) {
            pending.future.complete(CommandResult.failed(Errors.REQUEST_TIMED_OUT, "the session has ended"));
        }
        return pending.future;
    }

    private void register() {
        registering = true;
        CommandSender.Pending registration = commands.pending(config.registration());
        commands.number(registration);
        sendRegistration(registration);
    }

    private void sendRegistration(CommandSender.Pending registration) {
        ControllerChannel to = controllers.leader();
        ClusterImage image = images.image();
        // After a restore, the cluster id proves that the broker has its replicas, so it must come from the disk.
        boolean needsProof = image.broker(config.registration().brokerId())
                .filter(BrokerDecisions::awaitsFirstStart)
                .isPresent();
        String cluster = config.clusterId().isEmpty() && !needsProof ? image.clusterId() : config.clusterId();
        RegisterBrokerRequest request = new RegisterBrokerRequest(registration.bytes, cluster);
        thread.request(to, request, RegisterBrokerResponse.class, (response, failure) -> {
            if (failure == null && response.error() == Errors.NONE) {
                registered(registration, response);
            } else if (failure == null && isPermanentRejection(response.error())) {
                commands.finished(registration);
                registering = false;
                onRejected(response.message());
            } else if (failure == null && response.error() == Errors.INVALID_REQUEST) {
                // The cluster does not exist yet. That result is stored under this sequence, so the retry needs a new
                // one.
                commands.finished(registration);
                thread.later(this::register);
            } else {
                controllers.leaderLost(to, failure == null ? response.leader() : Leader.UNKNOWN);
                thread.later(() -> sendRegistration(registration));
            }
        });
    }

    /** Fails {@link #ready} during startup. Later, a rejection is fatal: the cluster no longer accepts this broker. */
    private void onRejected(String message) {
        IOException rejection = new IOException("broker " + brokerId + " cannot be registered: " + message);
        if (!ready.completeExceptionally(rejection) && !ready.isCompletedExceptionally()) {
            fatal.onFatal(rejection.getMessage(), rejection);
        }
    }

    /**
     * Returns whether a registration error is permanent. Two errors are retried for a while: a duplicate registration,
     * because the controller may not have expired an earlier process yet, and an invalid request, because the cluster
     * may be about to be created. The retry period starts at the first rejection, because the controllers may have
     * taken arbitrarily long to start. A controller's full disk is retried without a limit, and that controller reports it.
     */
    private boolean isPermanentRejection(Errors error) {
        if (error == Errors.NOT_CONTROLLER || error == Errors.KAFKA_STORAGE_ERROR) {
            return false;
        }
        long nowNs = runtime.nowNs();
        if (rejectedSinceNs.isEmpty()) {
            rejectedSinceNs = OptionalLong.of(nowNs);
        }
        long rejectedNs = nowNs - rejectedSinceNs.getAsLong();
        return switch (error) {
            case DUPLICATE_BROKER_REGISTRATION -> rejectedNs >= DUPLICATE_REGISTRATION_TIMEOUT.toNanos();
            case INVALID_REQUEST -> rejectedNs >= config.commandTimeout().toNanos();
            default -> true;
        };
    }

    private void registered(CommandSender.Pending registration, RegisterBrokerResponse response) {
        commands.finished(registration);
        registering = false;
        rejectedSinceNs = OptionalLong.empty();
        brokerEpoch = response.brokerEpoch();
        images.await(image -> image.version() >= response.version(), ready);
        heartbeats.registered(brokerEpoch);
        commands.sendAll();
    }

    @SuppressWarnings("ReferenceEquality")
    private void onHeartbeat(ControllerChannel from, BrokerHeartbeatRequest request, BrokerHeartbeatResponse response) {
        boolean unknown = response.error() == Errors.STALE_BROKER_EPOCH;
        if (unknown && request.brokerEpoch() == brokerEpoch && !registering) {
            LOG.warn("controllers no longer know this broker, registering again id={}", brokerId);
            register();
        }
        if (response.error() == Errors.NONE) {
            leaveSilentControllers(from, response);
        }
        if (from != polled
                && !isLoadingSnapshot()
                && staleFeed.isStale(response.version(), images.image().version(), runtime.nowNs())) {
            LOG.info("metadata is not advancing, switching controller from={}", polled.target());
            pollFrom(from);
        }
    }

    /** Moves requests to a controller that has just responded, instead of waiting for their timeouts. */
    @SuppressWarnings("ReferenceEquality")
    private void leaveSilentControllers(ControllerChannel responsive, BrokerHeartbeatResponse response) {
        if (responsive != polled
                && heartbeats.isSilent(polled)
                && !isLoadingSnapshot()
                && response.version() >= images.image().version()) {
            LOG.info("controller is silent, switching controller from={}", polled.target());
            pollFrom(responsive);
        }
        if (controllers.isNamedBy(response.leader(), responsive)) {
            for (ControllerChannel other : controllers.all()) {
                if (other != responsive && heartbeats.isSilent(other)) {
                    controllers.leaderLost(other, response.leader());
                    thread.abandon(other);
                }
            }
        }
    }

    /** The image does not advance during a transfer, and a switch of controllers would restart it. */
    private boolean isLoadingSnapshot() {
        return metadata.isInSnapshot() || peers.isDownloading();
    }

    private void pollFrom(ControllerChannel controller) {
        polled = controller;
        metadata.abortSnapshot();
        poll();
    }

    /**
     * Reports that a peer has an image of this version. If the current controller, which may have stalled, does not
     * deliver it shortly, the session switches to the next one. Callable from any thread; cheap if {@link #image} is up
     * to date.
     */
    public void catchUp(long version) {
        if (images.image().version() < version) {
            heartbeats.onNewerVersion(version);
            if (catchingUp.compareAndSet(false, true)) {
                thread.later(() -> pollAnother(version), CATCH_UP_GRACE_MS);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void pollAnother(long version) {
        catchingUp.set(false);
        ControllerChannel other = controllers.after(polled);
        if (images.image().version() < version && !fetchFailing && !isLoadingSnapshot() && other != polled) {
            LOG.info("metadata is behind a peer's, switching controller from={}", polled.target());
            pollFrom(other);
        }
    }

    private void poll() {
        if (!controllers.knows(polled)) {
            metadata.abortSnapshot();
            polled = controllers.leader();
        }
        ControllerChannel from = polled;
        long round = ++pollRound;
        boolean registered = brokerEpoch >= 0;
        FetchMetadataRequest request = peers.offer(metadata.nextRequest());
        thread.request(from, request, FetchMetadataResponse.class, (response, failure) -> {
            if (round != pollRound) {
                return;
            }
            if (failure != null || response.error() != Errors.NONE) {
                if (!fetchFailing) {
                    LOG.info(
                            "cannot fetch metadata from={} cause={}",
                            from.target(),
                            failure == null ? response.message() : failure.toString());
                }
                if (failure == null && response.error() == Errors.THROTTLING_QUOTA_EXCEEDED) {
                    peers.onBusy();
                }
                fetchFailing = true;
                metadata.abortSnapshot();
                polled = controllers.after(from);
                pollLater(config.retryBackoff().toMillis());
                return;
            }
            if (fetchFailing) {
                LOG.info("metadata fetch resumed from={}", from.target());
                fetchFailing = false;
            }
            onMetadata(response, registered);
        });
    }

    private void pollLater(long delayMs) {
        long round = pollRound;
        thread.later(
                () -> {
                    if (round == pollRound) {
                        poll();
                    }
                },
                delayMs);
    }

    private void onMetadata(FetchMetadataResponse response, boolean registered) {
        if (response.referral().isPresent()) {
            peers.download(response.referral().get(), this::poll);
            return;
        }
        if (response.snapshotVersion() < 0) {
            peers.onCurrent();
        }
        try {
            metadata.onResponse(response, registered);
            poll();
        } catch (UncheckedIOException e) {
            metadata.onReceiveFailed(e.getCause());
            polled = controllers.after(polled);
            pollLater(RECEIVE_RETRY_MS);
        } catch (MalformedException | IllegalStateException e) {
            ready.completeExceptionally(new IOException(e.getMessage(), e));
            fatal.onFatal("cannot apply metadata from the controllers: " + e.getMessage(), e);
        }
    }

    /**
     * Ends the session without notifying the controllers, which fence the broker when its heartbeats stop. Does not
     * block.
     */
    @Override
    public void close() {
        heartbeats.close();
        metadata.save();
        thread.close(() -> {
            commands.closeAll();
            IOException ended = new IOException("the session has ended");
            images.failWaiters(ended);
            ready.completeExceptionally(ended);
            controllers.close();
            peers.close();
            metadata.close();
        });
    }
}
