package io.braid.quorum;

import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.ControllerImage;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumRequest.Change;
import io.braid.quorum.message.AlterQuorumResponse;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.raft.QuorumNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/** Handles requests to describe and change the quorum. Owned by the controller thread. */
final class QuorumRequests {
    /** The silence after which a controller counts as stopped. The election timeout applies instead if it is longer. */
    private static final long STOPPED_MS = 3_000;
    /** A controller that still responds this long after a request to replace it is considered running. */
    private static final long LATE_RESPONSE_MS = 500;

    private static final long RECHECK_MS = 100;

    private final QuorumNode node;
    private final LeaderHints hints;
    private final Executor thread;

    /** Creates the handler. {@code thread} is the controller thread. */
    QuorumRequests(QuorumNode node, LeaderHints hints, Executor thread) {
        this.node = node;
        this.hints = hints;
        this.thread = thread;
    }

    QuorumStatusResponse status(List<QuorumInfo.ObserverInfo> observers) {
        ClusterImage image = node.image();
        return new QuorumStatusResponse(
                new QuorumStatusResponse.Member(node.self().nodeId(), node.blank(), image.clusterId(), image.version()),
                hints.leader(),
                node.info().with(observers),
                image.controllers());
    }

    /** Changes the quorum. A replacement can take a few seconds, to confirm that the old controller has stopped. */
    CompletableFuture<AlterQuorumResponse> alter(AlterQuorumRequest request) {
        return alter(request, node.runtime().nowNs());
    }

    private CompletableFuture<AlterQuorumResponse> alter(AlterQuorumRequest request, long requestedNs) {
        if (!node.leads()) {
            return done(failed(Errors.NOT_CONTROLLER, "this is not the active controller"));
        }
        ClusterImage image = node.image();
        List<ControllerImage> before = image.controllers();
        if (before.isEmpty()) {
            return done(failed(
                    Errors.INVALID_REQUEST,
                    "this controller runs standalone; list it in controller.quorum.voters and restart it, so that"
                            + " others can reach it"));
        }
        Optional<ControllerImage> found = image.controller(request.nodeId());
        Optional<String> rejected = validate(request, found, before);
        if (rejected.isPresent()) {
            return done(failed(Errors.INVALID_REQUEST, rejected.get()));
        }
        if (request.change() == Change.REPLACE) {
            long silentMs = silentMs(request.nodeId());
            if (TimeUnit.NANOSECONDS.toMillis(node.runtime().nowNs() - requestedNs) - silentMs > LATE_RESPONSE_MS) {
                return done(
                        failed(
                                Errors.INVALID_REQUEST,
                                "controller " + request.nodeId()
                                        + " is running, so it needs no replacement; check the id, or stop the node first if you are replacing its disk"));
            }
            if (silentMs < Math.max(STOPPED_MS, node.electionTimeout().toMillis())) {
                return done(request)
                        .thenComposeAsync(
                                again -> alter(again, requestedNs),
                                node.runtime().delayed(RECHECK_MS, TimeUnit.MILLISECONDS, thread));
            }
        }
        // Only one change can succeed on top of an image version, so this generation is unique.
        int generation = request.change() == Change.CLAIM ? request.generation() : (int) image.version() + 1;
        List<ControllerImage> after = new ArrayList<>(before);
        found.ifPresent(after::remove);
        if (request.change() != Change.REMOVE) {
            after.add(changed(request, found, generation));
        }
        after.sort(Comparator.comparingInt(ControllerImage::nodeId));
        return node.submit(new Command.AlterControllers(before, after))
                .thenApply(result -> new AlterQuorumResponse(
                        result.error(), result.message(), hints.leader(), result.ok() ? generation : -1));
    }

    private static ControllerImage changed(
            AlterQuorumRequest request, Optional<ControllerImage> found, int generation) {
        if (request.host().isEmpty()) {
            ControllerImage old = found.orElseThrow();
            return new ControllerImage(
                    old.nodeId(),
                    generation,
                    old.host(),
                    old.controllerPort(),
                    old.raftPort(),
                    request.change() == Change.CLAIM);
        }
        return new ControllerImage(
                request.nodeId(), generation, request.host(), request.controllerPort(), request.raftPort(), false);
    }

    private Optional<String> validate(
            AlterQuorumRequest request, Optional<ControllerImage> found, List<ControllerImage> controllers) {
        int id = request.nodeId();
        if (request.change() == Change.ADD) {
            return found.isPresent()
                    ? Optional.of("node " + id + " is already a controller")
                    : request.host().isEmpty() ? Optional.of("the controller's address is missing") : Optional.empty();
        }
        if (found.isEmpty()) {
            return Optional.of("node " + id + " is not a controller of this cluster");
        }
        return switch (request.change()) {
            case CLAIM ->
                found.get().generation() != request.generation()
                        ? Optional.of("node " + id + " is expected as generation "
                                + found.get().generation() + ", not " + request.generation())
                        : Optional.empty();
            case REMOVE ->
                controllers.size() == 1 ? Optional.of("the only controller cannot be removed") : Optional.empty();
            default -> Optional.empty();
        };
    }

    /** Returns the time since a voter last responded, or {@code Long.MAX_VALUE} for a non-voter or an empty log. */
    private long silentMs(int nodeId) {
        return node.info().voters().stream()
                .filter(v -> v.nodeId() == nodeId && v.logEndIndex() > 0 && v.silentMs() >= 0)
                .mapToLong(QuorumInfo.VoterInfo::silentMs)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private AlterQuorumResponse failed(Errors error, String message) {
        return new AlterQuorumResponse(error, message, hints.leader(), -1);
    }

    private static <T> CompletableFuture<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
