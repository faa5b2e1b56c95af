package io.braid.simulation.replication;

import io.braid.broker.peer.ShardUpdate;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.placement.ShardImage;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Bug;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/** The planted bugs of elections, replication and recovery. */
public final class ReplicationBugs {
    private static final String CONTROLLER = "io.braid.controller.";
    private static final String SHARD = "io.braid.broker.shard.";

    public static final List<Bug> ALL = List.of(
            bug(
                    "commit-without-whole-isr",
                    "the leader commits an entry that only a majority of the ISR has",
                    "none",
                    SHARD + "replica.InSyncSet.union",
                    call -> {
                        int[] members = (int[]) call.proceed();
                        return Arrays.copyOf(members, members.length / 2 + 1);
                    }),
            bug(
                    "commit-against-new-set",
                    "the leader uses a proposed ISR before the controller commits it",
                    "none",
                    SHARD + "replica.InSyncSet.onProposed",
                    call -> {
                        Command.AlterShard change = call.argument(Command.AlterShard.class);
                        return Probes.invoke(
                                call.self(),
                                "onImage",
                                change.version() + 1,
                                change.inSync().stream()
                                        .map(Command.InSyncReplica::brokerId)
                                        .toList());
                    }),
            bug(
                    "move-without-catching-up",
                    "a move removes the old replicas before the new ones are in sync",
                    "placement",
                    CONTROLLER + "MoveDecisions.canComplete",
                    call -> call.argument(ShardImage.class).moving()),
            bug(
                    "same-epoch-without-replica",
                    "a replica is removed without a leader epoch bump",
                    "placement",
                    CONTROLLER + "MoveDecisions.ledBy",
                    call -> {
                        ShardImage before = call.argument(ShardImage.class);
                        ShardImage now = (ShardImage) call.proceed();
                        return now.leader() == before.leader()
                                ? now.with(now.isr(), now.leader(), before.leaderEpoch())
                                : now;
                    }),
            bug(
                    "no-truncation",
                    "a diverged follower does not truncate its log",
                    "unclean-elections",
                    SHARD + "replica.FetchResponder.divergence",
                    call -> Optional.empty()),
            bug(
                    "committed-entries-truncated",
                    "a follower discards entries that it knows to be committed, although no operator has forced the election",
                    "unclean-elections",
                    SHARD + "replica.ShardReplica.mustKeep",
                    call -> false),
            bug(
                    "one-topic-allows-unclean-elections",
                    "one topic's consent to unclean elections applies to the other topics of its pool",
                    "unclean-elections",
                    CONTROLLER + "UncleanElections.allowedShards",
                    call -> call.argument(ClusterImage.class).topic("consenting").stream()
                            .flatMap(topic -> topic.shardIds().stream())
                            .collect(Collectors.toSet())),
            bug(
                    "election-outside-isr",
                    "a replica outside the ISR is elected leader",
                    "none",
                    CONTROLLER + "ShardDecisions.onUnfenced",
                    call -> {
                        int broker = call.argument(Integer.class);
                        return call.argument(ClusterImage.class).shards().stream()
                                .filter(shard -> shard.replicas().contains(broker))
                                .map(shard -> new MetadataRecord.ShardChanged(shard.with(List.of(broker), broker)))
                                .toList();
                    }),
            bug(
                    "dead-incarnation-fetch",
                    "the leader accepts fetches from a broker's previous incarnation",
                    "none",
                    SHARD + "replica.LeaderState.validate",
                    call -> {
                        Object error = call.proceed();
                        return error == Errors.STALE_BROKER_EPOCH ? Errors.NONE : error;
                    }),
            bug(
                    "same-epoch-after-power-loss",
                    "a restarted broker remains leader in the epoch of its previous incarnation",
                    "disks",
                    CONTROLLER + "ShardDecisions.onNewIncarnation",
                    call -> List.of()),
            bug(
                    "checkpoint-above-truncation",
                    "a log is recovered from a checkpoint above a later truncation",
                    "unclean-elections",
                    "io.braid.log.files.LogFiles.removeCheckpointsAbove",
                    call -> null),
            bug(
                    "metadata-behind-epoch",
                    "a broker serves a metadata image older than the one that it has applied",
                    "none",
                    "io.braid.broker.metadata.ListenerViews.of",
                    call -> {
                        Object previous = call.field("byListener", Map.class).get(call.argument(String.class));
                        return Objects.requireNonNullElse(previous, call.proceed());
                    }),
            bug(
                    "lead-without-lost-entries",
                    "a replica becomes leader although its disk lost fsynced entries",
                    "disks",
                    SHARD + "InSyncWithdrawal.refusesToLead",
                    call -> false),
            bug(
                    "lost-cache-unnoticed",
                    "a replica stays in sync although its volume lost unflushed entries without a reboot",
                    "none",
                    "io.braid.log.SharedLog.unreachedEntries",
                    call -> Optional.empty()),
            bug(
                    "parked-append-overtaken",
                    "an append overtakes one to the same partition that waits for its rows",
                    "cold-state",
                    SHARD + "append.ParkedAppends.sharesPartition",
                    call -> false),
            bug(
                    "acknowledged-before-append",
                    "a follower acknowledges entries as soon as it receives them",
                    "none",
                    "io.braid.broker.replication.FetchLane.apply",
                    call -> {
                        ShardUpdate update = call.argument(ShardUpdate.class);
                        if (update.entries().sizeInBytes() > 0) {
                            Probes.invoke(
                                    call.self(),
                                    "acked",
                                    new FollowerPosition(
                                            update.shardId(),
                                            Errors.NONE,
                                            update.leaderId(),
                                            update.leaderEpoch(),
                                            update.endLsn(),
                                            -1,
                                            update.endLsn()));
                        }
                        return call.proceed();
                    }),
            bug(
                    "active-segment-not-recovered",
                    "recovery ignores the segments that were not sealed",
                    "disks",
                    "io.braid.log.recovery.LogRecovery.loadUnsealed",
                    call -> call.proceedWith(0, List.of())));

    private ReplicationBugs() {}

    private static Bug bug(String name, String description, String features, String target, Probes.Probe probe) {
        return new Bug(name, description, features, cluster -> Probes.around(target, probe));
    }
}
