package io.braid.controller.balance;

import io.braid.controller.Command;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import java.util.Optional;

/**
 * The core of the automatic balancer: turns load reports and the metadata into moves, one round at a time. It keeps
 * only measurements and timers, so a new active controller starts with a new instance. Deterministic; owned by one thread.
 *
 * <ul>
 *   <li>Moves in progress count as complete, and a shard counts for its preferred leader. So neither a slow copy nor a
 *       restart looks like an imbalance. A hot partition counts for its destination, wherever it was measured.
 *   <li>A leadership move only reorders the replicas. The handover to the preferred leader does the rest, so the two
 *       mechanisms never disagree.
 *   <li>Hysteresis prevents oscillation. An imbalance must outlast the measurement window, and is then corrected to
 *       half the tolerance. A move must leave its receiver clearly below its sender's former load ({@code Imbalance}).
 *   <li>Noise must not cross thresholds, although some of 1,000 brokers are always near one. So steady loads are
 *       averaged for longer ({@code SteadyRate}), a correction includes brokers beyond 3/4 of the tolerance, and
 *       retries need wider margins.
 *   <li>Traffic outranks storage. A move for storage never unbalances the traffic. A move for traffic unbalances the
 *       storage only as a last resort.
 *   <li>Partitions move last, unless one shard dominates its broker, because each adds a permanent exception to the
 *       metadata. A shard finds its hottest partitions with a sampled sketch of 32 slots ({@code WriteSampler}). A
 *       report names at most 16 partitions for each of 8 shards.
 * </ul>
 */
public final class AutoBalancer {
    private final LoadHistory history = new LoadHistory();
    private final Cooldowns cooldowns = new Cooldowns();
    private final OverdueMoves overdue = new OverdueMoves();
    private final Imbalance traffic = new Imbalance("traffic", broker -> broker.traffic);
    private final Imbalance storage = new Imbalance("stored bytes", broker -> broker.bytes);
    private final Stability stability;
    private final long startedMs;

    /** @param nowMs the time on a monotonic clock, as in all methods */
    public AutoBalancer(long nowMs) {
        this.stability = new Stability(nowMs);
        this.startedMs = nowMs;
    }

    public void onReport(LoadReport report, BalancerSettings settings, long nowMs) {
        history.add(report, settings.samples(), nowMs);
    }

    /** Returns whether a command that did not come from the balancer starts or cancels moves. */
    public static boolean isManualMove(Command command) {
        return command instanceof Command.MoveShards
                || (command instanceof Command.MovePartitions move
                        && move.steps().stream()
                                .map(MoveStep::action)
                                .anyMatch(action -> action instanceof MoveStep.ToShard
                                        || action instanceof MoveStep.ToReplicas
                                        || action instanceof MoveStep.Cancel));
    }

    /** Pauses balancing, and leaves the shards or partitions of an operator's command alone for the cooldown. */
    public void onManualMove(Command command, BalancerSettings settings, long nowMs) {
        stability.disturb("an operator requested a move", nowMs);
        long endMs = nowMs + settings.cooldownMs();
        if (command instanceof Command.MoveShards shards) {
            shards.moves().forEach(move -> cooldowns.hold(new Cooldowns.Shard(move.shardId()), endMs));
        } else if (command instanceof Command.MovePartitions partitions) {
            partitions
                    .steps()
                    .forEach(step -> cooldowns.hold(new Cooldowns.Partition(step.topicId(), step.partition()), endMs));
        }
    }

    /** Plans a round. If the mode is ON, the caller must apply its commands before the next round. */
    public Round plan(ClusterImage image, BalancerSettings settings, long nowMs) {
        history.expire(image, settings.intervalMs(), nowMs);
        cooldowns.expire(nowMs);
        stability.observe(image, nowMs);
        boolean acts = settings.mode() == BalancerSettings.Mode.ON;
        Draft draft = new Draft(image, settings, history, acts ? cooldowns : cooldowns.copy(), nowMs);
        traffic.observe(draft, settings.preferredLeaders() ? settings.minTraffic() : Double.POSITIVE_INFINITY);
        storage.observe(draft, (double) settings.minBytes());
        if (settings.mode() == BalancerSettings.Mode.OFF) {
            return draft.finish("off");
        }
        Optional<String> obstacle = stability.obstacle(draft.brokers(), settings, nowMs);
        obstacle.ifPresent(draft::note);
        if (nowMs - startedMs >= settings.settleMs()) {
            repair(draft);
        }
        if (obstacle.isPresent()) {
            return draft.finish("waiting");
        }
        balance(draft);
        String state =
                acts && draft.isBusy() ? "moving" : draft.isBusy() || draft.hasNotes() ? "unbalanced" : "balanced";
        if (!settings.preferredLeaders()) {
            draft.note("traffic is not balanced because auto.leader.rebalance.enable is false");
        }
        return draft.finish(state);
    }

    /** Plans the urgent moves, which do not wait for restarts. */
    private void repair(Draft draft) {
        overdue.cancel(draft);
        BalancerRepairs repairs = new BalancerRepairs(draft);
        for (PlannedBroker broker : draft.brokers()) {
            if (stability.isLost(broker.id, draft.settings, draft.nowMs)) {
                repairs.replace(broker);
            }
        }
        draft.brokers().stream()
                .filter(broker -> !broker.image.fenced() && broker.report.isPresent())
                .forEach(repairs::evacuate);
    }

    private void balance(Draft draft) {
        new BalancerRepairs(draft).spreadOverRacks();

        new TrafficRemedies(draft, traffic, storage).plan();
        new StorageRemedies(draft, storage, traffic).plan();
        traffic.conclude(draft);
        storage.conclude(draft);
    }
}
