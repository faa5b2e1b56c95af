package io.braid.quorum;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.controller.PoolGrowth;
import io.braid.controller.UnusedShards;
import io.braid.controller.balance.LeaderBalance;
import io.braid.controller.state.MinimumLevel;
import io.braid.image.ClusterImage;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.Voter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background duties of the active controller. It creates the cluster or raises it to the minimum level, reconciles the Raft group with
 * the desired controllers, grows pools to their target replication factor, and restores preferred leaders. One duty
 * runs at a time, except that the others continue during a voter change, because a new voter may be slow or
 * unreachable. Owned by the controller thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the next tick checks the outcome
final class LeaderDuties {
    private static final long MEMBERSHIP_NS = 200_000_000L;
    /** The pause between attempts to transfer leadership for lack of disk space. The successor may lack it too. */
    private static final long SPACE_NS = 30_000_000_000L;

    /** The time in which upgraded brokers register again. Until then, the metadata still has their earlier release. */
    private static final long REGISTRATION_NS = 10_000_000_000L;

    private static final Logger LOG = LoggerFactory.getLogger(LeaderDuties.class);

    private final QuorumNode node;
    private final ControllerConfig config;
    private final Executor thread;
    private final IntPredicate reportsLinks;
    private UnusedShards unusedShards;
    private boolean busy;
    private boolean votersChange;
    private long membershipNs;
    private long balanceNs;
    private long spaceNs;
    private long registeredNs;
    private Optional<String> loggedObstacle = Optional.empty();
    private Set<Integer> dueLastTime = Set.of();
    private Set<Integer> leftLastTime = Set.of();

    LeaderDuties(QuorumNode node, ControllerConfig config, IntPredicate reportsLinks, Executor thread) {
        this.reportsLinks = reportsLinks;
        this.node = node;
        this.config = config;
        this.thread = thread;
    }

    /** Resets the duties. The first leader balancing waits a full interval, to give brokers time to report. */
    void startLeading(long nowNs) {
        busy = false;
        votersChange = false;
        dueLastTime = Set.of();
        leftLastTime = Set.of();
        membershipNs = nowNs;
        registeredNs = nowNs + REGISTRATION_NS;
        unusedShards = new UnusedShards(nowNs);
        spaceNs = nowNs + SPACE_NS;
        balanceNs = nowNs + config.balanceInterval().toNanos();
    }

    /** Runs the next due duty. Call it frequently while this controller is active. */
    void tick(long nowNs) {
        if (busy) {
            return;
        }
        ClusterImage image = node.image();
        if (image.clusterId().isEmpty()) {
            config.newClusterId().ifPresent(id -> submit(new Command.CreateCluster(id, MetadataVersion.LATEST)));
        } else if (nowNs - spaceNs >= 0 && node.isShortOfSpace()) {
            spaceNs = nowNs + SPACE_NS;
            node.successor().ifPresent(to -> handOver(to, "low on disk space"));
        } else if (MinimumLevel.isPending(image)) {
            if (nowNs - membershipNs >= 0) {
                membershipNs = nowNs + MEMBERSHIP_NS;
                reachMinimumLevel(image, nowNs);
            }
        } else if (nowNs - membershipNs >= 0) {
            membershipNs = nowNs + MEMBERSHIP_NS;
            if (!votersChange) {
                alignVoters(image);
            }
            if (!busy) {
                PoolGrowth.due(image).ifPresent(this::grow);
            }
            if (!busy) {
                unusedShards.due(image, nowNs).ifPresent(this::submit);
            }
        } else if (!config.balanceInterval().isZero() && nowNs - balanceNs >= 0) {
            balanceNs = nowNs + config.balanceInterval().toNanos();
            balance(image);
        }
    }

