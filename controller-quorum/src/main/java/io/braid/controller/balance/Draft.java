package io.braid.controller.balance;

import io.braid.controller.Command;
import io.braid.controller.MoveStep;
import io.braid.controller.balance.LoadReport.HotPartition;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The moves of one round while they are chosen, their effect on the brokers, and their limits. Owned by one thread. */
final class Draft {
    /** The part of a disk below its limit that balancing leaves free, so that it never causes an evacuation. */
    static final double DISK_RESERVE = 0.1;

    private static final int MAX_MOVES = 1000;
    private static final int MAX_HANDOVERS = 16;
    private static final int MAX_NOTES = 20;

    final ClusterImage image;
    final BalancerSettings settings;
    final Layout layout;
    final long nowMs;

    private final LoadHistory.Loads loads;
    private final Cooldowns cooldowns;
    private final Map<Integer, PlannedBroker> brokers = new LinkedHashMap<>();
    private final List<PlannedBroker> eligible;
    private final List<BalancerStatus.Broker> before;
    private final Set<Integer> changed = new HashSet<>();
    private final List<HotPartition> movingPartitions = new ArrayList<>();
    private final List<Round.Planned<Command.ShardMove>> shardMoves = new ArrayList<>();
    private final List<Round.Planned<MoveStep>> partitionMoves = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();

    /** @param cooldowns receives the moves of this draft */
    Draft(ClusterImage image, BalancerSettings settings, LoadHistory history, Cooldowns cooldowns, long nowMs) {
        this.image = image;
        this.settings = settings;
        this.cooldowns = cooldowns;
        this.nowMs = nowMs;
        this.loads = history.loads(image);
        this.layout = new Layout(image, loads.shards());
        image.brokers()
                .forEach(broker -> brokers.put(broker.id(), new PlannedBroker(broker, history.report(broker.id()))));
        this.eligible =
                brokers.values().stream().filter(PlannedBroker::isEligible).toList();
        for (ShardImage shard : image.shards()) {
            shard.target().forEach(id -> broker(id).shards.add(shard.id()));
            count(shard.id(), 1);
            if (shard.moving()) {
                copiers(shard, shard.adding()).forEach(id -> broker(id).copies++);
            }
        }
        eligible.forEach(this::countIncoming);
        loads.hottest().forEach((shardId, hottest) -> hottest.forEach(hot -> countIfMoving(hot, shardId)));
        this.before = eligible.stream()
                .map(one -> new BalancerStatus.Broker(
                        one.id, Math.round(one.traffic), one.bytes, (int) Math.round(100 * one.diskUsage(0))))
                .toList();
    }

    private void count(int shardId, int sign) {
        for (int id : layout.replicas(shardId)) {
            PlannedBroker broker = broker(id);
            broker.traffic += sign * traffic(shardId, broker);
            broker.bytes += sign * bytes(shardId);
        }
        leader(shardId).leaderships += sign;
    }

    /** Counts the new replicas that the broker's report does not fully include. */
    private void countIncoming(PlannedBroker broker) {
        Map<Integer, Long> stored = new HashMap<>();
        broker.report.orElseThrow().replicas().forEach(replica -> stored.put(replica.shardId(), replica.bytes()));
        for (int shardId : broker.shards) {
            if (!stored.containsKey(shardId)
                    || shard(shardId).adding().contains(broker.id)
                    || cooldowns.holds(new Cooldowns.Replica(shardId, broker.id))) {
                broker.incomingBytes += bytes(shardId) - stored.getOrDefault(shardId, 0L);
            }
        }
    }

    private void countIfMoving(HotPartition hot, int target) {
        int home = topic(hot).shardOf(hot.partition());
        if (home != target) {
            movingPartitions.add(hot);
            copiers(shard(home), layout.replicas(target)).forEach(id -> broker(id).copies++);
            layout.replicas(target).forEach(id -> broker(id).incomingBytes += hot.bytes());
        }
    }

    private static Set<Integer> copiers(ShardImage source, List<Integer> receivers) {
        Set<Integer> ids = new HashSet<>(receivers);
        ids.add(source.leader());
        ids.remove(ShardImage.NO_LEADER);
        return ids;
    }

