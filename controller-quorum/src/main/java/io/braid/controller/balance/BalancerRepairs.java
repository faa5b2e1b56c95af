package io.braid.controller.balance;

import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Plans the moves that protect data: away from lost brokers, full disks and shared racks. */
record BalancerRepairs(Draft draft) {
    /** Replaces the replicas of a lost broker, starting with the shards that have the fewest in-sync replicas. */
    void replace(PlannedBroker lost) {
        String reason = lost + " has been down for over " + Stability.seconds(draft.settings.brokerLostMs());
        List<ShardImage> shards = lost.shards.stream()
                .map(draft::shard)
                .sorted(Comparator.comparingInt(shard -> shard.isr().size()))
                .toList();
        for (ShardImage shard : shards) {
            // A move to the lost broker would never complete, so it gets a new destination.
            boolean stalled = shard.adding().contains(lost.id);
            if (shard.leader() == ShardImage.NO_LEADER) {
                draft.note(reason + ", but some of its shards have no leader to copy from");
            } else if (draft.isAvailable(shard.id()) && (stalled || (!shard.moving() && draft.canSend(shard.id())))) {
                Optional<PlannedBroker> former = shard.removing().stream()
                        .map(draft::broker)
                        .filter(broker -> !broker.image.fenced())
                        .findFirst();
                if (former.isPresent()) {
                    draft.moveReplica(shard.id(), lost, former.get(), reason);
                } else if (!relocate(shard.id(), lost, 0, draft.settings.diskLimit(), reason)) {
                    draft.note(reason + ", but no other broker can accept its replicas; add a broker");
                }
            }
        }
    }

    /** Moves replicas off the disks of a broker that are above the limit. */
    void evacuate(PlannedBroker broker) {
        LoadReport report = broker.report.orElseThrow();
        for (int i = 0; i < report.disks().size(); i++) {
            int index = i;
            LoadReport.Disk disk = report.disks().get(i);
            if (disk.totalBytes() > 0 && disk.usableBytes() < (1 - draft.settings.diskLimit()) * disk.totalBytes()) {
                evacuate(
                        broker,
                        disk,
                        report.replicas().stream()
                                .filter(replica -> replica.disk() == index)
                                .toList());
            }
        }
    }

    private void evacuate(PlannedBroker broker, LoadReport.Disk disk, List<LoadReport.Replica> replicas) {
        long used = disk.totalBytes() - disk.usableBytes();
        String reason = "a disk of " + broker + " is " + Math.round(100.0 * used / disk.totalBytes()) + "% full";
        double goal = draft.settings.diskLimit() - Draft.DISK_RESERVE / 2;
        double excess = used - goal * disk.totalBytes();
        List<LoadReport.Replica> staying = new ArrayList<>();
        for (LoadReport.Replica replica : replicas) {
            if (!broker.shards.contains(replica.shardId())) {
                excess -= replica.bytes();
            } else if (replica.bytes() > 0 && !draft.image.isPinned(replica.shardId())) {
                staying.add(replica);
            }
        }
        staying.sort(Comparator.comparingLong(replica -> -replica.bytes()));
        for (LoadReport.Replica replica : staying) {
            int shard = replica.shardId();
            if (excess > 0
                    && draft.isAvailable(shard)
                    && draft.layout.movable(shard)
                    && relocate(shard, broker, draft.layout.racks(shard, broker.id, broker.id), goal, reason)) {
                excess -= replica.bytes();
            }
        }
        if (excess > 0) {
            draft.note(reason + ", but no other broker can accept enough of its replicas; add a broker or disk space");
        }
    }

    /** Spreads the shards that use fewer racks than they could. */
    void spreadOverRacks() {
        long racks = draft.eligible().stream()
                .flatMap(broker -> broker.image.rack().stream())
                .distinct()
                .count();
        for (int shard : draft.layout.shards()) {
            List<Integer> replicas = draft.layout.replicas(shard);
            int used = draft.layout.racks(shard, -1, -1);
            if (used < Math.min(racks, replicas.size()) && draft.isSettled(shard) && draft.canSend(shard)) {
                String reason = "two replicas of the shard share a rack";
                boolean possible = replicas.stream()
                        .map(draft::broker)
                        .sorted(Comparator.comparingLong(broker -> -broker.bytes))
                        .anyMatch(from -> relocate(
                                shard, from, used + 1, draft.settings.diskLimit() - Draft.DISK_RESERVE, reason));
                if (!possible) {
                    draft.note("some replicas share a rack because the other racks lack disk space");
                }
            }
        }
    }

    /**
     * Moves a replica to the emptiest of the brokers that give the shard the most racks, unless they are all busy.
     *
     * @return whether the replica can move, now or in a later round
     */
    private boolean relocate(int shard, PlannedBroker from, int minRacks, double diskLimit, String reason) {
        NavigableMap<Integer, List<PlannedBroker>> byRacks = draft.eligible().stream()
                .filter(to -> !draft.layout.on(shard, to.id) && to.hasRoom(draft.bytes(shard), diskLimit))
                .collect(Collectors.groupingBy(
                        to -> draft.layout.racks(shard, from.id, to.id), TreeMap::new, Collectors.toList()));
        if (byRacks.isEmpty() || byRacks.lastKey() < minRacks) {
            return false;
        }
        if (draft.shard(shard).moving() || draft.canSend(shard)) {
            byRacks.lastEntry().getValue().stream()
                    .filter(draft::canCopy)
                    .min(Comparator.comparingLong((PlannedBroker to) -> to.bytes)
                            .thenComparingInt(to -> to.shards.size()))
                    .ifPresent(to -> draft.moveReplica(shard, from, to, reason));
        }
        return true;
    }
}
