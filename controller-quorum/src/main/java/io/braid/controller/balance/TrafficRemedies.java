package io.braid.controller.balance;

import io.braid.controller.balance.LoadReport.HotPartition;
import io.braid.image.placement.ShardImage;
import java.util.List;

/** Balances traffic with the cheapest move that helps: a leadership, then a replica, then a partition. */
record TrafficRemedies(Draft draft, Imbalance traffic, Imbalance storage) {
    /** The fraction of a broker's tolerated traffic below which a partition is not worth an exception in the metadata. */
    private static final double HOT = 0.02;
    /** A partition move must leave its target below this fraction of the source, or it only relocates the hot spot. */
    private static final double SPLIT = 0.9;
    /** The fixed cost of a copy, expressed in bytes. */
    private static final double COPY_OVERHEAD = 1 << 20;

    void plan() {
        traffic.correct(draft, this::moveLeadership);
        traffic.correct(draft, broker -> draft.canHandOver(broker) && (moveLeadership(broker) || copy(broker)));
    }

    private boolean copy(PlannedBroker broker) {
        if (!draft.canCopy(broker)) {
            return false;
        }
        // A shard that dominates its broker fits nowhere else. Moving its neighbors away first would waste copies.
        boolean oversized =
                broker.shards.stream().anyMatch(shard -> draft.traffic(shard, broker) > traffic.limit() / 2);
        return (!oversized && moveReplica(broker, true))
                || movePartition(broker)
                || (traffic.isOverloaded(broker) && !draft.isBusy(broker) && moveReplica(broker, false));
    }

    /** Only relieving a broker above the mean is worth a move. */
    private double gain(PlannedBroker from, PlannedBroker to, double amount) {
        return from.traffic > traffic.mean() ? traffic.gain(from, to, amount) : 0;
    }

    private boolean moveLeadership(PlannedBroker broker) {
        boolean sheds = traffic.due(broker) > 0;
        Best best = new Best();
        for (int shard : broker.shards) {
            PlannedBroker from = draft.leader(shard);
            double amount = draft.leaderTraffic(shard);
            for (int id : draft.layout.replicas(shard)) {
                PlannedBroker to = draft.broker(id);
                double gain = (sheds ? from : to) == broker && !isFilling(to) ? gain(from, to, amount) : 0;
                if (best.isBeatenBy(gain) && draft.mayMoveLeadership(shard, to)) {
                    best.set(gain, () -> draft.moveLeadership(shard, to, traffic.describe(from, to, amount)));
                }
            }
        }
        return best.apply();
    }

    /** Returns whether a broker is receiving its share of the stored bytes, which will bring traffic too. */
    private boolean isFilling(PlannedBroker broker) {
        return storage.due(broker) < 0 && storage.isProgressing(broker);
    }

    private List<PlannedBroker> partners(PlannedBroker broker) {
        return traffic.partners(broker, to -> !isFilling(to) && draft.canReceive(to, 0));
    }

    /** @param evenStorage whether the stored bytes must stay balanced */
    private boolean moveReplica(PlannedBroker broker, boolean evenStorage) {
        boolean sheds = traffic.due(broker) > 0;
        return partners(broker).stream()
                .anyMatch(other ->
                        sheds ? moveReplica(broker, other, evenStorage) : moveReplica(other, broker, evenStorage));
    }

    /** Moves the replica with the highest gain per copied byte. */
    private boolean moveReplica(PlannedBroker from, PlannedBroker to, boolean evenStorage) {
        Best best = new Best();
        for (int shard : from.shards) {
            double amount = draft.traffic(shard, from);
            double score = gain(from, to, amount) / (draft.bytes(shard) + COPY_OVERHEAD);
            if (best.isBeatenBy(score)
                    && amount <= traffic.limit()
                    && (!evenStorage || storage.permits(from, to, (double) draft.bytes(shard), false))
                    && draft.mayMoveReplica(shard, from, to)) {
                best.set(
                        score,
                        () -> draft.moveReplica(
                                shard,
                                from,
                                to,
                                traffic.describe(from, to, amount) + ", and no leadership move helps"));
            }
        }
        return best.apply();
    }

    private boolean movePartition(PlannedBroker from) {
        return from.traffic > traffic.limit() && partners(from).stream().anyMatch(to -> movePartition(from, to));
    }

    private boolean movePartition(PlannedBroker from, PlannedBroker to) {
        Best best = new Best();
        for (int source : from.shards) {
            for (HotPartition hot : draft.hottest(source)) {
                double amount = (double) hot.load() * draft.factor(source, from);
                if (draft.leader(source) == from
                        && amount >= HOT * traffic.limit()
                        && draft.isSettled(source)
                        && draft.mayMovePartition(hot)) {
                    to.shards.stream()
                            .filter(target -> draft.leader(target) == to)
                            .forEach(target -> consider(hot, source, target, best));
                }
            }
        }
        return best.apply();
    }

    private void consider(HotPartition hot, int source, int target, Best best) {
        if (ShardImage.poolId(source) != ShardImage.poolId(target)
                || draft.load(target) + hot.load() > SPLIT * draft.load(source)) {
            return;
        }
        PlannedBroker from = draft.leader(source);
        double gain = 0;
        for (int id : draft.layout.replicas(target)) {
            PlannedBroker to = draft.broker(id);
            double more = change(hot, source, target, to);
            double part = traffic.gain(from, to, more);
            if ((more > 0 && part == 0) || !draft.canReceive(to, hot.bytes())) {
                return;
            }
            gain += part;
        }
        double score = gain * (1 - draft.load(target) / draft.load(source));
        if (best.isBeatenBy(score) && draft.isSettled(target)) {
            best.set(
                    score,
                    () -> draft.movePartition(
                            hot,
                            source,
                            target,
                            traffic.describe(from, draft.leader(target), -change(hot, source, target, from))
                                    + ", and moving entire shards is not enough"));
        }
    }

    /** Returns the traffic that a broker gains if the partition moves. */
    private double change(HotPartition hot, int source, int target, PlannedBroker broker) {
        return (double) hot.load() * (draft.factor(target, broker) - draft.factor(source, broker));
    }
}
