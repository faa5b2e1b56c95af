package io.braid.simulation.replication;

import io.braid.broker.handler.MetadataFeature;
import io.braid.broker.shard.replica.LogComparison;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.AdminChanges;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;

/**
 * Forces the election of the best replica, if a shard waits although all replicas have reported and every surviving disk is back.
 * Also gives up the entries that no disk has, because followers cannot pass them.
 */
final class ElectionOperator extends Actor {
    private static final long POLL_MS = 1_000;

    /** Leaves time for the replicas to copy entries from each other. */
    private static final long TIMEOUT_MS = 5_000;

    private final Supplier<ClusterImage> newest;
    private final IntFunction<SurvivingCopies> copies;

    private final Map<ShardImage, Wait> waits = new HashMap<>();

    /** The comparisons of all logs of a shard have elected nobody since a time, always for the same reason. */
    private record Wait(String reason, long sinceMs) {}

    ElectionOperator(Cluster cluster, Supplier<ClusterImage> newest, IntFunction<SurvivingCopies> copies) {
        super(cluster);
        this.newest = newest;
        this.copies = copies;
        cluster.probes.after("broker.shard.replica.LogComparison.decide", (machine, call, result) -> {
            ShardImage shard = call.argument(ShardImage.class);
            LogComparison.Outcome outcome = (LogComparison.Outcome) result;
            if (outcome.election().isPresent() || outcome.reason().contains("unavailable")) {
                waits.remove(shard);
            } else {
                waits.merge(
                        shard,
                        new Wait(outcome.reason(), world.nowMs()),
                        (old, now) -> old.reason.equals(now.reason) ? old : now);
            }
        });
    }

    void watch() throws InterruptedException {
        SeededRandom random = world.random("forced elections");
        while (true) {
            Thread.sleep(POLL_MS);
            for (ShardImage shard : newest.get().shards()) {
                if (!shard.replicas().stream().map(cluster::machine).allMatch(Machine::isServing)) {
                    waits.remove(shard);
                    continue;
                }
                copies.apply(shard.id()).excuseCompacted(shard.leader());
                if (waits.containsKey(shard) && world.nowMs() - waits.get(shard).sinceMs > TIMEOUT_MS) {
                    shard.replicas().forEach(copies.apply(shard.id())::excuseCompacted);
                    elect(shard, copies.apply(shard.id()).best(shard), random);
                } else if (copies.apply(shard.id()).isBeyondRepair(shard.leader())) {
                    giveUp(shard, random);
                }
            }
        }
    }

    private void giveUp(ShardImage shard, SeededRandom random) throws InterruptedException {
        if (!UncleanElections.isExpendable(newest.get(), shard)) {
            copies.apply(shard.id()).expectRebuilt(shard.leader());
            if (!copies.apply(shard.id()).hasSurvivingRecords(shard.leader())) {
                return;
            }
        }
        elect(shard, Optional.of(shard.leader()), random);
    }

    private void elect(ShardImage shard, Optional<Integer> best, SeededRandom random) throws InterruptedException {
        if (newest.get().metadataVersion() < MetadataVersion.FORCED_ELECTIONS) {
            try (Admin admin =
                    Admin.create(cluster.clientSettings("request.timeout.ms=5000", "default.api.timeout.ms=5000"))) {
                new AdminChanges(world, admin)
                        .setFeature(
                                MetadataFeature.BRAID_NAME,
                                MetadataVersion.FORCED_ELECTIONS,
                                FeatureUpdate.UpgradeType.UPGRADE);
            }
        } else if (best.isPresent()) {
            world.check(
                    copies.apply(shard.id()).seemsComplete(best.get())
                            || copies.apply(shard.id()).hasSurvivingRecords(best.get())
                            || shard.replicas().stream().anyMatch(copies.apply(shard.id())::hasForgottenEpochs)
                            || UncleanElections.isExpendable(newest.get(), shard),
                    "replicas combine their entries",
                    () -> "only several replicas together have all entries of " + shard);
            cluster.topics.submit(new Command.ElectReplica(shard.id(), shard.version(), best.get()), random);
        }
    }
}
