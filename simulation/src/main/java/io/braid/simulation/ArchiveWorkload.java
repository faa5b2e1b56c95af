package io.braid.simulation;

import io.braid.controller.Command;
import io.braid.image.MetadataRecord;
import io.braid.image.ShardImage;
import io.braid.log.remote.RemoteSettings;
import java.util.List;

/**
 * Archives every shard and takes restore points. Some runs also have a blackout: a leader that has just swept is cut off
 * while its followers lose power, and an operator elects one of them.
 */
final class ArchiveWorkload implements Workload {
    private static final long ROUND_US = 100_000;
    private static final long DAY_MS = 86_400_000;
    private static final int OBJECT_BATCHES = 400;
    private static final long MAX_BLACKOUT_MS = 6_000;

    final RemoteSettings settings;
    final SimObjectStore store;
    final ArchiveOracle oracle;

    private final SimCluster cluster;
    private final SimRestorePoints points;
    private final boolean hasBlackouts;
    private long skippedMs;

    ArchiveWorkload(SimCluster cluster) {
        SeededRandom chance = cluster.chance;
        this.cluster = cluster;
        this.settings = new RemoteSettings(
                false,
                OBJECT_BATCHES,
                chance.between(150, 900),
                0,
                chance.between(200, 900),
                chance.between(200, 2_000));
        this.store = new SimObjectStore(cluster);
        this.oracle = new ArchiveOracle(cluster, store);
        this.points = new SimRestorePoints(cluster, this);
        // Lost entries turn off the checks of the other features, so blackouts are rarer the more there are.
        this.hasBlackouts = chance.oneIn(cluster.settings.features().size() + 1);
    }

    @Override
    public void start() {
        cluster.timeline.after(ROUND_US, this::round);
    }

    private void round() {
        cluster.timeline.after(ROUND_US, this::round);
        oracle.checkObjects(points.completed());
        points.expire();
        if (cluster.healed() && !cluster.writing()) {
            store.objects.applyLateRequests();
            skippedMs += DAY_MS;
        } else if (hasBlackouts && !cluster.healed()) {
            cluster.oracle.newestImage().shards().forEach(this::electUnclean);
        }
    }

    /** Returns the time that the archive skips at the end of a run, because an idle leader sweeps only every few hours. */
    long skippedMs() {
        return skippedMs;
    }

    boolean isLeaderEpoch(int shardId, int epoch) {
        return cluster.oracle
                .newestImage()
                .shard(shardId)
                .filter(shard -> shard.leaderEpoch() == epoch)
                .isPresent();
    }

    @Override
    public void tick(SimBroker broker) {
        for (SimShard shard : broker.shards()) {
            shard.archive().poll();
            if (!cluster.healed()
                    && shard.replica().settled()
                    && shard.archive().isCurrent()
                    && cluster.chance.oneIn(15)) {
                points.take(broker, shard);
            }
        }
    }

    /** Sometimes starts a blackout, while the followers may have the catalog's entry only in their page caches. */
    void onSwept(SimBroker leader, SimShard shard) {
        if (!hasBlackouts || cluster.healed() || !cluster.chance.oneIn(6)) {
            return;
        }
        cluster.trace.log("shard %d: blackout around broker %d", shard.shardId(), leader.id());
        for (int other = 0; other < cluster.settings.firstClient(); other++) {
            cluster.network.cut(leader.id(), other);
            cluster.network.cut(other, leader.id());
        }
        cluster.timeline.after(cluster.chance.between(1, MAX_BLACKOUT_MS) * 1000, cluster.network::heal);
        shard.assignment().inSync().stream().filter(id -> id != leader.id()).forEach(this::reboot);
    }

    private void reboot(int machine) {
        cluster.losePower(machine);
        cluster.timeline.after(cluster.chance.between(10, 500) * 1000, () -> {
            if (cluster.isController(machine)) {
                cluster.startController(machine);
            }
            cluster.startBroker(machine);
        });
    }

    private void electUnclean(ShardImage shard) {
        if (shard.leader() == ShardImage.NO_LEADER && cluster.chance.oneIn(3)) {
            cluster.oracle.shard(shard.id()).acceptLoss();
            cluster.propose(new Command.ElectLeaders(Command.Election.UNCLEAN, List.of(shard.id())));
        }
    }

    @Override
    public void onUncleanElection(ShardImage shard) {
        oracle.onUncleanElection(shard);
    }

    @Override
    public void onMetadata(Command command, MetadataRecord record) {
        if (record instanceof MetadataRecord.ShardChanged changed) {
            oracle.onAssigned(changed.shard());
        }
    }

    @Override
    public List<String> missing() {
        oracle.checkObjects(points.completed());
        return oracle.missing(points.completed());
    }
}
