package io.braid.quorum.session;

import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.LocalControllerChannel;
import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.BrokerHeartbeatRequest.DesiredState;
import io.braid.quorum.message.BrokerHeartbeatRequest.DiskState;
import io.braid.quorum.message.BrokerHeartbeatResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a broker's heartbeats to all controllers on a dedicated thread, so that the session stays alive while the
 * broker is busy, for example applying a large image. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // responses go to the listener
final class HeartbeatLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatLoop.class);

    /** Slightly less than two default intervals, so that the second next round of heartbeats detects the silence. */
    private static final long SILENCE_NS = 900_000_000;

    /** Receives responses on any thread. Must not block. */
    interface Listener {
        void onResponse(ControllerChannel from, BrokerHeartbeatRequest request, BrokerHeartbeatResponse response);
    }

    /** The metadata version that a controller or peer had at or after a time. */
    private record Report(long sentNs, long version) {}

    private final NodeRuntime runtime;
    private final int brokerId;
    private final SessionConfig config;
    private final Supplier<List<ControllerChannel>> controllers;
    private final LongSupplier imageVersion;
    private final Listener listener;
    private final ScheduledThreadPoolExecutor thread;
    private final Map<ControllerChannel, Long> lastResponseNs = new ConcurrentHashMap<>();
    private final Map<ControllerChannel, Report> reports = new ConcurrentHashMap<>();
    private final Map<ControllerChannel, Long> awaitedSinceNs = new ConcurrentHashMap<>();
    private final Map<ControllerChannel, Long> certificateExpiryMs = new ConcurrentHashMap<>();
    private final AtomicLong appliedByAll = new AtomicLong();
    private volatile Optional<Report> peerReport = Optional.empty();
    private volatile DiskState disk = DiskState.HEALTHY;
    private volatile Optional<LinkReporter> links = Optional.empty();
    private volatile long brokerEpoch = -1;
    private volatile DesiredState desiredState = DesiredState.STAY_FENCED;

    HeartbeatLoop(
            NodeRuntime runtime,
            SessionConfig config,
            Supplier<List<ControllerChannel>> controllers,
            LongSupplier imageVersion,
            Listener listener) {
        this.runtime = runtime;
        this.brokerId = config.registration().brokerId();
        this.config = config;
        this.controllers = controllers;
        this.imageVersion = imageVersion;
        this.listener = listener;
        this.thread = runtime.scheduler("braid-heartbeat-" + brokerId);
        long intervalMs = config.heartbeatInterval().toMillis();
        thread.scheduleAtFixedRate(this::sendAll, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }

    /** Starts sending heartbeats for this broker epoch. */
    void registered(long epoch) {
        // A replaced controller can reject a valid epoch. An immediate heartbeat would then register again in a loop.
        if (epoch != brokerEpoch) {
            brokerEpoch = epoch;
            sendNow();
        }
    }

    /** Sends the desired state immediately, and in all later heartbeats. */
    void desiredState(DesiredState wanted) {
        desiredState = wanted;
        sendNow();
    }

    void exchangeLinks(LinkReporter reporter) {
        links = Optional.of(reporter);
    }

    void onDiskState(DiskState state) {
        disk = state;
    }

    /** Returns whether a majority of controllers has responded since the given {@code runtime.nowNs()} value. */
    boolean isAcknowledgedSince(long sinceNs) {
        List<ControllerChannel> all = controllers.get();
        lastResponseNs.keySet().retainAll(all);
        long heard = lastResponseNs.values().stream()
                .filter(atNs -> atNs - sinceNs >= 0)
                .count();
        return 2 * heard > all.size();
    }

    /** Records a peer's newer metadata, which outdates the controllers' responses before the next heartbeat. */
    void onNewerVersion(long version) {
        peerReport = Optional.of(new Report(runtime.nowNs(), version));
    }

    /** See {@link BrokerSession#wasCurrentWithin}. The time is a {@code runtime.nowNs()} value. */
    boolean wasCurrentSince(long sinceNs, long version) {
        Report peer = peerReport.orElse(null);
        if (peer != null && peer.sentNs - sinceNs >= 0 && peer.version > version) {
            return false;
        }
        List<ControllerChannel> all = controllers.get();
        int agreeing = 0;
        for (ControllerChannel controller : all) {
            Report report = reports.get(controller);
            if (report != null && report.sentNs - sinceNs >= 0 && report.version <= version) {
                agreeing++;
            }
        }
        return 2 * agreeing > all.size();
    }

    long appliedByAll() {
        return appliedByAll.get();
    }

    /** Returns whether a controller in another process has left a heartbeat without a response for too long. */
    boolean isSilent(ControllerChannel controller) {
        Long sinceNs = awaitedSinceNs.get(controller);
        return sinceNs != null
                && runtime.nowNs() - sinceNs >= SILENCE_NS
                && !(controller instanceof LocalControllerChannel);
    }

    /** See {@link BrokerSession#certificateExpiryMs}. */
    Map<String, Long> certificateExpiryMs() {
        Map<String, Long> byName = new TreeMap<>();
        certificateExpiryMs.forEach((controller, atMs) -> {
            if (atMs > 0) {
                byName.put(controller.nodeId() < 0 ? controller.target() : "" + controller.nodeId(), atMs);
            }
        });
        return byName;
    }

    private void sendNow() {
        try {
            thread.execute(this::sendAll);
        } catch (RejectedExecutionException e) {
            LOG.trace("closed", e);
        }
    }

    private void sendAll() {
        if (brokerEpoch < 0) {
            return;
        }
        try {
            BrokerHeartbeatRequest heartbeat = new BrokerHeartbeatRequest(
                            brokerId, brokerEpoch, imageVersion.getAsLong(), desiredState)
                    .withDisk(disk)
                    .withLinks(links.flatMap(LinkReporter::report).map(List::of).orElse(List.of()));
            List<ControllerChannel> all = controllers.get();
            awaitedSinceNs.keySet().retainAll(all);
            certificateExpiryMs.keySet().retainAll(all);
            reports.keySet().retainAll(all);
            long sentNs = runtime.nowNs();
            for (ControllerChannel controller : all) {
                awaitedSinceNs.putIfAbsent(controller, runtime.nowNs());
                controller.send(heartbeat, config.requestTimeout()).thenAccept(response -> {
                    awaitedSinceNs.remove(controller);
                    if (response instanceof BrokerHeartbeatResponse reply) {
                        // A controller that is still starting does not count toward the majority.
                        if (reply.error() != Errors.NOT_CONTROLLER) {
                            lastResponseNs.put(controller, runtime.nowNs());
                            reports.put(controller, new Report(sentNs, reply.version()));
                            appliedByAll.accumulateAndGet(reply.appliedByAll(), Math::max);
                            certificateExpiryMs.put(controller, reply.certificateExpiryMs());
                            links.ifPresent(reporter -> reporter.onReports(reply.links()));
                        }
                        listener.onResponse(controller, heartbeat, reply);
                    }
                });
            }
        } catch (RuntimeException e) {
            LOG.error("failed to send heartbeats", e);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
