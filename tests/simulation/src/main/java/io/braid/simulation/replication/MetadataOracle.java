package io.braid.simulation.replication;

import io.braid.broker.shard.replica.LogComparison;
import io.braid.controller.Command;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.Proposal;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.NodeProbes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Checks each decision about a shard, and that all nodes derive the same images from the metadata log. */
final class MetadataOracle extends Actor {
    private final IntFunction<ShardOracle> shards;
    private final NavigableMap<Long, ClusterImage> images =
            new TreeMap<>(Map.of(ClusterImage.EMPTY.version(), ClusterImage.EMPTY));

    MetadataOracle(Cluster cluster, IntFunction<ShardOracle> shards) {
        super(cluster);
        this.shards = shards;
        NodeProbes probes = cluster.probes;
        probes.count("quorum.store.TopicDirectory.write", "topic files written");
        probes.count("quorum.store.TopicDirectory.receive", "topic files received");
        probes.count("quorum.session.BrokerMetadata.confirm", "metadata copies compared");
        probes.after(
                "controller.state.MetadataState.apply",
                (machine, call, result) -> onApplied(
                        machine,
                        ((MetadataState) call.self()).image(),
                        (MetadataState.Applied) result,
                        call.argument(Proposal.class).command()));
        probes.before(
                "quorum.session.ImageHolder.advance",
                (machine, call, result) -> checkEqual(machine, call.argument(ClusterImage.class)));
        probes.before("broker.metadata.MetadataHandler.frame", (machine, call, result) -> {
            ClusterImage served = Probes.read(call.arguments()[3], "image", ClusterImage.class);
            world.checkAlways(
                    !machine.isServing() || served.version() >= machine.image().version(),
                    "metadata is never behind",
                    () -> machine + " responds with " + served + " after " + machine.image());
        });
    }

    /** Returns the newest image of any controller. */
    ClusterImage newest() {
        return images.lastEntry().getValue();
    }

    private void checkEqual(Machine machine, ClusterImage image) {
        world.checkAlways(
                image.equals(images.get(image.version())),
                "images converge",
                () -> machine + " has a different " + image);
    }

    private void onApplied(Machine machine, ClusterImage before, MetadataState.Applied applied, Command cause) {
        ClusterImage image = applied.state().image();
        if (image.version() <= newest().version()) {
            checkEqual(machine, image);
            return;
        }
        images.put(image.version(), image);
        for (ShardImage shard : image.shards()) {
            checkShard(shard, image);
            before.shard(shard.id()).filter(old -> !old.equals(shard)).ifPresent(old -> {
                world.log(cause.getClass().getSimpleName() + " results in " + shard);
                checkChange(old, shard, cause);
                shards.apply(shard.id()).checkInSync(shard);
            });
        }
    }

    private void checkShard(ShardImage shard, ClusterImage image) {
        world.checkAlways(
                shard.replicas().containsAll(shard.isr())
                        && Set.copyOf(shard.isr()).size() == shard.isr().size(),
                "ISRs are valid",
                shard::toString);
        world.checkAlways(
                shard.leader() == ShardImage.NO_LEADER
                        || (shard.isr().contains(shard.leader()) && LogComparison.isRunning(image, shard.leader())),
                "leaders are unfenced and in sync",
                shard::toString);
        world.checkAlways(
                Set.copyOf(shard.target()).size()
                                == image.pool(shard.poolId()).orElseThrow().replicationFactor()
                        && shard.target().containsAll(shard.adding())
                        && shard.replicas().containsAll(shard.removing()),
                "moves preserve the replication factor",
                shard::toString);
    }

    private void checkChange(ShardImage old, ShardImage shard, Command cause) {
        Supplier<String> change = () -> shard + " after " + old;
        boolean elected = shard.leader() != old.leader();
        world.checkAlways(shard.version() > old.version(), "shard versions increase", change);
        world.checkAlways(
                shard.leaderEpoch() >= old.leaderEpoch() + (elected ? 1 : 0), "at most one leader per epoch", change);
        // A removed replica deletes its log, so its earlier fetches must not count if it returns.
        world.checkAlways(
                shard.replicas().containsAll(old.replicas()) || shard.leaderEpoch() > old.leaderEpoch(),
                "removing a replica ends the epoch",
                change);
        // Only a leader or a comparison of the logs knows that a replica has caught up.
        boolean verified = cause instanceof Command.AlterShard
                || cause instanceof Command.AlterShards
                || cause instanceof Command.RecoverShard;
        if (cause instanceof Command.ElectReplica) {
            world.tally.count("elections that needed an operator");
            shards.apply(shard.id()).onForcedElection(shard);
        } else if (!verified && !old.isr().containsAll(shard.isr())) {
            world.checkAlways(
                    (cause instanceof Command.ElectLeaders request && request.election() == Command.Election.UNCLEAN)
                            || UncleanElections.hasConsent(newest(), shard),
                    "elections are clean",
                    change);
            shards.apply(shard.id()).onUncleanElection(shard.leaderEpoch());
        }
        if (!shard.replicas().containsAll(old.settledReplicas())) {
            world.tally.count("shards moved");
            world.checkAlways(
                    shard.replicas().stream()
                            .allMatch(id -> old.settledReplicas().contains(id)
                                    || shard.isr().contains(id)),
                    "moves preserve the replication factor",
                    change);
        }
        if (cause instanceof Command.RecoverShard) {
            shards.apply(shard.id()).copies.onCompared(shard);
            world.tally.count("recovery elections");
        }
    }
}
