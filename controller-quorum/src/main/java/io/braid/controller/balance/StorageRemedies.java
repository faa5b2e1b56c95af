package io.braid.controller.balance;

import java.util.List;

/**
 * Balances the stored bytes, which also fills new brokers. Its moves never unbalance the traffic, so the two goals cannot
 * undo each other's work.
 */
record StorageRemedies(Draft draft, Imbalance storage, Imbalance traffic) {
    /** The preference for a replica that keeps the receiver's ratio of leaders to followers even. */
    private static final double ROLE_BONUS = 4;

    void plan() {
        storage.correct(draft, broker -> move(broker, false) || move(broker, true));
    }

    private boolean move(PlannedBroker broker, boolean exchange) {
        boolean sheds = storage.due(broker) > 0;
        return storage.partners(broker, to -> draft.canReceive(to, 0)).stream()
                .anyMatch(other -> sheds ? move(broker, other, exchange) : move(other, broker, exchange));
    }

    /** @param exchange whether the receiver hands a leadership to the sender, to offset the replica's traffic */
    private boolean move(PlannedBroker from, PlannedBroker to, boolean exchange) {
        if (!exchange) {
            return bestReplica(from, to, 0).apply();
        }
        for (int shard : List.copyOf(to.shards)) {
            if (draft.leader(shard) == to
                    && draft.layout.on(shard, from.id)
                    && draft.mayMoveLeadership(shard, from)
                    && bestReplica(from, to, draft.leaderTraffic(shard)).apply()) {
                draft.moveLeadership(
                        shard, from, to + " receives a replica from " + from + ", and the move offsets its traffic");
                return true;
            }
        }
        return false;
    }

    private Best bestReplica(PlannedBroker from, PlannedBroker to, double returnedTraffic) {
        Best best = new Best();
        boolean retry = !storage.isProgressing(from) && !storage.isProgressing(to);
        for (int shard : from.shards) {
            double bytes = (double) draft.bytes(shard);
            boolean needsLeader = to.leaderships * draft.layout.replicas(shard).size() < to.shards.size();
            double score =
                    storage.gain(from, to, bytes) * (needsLeader == (draft.leader(shard) == from) ? ROLE_BONUS : 1);
            if (best.isBeatenBy(score)
                    && to.bytes + bytes <= storage.limit()
                    && traffic.permits(from, to, draft.traffic(shard, from) - returnedTraffic, retry)
                    && draft.mayMoveReplica(shard, from, to)) {
                best.set(score, () -> draft.moveReplica(shard, from, to, storage.describe(from, to, bytes)));
            }
        }
        return best;
    }
}