    /** Aligns the voters while an older broker prevents the raise, because that can last. */
    private void reachMinimumLevel(ClusterImage image, long nowNs) {
        Optional<String> obstacle = MinimumLevel.obstacle(image);
        if (obstacle.isEmpty()) {
            LOG.info("event=raising_metadata_version from={} to={}", image.metadataVersion(), MetadataVersion.MINIMUM);
            submit(MinimumLevel.RAISE);
            return;
        }
        if (nowNs - registeredNs >= 0 && !obstacle.equals(loggedObstacle)) {
            loggedObstacle = obstacle;
            LOG.warn("event=waiting_for_metadata_version reason=\"{}\"", obstacle.get());
        }
        if (!votersChange) {
            alignVoters(image);
        }
    }

    /** Adds the replicas that a pool lacked at creation, now that there are brokers for them. */
    private void grow(Command.AlterPool pool) {
        LOG.info("adding replicas to pool pool={} replication-factor={}", pool.poolId(), pool.replicationFactor());
        submit(pool);
    }

    /**
     * Elects preferred leaders only for shards that have stayed unbalanced for several intervals. Normally leaders hand
     * shards back themselves, which avoids log truncation. A leader with a link report may not reach its successor, so it keeps its shards.
     */
    private void balance(ClusterImage image) {
        List<Integer> due = LeaderBalance.due(image).map(Command.ElectLeaders::shardIds).orElse(List.of()).stream()
                .filter(id -> !reportsLinks.test(image.shard(id).orElseThrow().leader()))
                .toList();
        List<Integer> left = due.stream().filter(dueLastTime::contains).toList();
        List<Integer> leftForLong = left.stream().filter(leftLastTime::contains).toList();
        dueLastTime = Set.copyOf(due);
        leftLastTime = Set.copyOf(left);
        if (!leftForLong.isEmpty()) {
            LOG.info("electing preferred leaders shards={}", leftForLong.size());
            submit(new Command.ElectLeaders(Command.Election.PREFERRED, leftForLong));
        }
    }

    private void alignVoters(ClusterImage image) {
        List<Voter> heardOf = new ArrayList<>();
        List<Voter> voters = node.voters();
        for (QuorumInfo.VoterInfo voter : node.info().voters()) {
            if (voter.silentMs() >= 0 && voter.logEndIndex() > 0) {
                heardOf.add(new Voter(voter.nodeId(), voter.generation(), voter.host(), voter.port()));
            }
        }
        MembershipPlan plan =
                MembershipPlan.next(image.controllers(), config.controllers(), voters, heardOf, node.self());
        plan.command().ifPresent(this::submit);
        plan.handOver().ifPresent(to -> handOver(to, "leaving the quorum"));
        if (!plan.voters().isEmpty()) {
            LOG.info("changing voters from={} to={}", voters, plan.voters());
            votersChange = true;
            logWhenDone(node.setVoters(plan.voters()), "voters changed", () -> votersChange = false);
        }
    }

    private void handOver(Voter to, String reason) {
        LOG.info("transferring controller leadership to={} reason=\"{}\"", to.nodeId(), reason);
        busy = true;
        logWhenDone(node.handOver(to), "leadership handed over", () -> busy = false);
    }

    private void submit(Command command) {
        busy = true;
        node.submit(command).whenCompleteAsync((result, failure) -> done(command, result), thread);
    }

    private void done(Command command, CommandResult result) {
        busy = false;
        if (result != null && !result.ok()) {
            LOG.info(
                    "command failed command={} error={} message={}",
                    command.getClass().getSimpleName(),
                    result.error(),
                    result.message());
        }
    }

    private void logWhenDone(CompletableFuture<Boolean> change, String description, Runnable after) {
        long started = node.runtime().nowNs();
        change.whenCompleteAsync(
                (done, failure) -> {
                    after.run();
                    LOG.info(
                            "{}={} ms={}",
                            description,
                            failure == null && done,
                            (node.runtime().nowNs() - started) / 1_000_000);
                },
                thread);
    }
}
