package io.braid.quorum;

import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.BrokerHeartbeatRequest.DiskState;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.Voter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Demotes brokers with slow disks, and transfers this controller's leadership if its own disk is slow. It is separate from
 * {@link LeaderDuties}, whose current command may be waiting for that disk. Owned by the controller thread.
 */
final class SlowDisks {
    private static final Logger LOG = LoggerFactory.getLogger(SlowDisks.class);
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long FIRST_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long MAX_PAUSE_NS = TimeUnit.MINUTES.toNanos(30);

    private final QuorumNode node;
    private final DiskReports reports = new DiskReports();
    private DiskState own = DiskState.HEALTHY;
    private CompletableFuture<?> submitted = CompletableFuture.completedFuture(null);
    private long checkNs;
    private long transferNs;

    /** Grows quickly, because the disk of a dedicated controller that takes over may be slow too. */
    private long pauseNs = FIRST_PAUSE_NS;

    SlowDisks(QuorumNode node) {
        this.node = node;
        this.checkNs = node.runtime().nowNs();
        this.transferNs = checkNs;
    }

    void onHeartbeat(BrokerHeartbeatRequest heartbeat) {
        reports.onHeartbeat(heartbeat, node.image());
    }

    void onOwnDisk(DiskState state) {
        own = state;
        if (state == DiskState.HEALTHY) {
            pauseNs = FIRST_PAUSE_NS;
            transferNs = node.runtime().nowNs();
        }
    }

    /** Call it frequently while this controller is active. */
    void tick(long nowNs) {
        if (nowNs - checkNs < 0) {
            return;
        }
        checkNs = nowNs + CHECK_NS;
        ClusterImage image = node.image();
        Optional<Voter> successor = own == DiskState.SLOW && nowNs - transferNs >= 0
                ? node.successor(id -> reports.isHealthy(id, image))
                : Optional.empty();
        if (successor.isPresent()) {
            transferNs = nowNs + pauseNs;
            pauseNs = Math.min(MAX_PAUSE_NS, 4 * pauseNs);
            submitted = node.handOver(successor.get());
            LOG.info(
                    "transferring controller leadership to={} reason=\"slow disk\"",
                    successor.get().nodeId());
        } else if (submitted.isDone()) {
            reports.due(image).ifPresent(this::submit);
        }
    }

    private void submit(Command.DemoteBroker command) {
        submitted = node.submit(command).thenAccept(result -> {
            if (result.ok() && command.demoted()) {
                LOG.warn("event=broker_demoted broker={}", command.brokerId());
            } else if (result.ok()) {
                LOG.info("event=broker_reinstated broker={}", command.brokerId());
            }
        });
    }
}
