package io.braid.quorum;

import io.braid.controller.state.RequestId;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.Uninterrupted;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.raft.QuorumListener;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.RaftDirectory;
import io.braid.quorum.raft.RaftMember;
import io.braid.quorum.raft.Voter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a controller whose log is corrupt with a new generation of itself, as {@code braid quorum replace} does. The old
 * member may have forgotten entries that it acknowledged, so it never starts again. The other voters commit the replacement
 * without it, which proves that their leader has every committed entry. No file changes until then. Methods block, and run
 * on the thread that starts the node.
 */
public record LogReplacement(NodeRuntime runtime, int nodeId, Path directory, List<ControllerChannel> peers) {
    /** The directory that keeps the corrupt files until this controller has caught up. */
    public static final String CORRUPT = "corrupt";

    /** Exceeds the time for which the leader confirms that the old member is silent. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final long RETRY_MS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(LogReplacement.class);

    /**
     * Prepares the directory for joining as a new generation, if the log is corrupt or a replacement was interrupted.
     *
     * @throws IOException with a one-line message on timeout
     */
    void runIfNeeded(RaftMember.Factory members, Duration timeout) throws IOException, InterruptedException {
        if (peers.size() < 2) {
            return; // the others are no majority
        }
        Optional<String> problem = RaftDirectory.formatted(directory)
                ? Uninterrupted.call(runtime, () -> members.findCorruption(directory))
                : Optional.of(directory.resolve(CORRUPT)).filter(Files::exists).map(kept -> "its files are in " + kept);
        if (problem.isEmpty()) {
            return;
        }
        LOG.warn(
                "event=metadata_log_corrupt reason=\"{}\" action=\"waiting for the other controllers to replace it\"",
                problem.get());
        long deadlineNs = runtime.nowNs() + timeout.toNanos();
        Optional<Integer> generation = requestGeneration();
        while (generation.isEmpty()) {
            pause(deadlineNs, problem.get());
            generation = requestGeneration();
        }
        setAside(generation.get());
        // The new member uses the same port, where it must not receive the requests for the old one.
        while (!hasLeftVoters()) {
            pause(deadlineNs, problem.get());
        }
    }

    private Optional<Integer> requestGeneration() throws InterruptedException {
        for (ControllerChannel peer : activeControllers()) {
            Optional<AlterQuorumResponse> response = QuorumBootstrap.awaitResponse(
                    peer.send(AlterQuorumRequest.replace(nodeId), REQUEST_TIMEOUT),
                    AlterQuorumResponse.class,
                    REQUEST_TIMEOUT);
            if (response.isPresent() && response.get().error() == Errors.NONE) {
                return Optional.of(response.get().generation());
            }
        }
        return Optional.empty();
    }

    /** Returns the peers that claim to lead, so that a silent peer cannot delay the request. */
    private List<ControllerChannel> activeControllers() throws InterruptedException {
        var statuses = QuorumBootstrap.statuses(peers);
        return peers.stream()
                .filter(peer -> statuses.get(peers.indexOf(peer))
                        .filter(LogReplacement::leads)
                        .isPresent())
                .toList();
    }

    private boolean hasLeftVoters() throws InterruptedException {
        return QuorumBootstrap.statuses(peers).stream()
                .flatMap(Optional::stream)
                .filter(LogReplacement::leads)
                .anyMatch(status -> status.info().voters().stream().noneMatch(voter -> voter.nodeId() == nodeId));
    }

    private static boolean leads(QuorumStatusResponse status) {
        return status.info().leaderId() == status.member().nodeId();
    }

    private void setAside(int generation) throws IOException {
        if (RaftDirectory.formatted(directory)) {
            Path kept = directory.resolve(CORRUPT);
            DurableFiles.createDirectories(kept);
            Files.move(
                    RaftDirectory.group(directory),
                    kept.resolve(Integer.toString(generation)),
                    StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.force(kept);
            DurableFiles.force(directory);
        }
        ControllerIdentity.write(directory, nodeId, generation);
        LOG.info("event=controller_replaced generation={}", generation);
    }

    private void pause(long deadlineNs, String problem) throws IOException, InterruptedException {
        if (runtime.nowNs() - deadlineNs >= 0) {
            throw new IOException("the metadata log is corrupt, and the other controllers have not replaced it: "
                    + problem + "; start a majority of controllers with intact logs, or restore the file");
        }
        Thread.sleep(RETRY_MS);
    }

    /** Deletes the corrupt files once the member has applied its own joining, which follows all of their entries. */
    static void discardOnceCaughtUp(QuorumNode node, Path directory) {
        Path kept = directory.resolve(CORRUPT);
        if (!Files.exists(kept)) {
            return;
        }
        AtomicBoolean done = new AtomicBoolean();
        node.addListener(new QuorumListener() {
            @Override
            public void onApplied(
                    ClusterImage before, ClusterImage after, List<MetadataRecord> records, RequestId cause) {
                onReplaced(after);
            }

            @Override
            public void onReplaced(ClusterImage image) {
                boolean joined = image.controller(node.self().nodeId())
                        .filter(me -> me.joined() && Voter.of(me).sameMember(node.self()))
                        .isPresent();
                if (joined && done.compareAndSet(false, true)) {
                    discard(kept);
                }
            }
        });
    }

    private static void discard(Path kept) {
        try {
            DurableFiles.deleteTree(kept);
            LOG.info("event=metadata_log_repaired");
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", kept, e.toString()); // the next start retries
        }
    }
}