    Collection<PlannedBroker> brokers() {
        return brokers.values();
    }

    /** Returns the brokers that take part in balancing. */
    List<PlannedBroker> eligible() {
        return eligible;
    }

    PlannedBroker broker(int id) {
        return brokers.get(id);
    }

    /** Returns the preferred leader, which is charged for the shard even while another broker substitutes for it. */
    PlannedBroker leader(int shardId) {
        return broker(layout.replicas(shardId).get(0));
    }

    ShardImage shard(int id) {
        return image.shard(id).orElseThrow();
    }

    TopicImage topic(HotPartition hot) {
        return image.topic(hot.topicId()).orElseThrow();
    }

    long bytes(int shardId) {
        return layout.load(shardId).bytes();
    }

    double load(int shardId) {
        return layout.load(shardId).bytesPerSecond();
    }

    List<HotPartition> hottest(int shardId) {
        return loads.hottest().getOrDefault(shardId, List.of());
    }

    /** Returns how often a broker handles each byte of a shard: a leader also sends it to each follower. */
    int factor(int shardId, PlannedBroker broker) {
        List<Integer> replicas = layout.replicas(shardId);
        return replicas.get(0) == broker.id ? replicas.size() : replicas.contains(broker.id) ? 1 : 0;
    }

    double traffic(int shardId, PlannedBroker broker) {
        return factor(shardId, broker) * load(shardId);
    }

    /** Returns the traffic that moves with a shard's leadership. */
    double leaderTraffic(int shardId) {
        return (layout.replicas(shardId).size() - 1) * load(shardId);
    }

    /** Returns whether an urgent move may change the shard in this round. */
    boolean isAvailable(int shardId) {
        return !changed.contains(shardId) && shard(shardId).leader() != ShardImage.NO_LEADER;
    }

    /** Returns whether the shard is healthy, has no explicit assignment, and is free of other moves. */
    boolean isSettled(int shardId) {
        ShardImage shard = shard(shardId);
        return isAvailable(shardId)
                && !image.isPinned(shardId)
                && !shard.moving()
                && shard.isr().size() == shard.replicas().size()
                && !cooldowns.holds(new Cooldowns.Shard(shardId));
    }

    boolean isFull() {
        return shardMoves.size() + partitionMoves.size() >= MAX_MOVES;
    }

    boolean canCopy(PlannedBroker broker) {
        return !isFull()
                && broker.copies < settings.maxCopies()
                && cooldowns.isPaidBy(broker.id, nowMs + settings.intervalMs());
    }

    /** Returns whether the leader of an available shard can send another copy. */
    boolean canSend(int shardId) {
        return canCopy(broker(shard(shardId).leader()));
    }

    boolean canReceive(PlannedBroker broker, long bytes) {
        return broker.isEligible() && canCopy(broker) && broker.hasRoom(bytes, settings.diskLimit() - DISK_RESERVE);
    }

    boolean canHandOver(PlannedBroker broker) {
        return !isFull() && broker.isEligible() && broker.handovers < MAX_HANDOVERS;
    }

    boolean mayMoveLeadership(int shardId, PlannedBroker to) {
        return canHandOver(leader(shardId))
                && canHandOver(to)
                && isSettled(shardId)
                && !cooldowns.holds(new Cooldowns.Leadership(shardId));
    }

    boolean mayMoveReplica(int shardId, PlannedBroker from, PlannedBroker to) {
        return canReceive(to, bytes(shardId))
                && isSettled(shardId)
                && canSend(shardId)
                && !cooldowns.holds(new Cooldowns.Replica(shardId, from.id))
                && layout.mayMove(shardId, from.id, to.id);
    }

    boolean mayMovePartition(HotPartition hot) {
        TopicImage topic = topic(hot);
        return !topic.internal()
                && !topic.isMirrored()
                && !topic.relocation(hot.partition()).isActive()
                && !cooldowns.holds(new Cooldowns.Partition(hot.topicId(), hot.partition()))
                && image.viewCovering(topic.name()).isEmpty();
    }

