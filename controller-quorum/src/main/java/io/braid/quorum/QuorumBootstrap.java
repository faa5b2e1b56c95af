package io.braid.quorum;

import io.braid.image.ControllerImage;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import io.braid.quorum.message.QuorumStatusRequest;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.raft.RaftDirectory;
import io.braid.quorum.raft.Voter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines how a controller starts: from its existing log or, if its directory is empty, according to its peers
 * ({@link BootstrapDecision}). Methods block, and run on the thread that starts the node.
 */
public final class QuorumBootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumBootstrap.class);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final long RETRY_MS = 100;

    private final NodeRuntime runtime;
    private final int nodeId;
    private final List<ControllerImage> configured;
    private final Path directory;
    private final List<ControllerChannel> peers;

    /**
     * Creates the bootstrap.
     *
     * @param configured the configured controllers, including this one
     * @param directory the metadata log directory
     * @param peers channels to the other controllers, which the caller closes
     */
    public QuorumBootstrap(
            NodeRuntime runtime,
            int nodeId,
            List<ControllerImage> configured,
            Path directory,
            List<ControllerChannel> peers) {
        this.runtime = runtime;
        this.nodeId = nodeId;
        this.configured = List.copyOf(configured);
        this.directory = directory;
        this.peers = List.copyOf(peers);
    }

    /** Returns whether this controller has neither joined a quorum nor claimed a generation in one. */
    static boolean blank(Path directory) {
        return !RaftDirectory.formatted(directory) && !Files.exists(directory.resolve(ControllerIdentity.FILE_NAME));
    }

    /**
     * The parameters for starting the Raft member.
     *
     * @param self this controller's generation and address
     * @param voters the initial voters of a new cluster, or the current voters if they include this controller;
     *     empty to wait until the others add it, or if the log determines the voters
     */
    public record Start(Voter self, List<Voter> voters) {
        public Start {
            voters = List.copyOf(voters);
        }
    }

    /**
     * Queries the peers until it is clear how to start.
     *
     * @throws IOException with a one-line message if this controller must not start, or on timeout
     */
    public Start await(Duration timeout) throws IOException, InterruptedException {
        OptionalInt claimed = ControllerIdentity.read(directory, nodeId);
        if (RaftDirectory.formatted(directory)) {
            int generation = claimed.orElse(0);
            requireCurrent(generation);
            return begin(generation, generation == 0 ? first() : List.of());
        }
        long deadlineNs = runtime.nowNs() + timeout.toNanos();
        String lastLogged = "";
        while (true) {
            BootstrapDecision decision = BootstrapDecision.decide(nodeId, configured.size(), claimed, queryPeers());
            String problem = decision.reason();
            if (decision.kind() == BootstrapDecision.Kind.FORM) {
                return begin(0, first());
            }
            if (decision.kind() == BootstrapDecision.Kind.REFUSE) {
                throw new IOException(problem);
            }
            if (decision.kind() == BootstrapDecision.Kind.JOIN) {
                ControllerImage me = decision.join().orElseThrow();
                ControllerIdentity.write(directory, nodeId, me.generation());
                claimed = OptionalInt.of(me.generation());
                Optional<String> rejected = claim(me);
                if (rejected.isEmpty()) {
                    return begin(me.generation(), decision.voters());
                }
                problem = rejected.get();
            }
            if (!problem.equals(lastLogged)) {
                LOG.info("controller is waiting to join node={} reason=\"{}\"", nodeId, problem);
                lastLogged = problem;
            }
            if (runtime.nowNs() - deadlineNs >= 0) {
                throw new IOException(
                        "the metadata directory is empty, and the other controllers have not confirmed whether a"
                                + " cluster exists: " + problem);
            }
            Thread.sleep(RETRY_MS);
        }
    }

    /**
     * Rejects the log of a replaced controller, which would run without ever voting. Only the first response counts, so that
     * a silent peer does not delay the start.
     */
    private void requireCurrent(int generation) throws IOException, InterruptedException {
        CompletableFuture<ApiMessage> first = new CompletableFuture<>();
        var unused = CompletableFuture.allOf(peers.stream()
                        .map(peer -> peer.send(new QuorumStatusRequest(), REQUEST_TIMEOUT)
                                .thenAccept(first::complete))
                        .toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> first.complete(null));
        boolean replaced = awaitResponse(first, QuorumStatusResponse.class, REQUEST_TIMEOUT).stream()
                .flatMap(status -> status.controllers().stream())
                .anyMatch(controller -> controller.nodeId() == nodeId && controller.generation() > generation);
        if (replaced) {
            throw new IOException(
                    "controller " + nodeId + " was replaced, but " + directory
                            + " still has its earlier log, which must not vote; move that directory away, and start the node again");
        }
    }

    private Start begin(int generation, List<Voter> voters) {
        ControllerImage me = configured.stream()
                .filter(c -> c.nodeId() == nodeId)
                .findFirst()
                .orElseThrow();
        return new Start(new Voter(nodeId, generation, me.host(), me.raftPort()), voters);
    }

    private List<Voter> first() {
        return configured.stream().map(Voter::of).toList();
    }

    private List<QuorumStatusResponse> queryPeers() throws InterruptedException {
        return statuses(peers).stream().flatMap(Optional::stream).toList();
    }

    /** Queries the controllers concurrently, and returns the response of each, in order. */
    static List<Optional<QuorumStatusResponse>> statuses(List<ControllerChannel> peers) throws InterruptedException {
        List<CompletableFuture<ApiMessage>> requested = new ArrayList<>();
        for (ControllerChannel peer : peers) {
            requested.add(peer.send(new QuorumStatusRequest(), REQUEST_TIMEOUT));
        }
        List<Optional<QuorumStatusResponse>> responses = new ArrayList<>();
        for (CompletableFuture<ApiMessage> each : requested) {
            responses.add(awaitResponse(each, QuorumStatusResponse.class, REQUEST_TIMEOUT));
        }
        return responses;
    }

    /** Asks the leader to mark this controller's generation as joined. Returns the reason for a failure, if any. */
    private Optional<String> claim(ControllerImage me) throws InterruptedException {
        String problem = "there is no active controller";
        for (ControllerChannel peer : peers) {
            Optional<AlterQuorumResponse> response = awaitResponse(
                    peer.send(AlterQuorumRequest.claim(nodeId, me.generation()), REQUEST_TIMEOUT),
                    AlterQuorumResponse.class,
                    REQUEST_TIMEOUT);
            if (response.isPresent() && response.get().error() == Errors.NONE) {
                return Optional.empty();
            }
            if (response.isPresent() && response.get().error() != Errors.NOT_CONTROLLER) {
                problem = response.get().message();
            }
        }
        return Optional.of(problem);
    }

    static <T extends ApiMessage> Optional<T> awaitResponse(
            CompletableFuture<ApiMessage> requested, Class<T> type, Duration timeout) throws InterruptedException {
        try {
            ApiMessage response = requested.get(timeout.toMillis() * 2, TimeUnit.MILLISECONDS);
            return type.isInstance(response) ? Optional.of(type.cast(response)) : Optional.empty();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("a controller did not respond", e);
            return Optional.empty();
        }
    }
}
