package io.braid.quorum;

import io.braid.controller.BrokerDecisions;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.balance.Fencing;
import io.braid.controller.state.Proposal;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.BrokerHeartbeatRequest.DesiredState;
import io.braid.quorum.message.BrokerHeartbeatResponse;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.message.RegisterBrokerResponse;
import io.braid.quorum.raft.QuorumNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker sessions on this controller. Tracks registrations and heartbeats and, while this controller is active,
 * fences expired brokers. Owned by the controller thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each chain completes a separate future or needs no result
final class BrokerSessions {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerSessions.class);

    /** The latest heartbeat of a broker. */
    private record LastHeartbeat(long version, long atNs) {}

    private final NodeRuntime runtime;
    private final QuorumNode node;
    private final LeaderHints hints;
    private final Executor thread;
    private final Liveness liveness;
    private final SilentBrokers silence;
    private final long raftSilenceMs;
    private final Set<Long> watchedConnections = new HashSet<>();
    private final Set<Integer> fencing = new HashSet<>();
    private final Map<Integer, LastHeartbeat> contacted = new TreeMap<>();
    private final RelayedLinks links;
    private boolean leading;
    private long appliedByAll;
    private long nextSurveyNs;

    BrokerSessions(QuorumNode node, LivenessConfig config, LeaderHints hints, Executor thread) {
        this.runtime = node.runtime();
        this.node = node;
        this.nextSurveyNs = runtime.nowNs();
        this.hints = hints;
        this.thread = thread;
        this.links = new RelayedLinks(config.sessionTimeout().toNanos());
        this.liveness = new Liveness(config, runtime.nowNs());
        this.silence =
                new SilentBrokers(config, TimeUnit.MILLISECONDS.toNanos(ControllerService.TICK_MS), runtime.nowNs());
        this.raftSilenceMs = node.electionTimeout().toMillis() * 2 / 3;
    }

    /**
     * Registers a broker.
     *
     * @param clusterId the cluster that the broker's data belongs to, or "" for none
     */
    CompletableFuture<RegisterBrokerResponse> register(
            Proposal proposal, String clusterId, ConnectionState connection) {
        if (!(proposal.command() instanceof Command.RegisterBroker command)) {
            return done(registerFailed(Errors.INVALID_REQUEST, "the request does not contain a registration"));
        }
        if (!node.leads()) {
            return done(registerFailed(Errors.NOT_CONTROLLER, "this is not the active controller"));
        }
        String ours = node.image().clusterId();
        if (!clusterId.isEmpty() && !ours.isEmpty() && !clusterId.equals(ours)) {
            return done(registerFailed(
                    Errors.INCONSISTENT_CLUSTER_ID,
                    "its data belongs to cluster " + clusterId + ", but the controllers belong to cluster " + ours));
        }
        Optional<BrokerImage> registered = node.image().broker(command.brokerId());
        if (clusterId.isEmpty()
                && registered.filter(BrokerDecisions::awaitsFirstStart).isPresent()) {
            return done(registerFailed(
                    Errors.INCONSISTENT_CLUSTER_ID,
                    "its directories are empty, but cluster " + ours
                            + " was restored with replicas on it; run braid restore on this node"));
        }
        boolean same = registered.isPresent() && registered.get().incarnation().equals(command.incarnation());
        if (!same && liveness.connectedElsewhere(command.brokerId(), connection.id(), runtime.nowNs())) {
            return done(registerFailed(
                    Errors.DUPLICATE_BROKER_REGISTRATION,
                    "another process is already connected as broker " + command.brokerId()));
        }
        watch(command.brokerId(), connection);
        return node.submit(proposal).thenApplyAsync(result -> registered(result, command, connection), thread);
    }

    private RegisterBrokerResponse registered(
            CommandResult result, Command.RegisterBroker command, ConnectionState connection) {
        if (result.ok()) {
            liveness.onHeartbeat(command.brokerId(), result.value(), connection.id(), runtime.nowNs());
            LOG.info("broker registered id={} epoch={}", command.brokerId(), result.value());
        }
        return new RegisterBrokerResponse(
                result.error(), result.message(), hints.leader(), result.ok() ? result.value() : -1, result.version());
    }

    private RegisterBrokerResponse registerFailed(Errors error, String message) {
        return new RegisterBrokerResponse(error, message, hints.leader(), -1, 0);
    }

    CompletableFuture<BrokerHeartbeatResponse> heartbeat(BrokerHeartbeatRequest request, ConnectionState connection) {
        ClusterImage image = node.image();
        Optional<BrokerImage> found = image.broker(request.brokerId());
        boolean stale = found.isEmpty() || found.get().epoch() > request.brokerEpoch();
        if (!node.leads()) {
            if (!stale) {
                contacted(request, connection);
            }
            return done(response(Errors.NONE, image, found));
        }
        if (stale || found.get().epoch() != request.brokerEpoch()) {
            return done(response(Errors.STALE_BROKER_EPOCH, image, found));
        }
        contacted(request, connection);
        boolean fenced = found.get().fenced();
        Command change = request.desiredState() == DesiredState.SERVE && fenced
                ? new Command.UnfenceBroker(request.brokerId(), request.brokerEpoch())
                : request.desiredState() == DesiredState.LEAVE && Fencing.changes(image, request.brokerId())
                        ? new Command.FenceBroker(request.brokerId(), request.brokerEpoch())
                        : null;
        if (change == null) {
            return done(response(Errors.NONE, image, found));
        }
        return node.submit(change)
                .thenApplyAsync(
                        result -> response(
                                result.error(), node.image(), node.image().broker(request.brokerId())),
                        thread);
    }

    private void contacted(BrokerHeartbeatRequest request, ConnectionState connection) {
        long now = runtime.nowNs();
        watch(request.brokerId(), connection);
        links.onHeartbeat(request, now);
        contacted.put(request.brokerId(), new LastHeartbeat(request.version(), now));
        if (request.desiredState() == DesiredState.SERVE) {
            silence.onHeartbeat(request.brokerId(), request.brokerEpoch(), now);
        } else {
            silence.ignore(request.brokerId());
        }
        if (request.desiredState() == DesiredState.LEAVE) {
            liveness.forget(request.brokerId(), request.brokerEpoch());
        } else {
            liveness.onHeartbeat(request.brokerId(), request.brokerEpoch(), connection.id(), now);
        }
    }

    private BrokerHeartbeatResponse response(Errors error, ClusterImage image, Optional<BrokerImage> broker) {
        boolean fenced = broker.map(BrokerImage::fenced).orElse(true);
        return new BrokerHeartbeatResponse(error, "", hints.leader(), fenced, image.version())
                .withAppliedByAll(appliedByAll(image))
                .withLinks(links.reports());
    }

    /** Returns whether a broker doubts one of its links to other brokers. */
    boolean reportsLinks(int brokerId) {
        return links.hasReport(brokerId);
    }

    /** Visits the brokers at most once per tick, however many send heartbeats. */
    private long appliedByAll(ClusterImage image) {
        long nowNs = runtime.nowNs();
        if (appliedByAll < image.version() && nowNs - nextSurveyNs >= 0) {
            nextSurveyNs = nowNs + TimeUnit.MILLISECONDS.toNanos(ControllerService.TICK_MS);
            appliedByAll = image.brokers().stream()
                    .filter(broker -> !broker.fenced())
                    .map(broker -> contacted.get(broker.id()))
                    .mapToLong(last -> last == null ? 0 : last.version())
                    .reduce(image.version(), Math::min);
        }
        return appliedByAll;
    }

    /** Watches a connection, so that its closing starts the broker's short grace period for reconnecting. */
    private void watch(int brokerId, ConnectionState connection) {
        if (watchedConnections.add(connection.id())) {
            connection.onClose(() -> thread.execute(() -> {
                watchedConnections.remove(connection.id());
                liveness.closed(brokerId, connection.id(), runtime.nowNs());
            }));
        }
    }

    /** Takes over as the active controller, and tracks the session of every broker that fencing would affect. */
    void startLeading(long nowNs) {
        leading = true;
        ClusterImage image = node.image();
        Map<Integer, Long> live = new HashMap<>();
        for (BrokerImage broker : image.brokers()) {
            if (Fencing.changes(image, broker.id())) {
                live.put(broker.id(), broker.epoch());
            }
        }
        liveness.startLeading(live, nowNs);
        silence.retain(live.keySet());
    }

    void stopLeading() {
        leading = false;
    }

    /** Extends all sessions after the controller has stalled. */
    void extendAll(long byNs) {
        liveness.extendAll(byNs);
    }

    void onTickChanged(long tickNs, long nowNs) {
        silence.onTickChanged(tickNs, nowNs);
    }

    /** Checks the sessions. Called on every tick of the controller, active or not. */
    void tick(long nowNs) {
        silence.tick(nowNs);
        // Queue the expiry, so that heartbeats that have already arrived are processed first.
        if (leading && !failed(nowNs).isEmpty()) {
            thread.execute(() -> expire(nowNs));
        }
    }

    private List<Liveness.Expired> failed(long nowNs) {
        List<Liveness.Expired> failed = new ArrayList<>(liveness.expired(nowNs));
        silence.silent().stream()
                .filter(broker -> !respondsAsVoter(broker.brokerId()))
                .forEach(failed::add);
        return failed;
    }

    /** Raft has its own threads and connections, so a response there shows that the machine is running. */
    private boolean respondsAsVoter(int nodeId) {
        return node.info().voters().stream()
                .anyMatch(voter -> voter.nodeId() == nodeId && voter.silentMs() < raftSilenceMs);
    }

    /** Fences the brokers whose sessions have expired, with one command each. */
    private void expire(long nowNs) {
        for (Liveness.Expired removed : failed(nowNs)) {
            ClusterImage image = node.image();
            Optional<BrokerImage> broker = image.broker(removed.brokerId());
            boolean serves = broker.isPresent()
                    && broker.get().epoch() == removed.brokerEpoch()
                    && Fencing.changes(image, removed.brokerId());
            if (!serves || !leading) {
                liveness.forget(removed.brokerId(), removed.brokerEpoch());
                silence.ignore(removed.brokerId());
            } else if (fencing.add(removed.brokerId())) {
                LOG.info("broker session expired, fencing id={} epoch={}", removed.brokerId(), removed.brokerEpoch());
                node.submit(new Command.FenceBroker(removed.brokerId(), removed.brokerEpoch()))
                        .whenCompleteAsync((result, failure) -> fencing.remove(removed.brokerId()), thread);
            }
        }
    }

    /** Returns the registered brokers that have sent a heartbeat. */
    List<QuorumInfo.ObserverInfo> observers(long nowNs) {
        ClusterImage image = node.image();
        contacted.keySet().removeIf(id -> image.broker(id).isEmpty());
        List<QuorumInfo.ObserverInfo> observers = new ArrayList<>(contacted.size());
        contacted.forEach((id, last) ->
                observers.add(new QuorumInfo.ObserverInfo(id, last.version() + 1, (nowNs - last.atNs()) / 1_000_000)));
        return observers;
    }

    private static <T> CompletableFuture<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