    /** Reorders the replicas. The leader then hands the shard over, as it does after a restart. */
    void moveLeadership(int shardId, PlannedBroker to, String reason) {
        PlannedBroker from = leader(shardId);
        from.handovers++;
        to.handovers++;
        cooldowns.hold(new Cooldowns.Leadership(shardId), nowMs + settings.settleMs());
        change(
                () -> layout.prefer(shardId, to.id),
                new Remedy(Remedy.Kind.LEADERSHIP, shardId, "", -1, from.id, to.id, 0, reason));
    }

    void moveReplica(int shardId, PlannedBroker from, PlannedBroker to, String reason) {
        long bytes = shard(shardId).isr().contains(to.id) ? 0 : bytes(shardId);
        from.shards.remove(Integer.valueOf(shardId));
        to.shards.add(shardId);
        startCopy(new Cooldowns.Replica(shardId, to.id), shardId, List.of(to.id), bytes);
        change(
                () -> layout.move(shardId, from.id, to.id),
                new Remedy(Remedy.Kind.REPLICA, shardId, "", -1, from.id, to.id, bytes, reason));
    }

    void movePartition(HotPartition hot, int from, int to, String reason) {
        recount(from, () -> loads.add(from, 0, (double) -hot.load()));
        recount(to, () -> loads.add(to, hot.bytes(), (double) hot.load()));
        changed.add(to);
        startCopy(new Cooldowns.Partition(hot.topicId(), hot.partition()), from, layout.replicas(to), hot.bytes());
        partitionMoves.add(new Round.Planned<>(
                new MoveStep(hot.topicId(), hot.partition(), new MoveStep.ToShard(to, true)),
                new Remedy(
                        Remedy.Kind.PARTITION,
                        from,
                        topic(hot).name(),
                        hot.partition(),
                        from,
                        to,
                        hot.bytes(),
                        reason)));
    }

    /** Returns the hot partitions that were moving before this round. */
    List<HotPartition> movingPartitions() {
        return movingPartitions;
    }

    void cancelMove(Cooldowns.Partition key, long cooldownMs, String reason) {
        TopicImage topic = image.topic(key.topicId()).orElseThrow();
        int home = topic.shardOf(key.partition());
        int target = topic.relocation(key.partition()).destination();
        cooldowns.hold(key, nowMs + cooldownMs);
        partitionMoves.add(new Round.Planned<>(
                new MoveStep(key.topicId(), key.partition(), new MoveStep.Cancel()),
                new Remedy(Remedy.Kind.PARTITION, home, topic.name(), key.partition(), target, home, 0, reason)));
    }

    long copyMs(long bytes) {
        return Math.round(1000.0 * bytes / settings.copyRate());
    }

    private void change(Runnable edit, Remedy remedy) {
        int shardId = remedy.shardId();
        recount(shardId, edit);
        changed.add(shardId);
        shardMoves.add(new Round.Planned<>(new Command.ShardMove(shardId, layout.replicas(shardId)), remedy));
    }

    private void recount(int shardId, Runnable edit) {
        count(shardId, -1);
        edit.run();
        count(shardId, 1);
    }

    private void startCopy(Cooldowns.Subject subject, int source, List<Integer> receivers, long bytes) {
        long durationMs = copyMs(bytes);
        cooldowns.hold(subject, nowMs + durationMs + settings.cooldownMs());
        receivers.forEach(id -> broker(id).incomingBytes += bytes);
        for (int id : copiers(shard(source), receivers)) {
            broker(id).copies++;
            cooldowns.charge(id, durationMs, nowMs);
        }
    }

    /** Returns whether a broker takes part in a move, or must pause after one. */
    boolean isBusy(PlannedBroker broker) {
        return broker.copies > 0 || broker.handovers > 0 || !canCopy(broker);
    }

    boolean isBusy() {
        return eligible.stream().anyMatch(this::isBusy);
    }

    /** Explains a problem that this round does not solve. */
    void note(String text) {
        if (notes.size() < MAX_NOTES) {
            notes.add(text);
        }
    }

    boolean hasNotes() {
        return !notes.isEmpty();
    }

    Round finish(String state) {
        String mode = settings.mode().name().toLowerCase(Locale.ROOT);
        return new Round(
                new BalancerStatus(mode, state, List.copyOf(notes), before, List.of()),
                List.copyOf(shardMoves),
                List.copyOf(partitionMoves));
    }
}
