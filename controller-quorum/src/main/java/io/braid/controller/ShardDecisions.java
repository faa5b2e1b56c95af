package io.braid.controller;

import io.braid.controller.CommandResult.Item;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.ShardChanged;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/** Decides the leader and the ISR of shards. */
public final class ShardDecisions {
    private ShardDecisions() {}

    /** Removes a fenced broker from leadership and from every ISR in which it is not the last member. */
    static List<MetadataRecord> onFenced(ClusterImage image, Integer brokerId) {
        Elections elections = Elections.of(image).without(brokerId);
        List<MetadataRecord> records = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            if (concerns(shard, brokerId)) {
                List<Integer> others = without(shard.isr(), brokerId);
                List<Integer> isr = others.isEmpty() ? shard.isr() : others;
                addIfChanged(records, shard, isr, elections, shard.leader() == brokerId);
            }
        }
        return records;
    }

    /** Returns whether fencing the broker, which may already be fenced, would change any shard. */
    public static boolean isAffectedByFencing(ClusterImage image, Integer brokerId) {
        return image.shards().stream()
                .anyMatch(s ->
                        s.leader() == brokerId || (s.isr().size() > 1 && s.isr().contains(brokerId)));
    }

    /** Elects an unfenced broker to lead the leaderless shards where it is in sync or unclean elections are allowed. */
    static List<MetadataRecord> onUnfenced(ClusterImage image, Integer brokerId) {
        Elections elections = Elections.of(image).with(brokerId);
        List<MetadataRecord> records = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            if (shard.replicas().contains(brokerId)
                    && (shard.leader() == ShardImage.NO_LEADER || MoveDecisions.canComplete(shard))) {
                addIfChanged(records, shard, shard.isr(), elections, shard.leader() == ShardImage.NO_LEADER);
            }
        }
        return records;
    }

    /**
     * Handles a new incarnation of a broker. The broker stays in an ISR if it has kept its log, or if no other broker
     * ever had a copy and it has all its directories; otherwise it must catch up first. If it was the last ISR member, it is recorded as the last
     * known leader.
     */
    static List<MetadataRecord> onNewIncarnation(
            ClusterImage image, Integer brokerId, boolean keptItsLog, boolean sameDisks) {
        boolean soleStays = sameDisks || !ReplayRule.MISSING_LOGS.appliesAt(image.metadataVersion());
        Elections elections = Elections.of(image).without(brokerId);
        List<MetadataRecord> records = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            if (concerns(shard, brokerId)) {
                boolean sole = shard.settledReplicas().equals(List.of(brokerId))
                        && shard.isr().equals(List.of(brokerId));
                boolean stays = keptItsLog || (sole && soleStays);
                List<Integer> isr = stays ? shard.isr() : without(shard.isr(), brokerId);
                boolean last = isr.isEmpty() && !shard.isr().isEmpty();
                ShardImage from = last ? shard.withLastKnown(brokerId) : shard;
                boolean led = shard.leader() == brokerId;
                if (led) {
                    Elections.Elected elected = elections.elect(from, isr);
                    records.add(new ShardChanged(from.with(elected.isr(), elected.leader(), shard.leaderEpoch() + 1)));
                } else if (!isr.equals(shard.isr())) {
                    records.add(new ShardChanged(from.with(isr, shard.leader())));
                }
            }
        }
        return records;
    }

    static Decision alter(Command.AlterShard command, ClusterImage image) {
        Optional<ShardImage> found = image.shard(command.shardId());
        if (found.isEmpty()) {
            return Decision.rejected(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION, "shard " + command.shardId() + " does not exist");
        }
        ShardImage shard = found.get();
        if (command.leaderEpoch() > shard.leaderEpoch()) {
            return Decision.rejected(
                    Errors.UNKNOWN_LEADER_EPOCH, "shard " + shard.id() + " is at epoch " + shard.leaderEpoch());
        }
        boolean leaves = leaves(command, shard);
        if (command.leaderEpoch() < shard.leaderEpoch() || (shard.leader() != command.brokerId() && !leaves)) {
            return Decision.rejected(
                    Errors.FENCED_LEADER_EPOCH,
                    "shard " + shard.id() + " is led by " + shard.leader() + " in epoch " + shard.leaderEpoch());
        }
        if (command.version() != shard.version()) {
            return Decision.rejected(
                    Errors.INVALID_UPDATE_VERSION, "shard " + shard.id() + " is at version " + shard.version());
        }
        Optional<Decision> ineligible = checkMembers(command, shard, image);
        if (ineligible.isPresent()) {
            return ineligible.get();
        }
        ShardImage changed =
                leaves ? withdrawn(shard, command.brokerId(), image) : shard.with(members(command), shard.leader());
        ShardImage now = MoveDecisions.completeIfReady(changed, Elections.of(image));
        return Decision.done(List.of(new ShardChanged(now)), now.version());
    }

    /** Decides each change independently, because shards do not depend on each other. */
    static Decision alter(Command.AlterShards command, ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        List<Item> items = new ArrayList<>();
        Set<Integer> seen = new HashSet<>();
        for (Command.InSyncChange change : command.changes()) {
            Decision one = seen.add(change.shardId())
                    ? alter(command.single(change), image)
                    : Decision.rejected(Errors.INVALID_REQUEST, "the request names the shard more than once");
            records.addAll(one.records());
            CommandResult result = one.result();
            items.add(Item.ofShard(change.shardId(), result.error(), result.message()));
        }
        return new Decision(records, CommandResult.of(items));
    }

    /** Makes the winner of a log comparison the leader and only ISR member, unless the comparison is outdated. */
    static Decision recover(Command.RecoverShard command, ClusterImage image) {
        Optional<ShardImage> found = image.shard(command.shardId());
        if (found.isEmpty()) {
            return Decision.rejected(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION, "shard " + command.shardId() + " does not exist");
        }
        ShardImage shard = found.get();
        if (!shard.isr().isEmpty()) {
            return Decision.rejected(Errors.ELECTION_NOT_NEEDED, "shard " + shard.id() + " has in-sync replicas");
        }
        if (command.version() != shard.version()) {
            return Decision.rejected(
                    Errors.INVALID_UPDATE_VERSION, "shard " + shard.id() + " is at version " + shard.version());
        }
        List<Long> epochs = shard.replicas().stream()
                .map(id -> image.broker(id).map(BrokerImage::epoch).orElse(-1L))
                .toList();
        if (!epochs.equals(command.brokerEpochs())) {
            return Decision.rejected(
                    Errors.STALE_BROKER_EPOCH, "the replicas of shard " + shard.id() + " have broker epochs " + epochs);
        }
        Elections.Elected next = Elections.of(image).electCleanly(shard, List.of(command.leader()));
        return next.found()
                ? Decision.done(List.of(new ShardChanged(shard.with(next.isr(), next.leader()))))
                : Decision.rejected(
                        Errors.INELIGIBLE_REPLICA,
                        "broker " + command.leader() + " is not a running replica of shard " + shard.id());
    }

    private static List<Integer> members(Command.AlterShard command) {
        return command.inSync().stream().map(Command.InSyncReplica::brokerId).toList();
    }

    /** Returns whether the change only removes the sender from the ISR. */
    private static boolean leaves(Command.AlterShard command, ShardImage shard) {
        return shard.isr().contains(command.brokerId())
                && Set.copyOf(members(command)).equals(Set.copyOf(without(shard.isr(), command.brokerId())));
    }

    /**
     * Removes an unreliable member from the ISR. If it was the leader, another member takes over immediately, or as
     * soon as one is running. If it was the last member, the shard has no leader until {@link #recover} or an
     * unclean election.
     */
    private static ShardImage withdrawn(ShardImage shard, int brokerId, ClusterImage image) {
        List<Integer> isr = without(shard.isr(), brokerId);
        if (shard.leader() != brokerId) {
            return shard.with(isr, shard.leader());
        }
        Elections.Elected next = Elections.of(image).without(brokerId).elect(shard, isr);
        return shard.with(next.isr(), next.leader());
    }

    private static Optional<Decision> checkMembers(Command.AlterShard command, ShardImage shard, ClusterImage image) {
        Set<Integer> seen = new HashSet<>();
        for (Command.InSyncReplica member : command.inSync()) {
            Optional<BrokerImage> broker = image.broker(member.brokerId());
            if (!seen.add(member.brokerId())
                    || !shard.replicas().contains(member.brokerId())
                    || broker.isEmpty()
                    || (broker.get().fenced() && !shard.isr().contains(member.brokerId()))
                    || broker.get().epoch() != member.brokerEpoch()) {
                return Optional.of(Decision.rejected(
                        Errors.INELIGIBLE_REPLICA,
                        "broker " + member.brokerId() + " with epoch " + member.brokerEpoch()
                                + " is not eligible for the ISR of shard " + shard.id()));
            }
        }
        return seen.contains(shard.leader()) || leaves(command, shard)
                ? Optional.empty()
                : Optional.of(Decision.rejected(Errors.INVALID_REQUEST, "the leader must be in sync"));
    }

    /** Returns whether the broker leads the shard or is in its ISR. The caller boxes the id once for all shards. */
    private static boolean concerns(ShardImage shard, Integer brokerId) {
        return shard.leader() == brokerId || shard.isr().contains(brokerId);
    }

    private static List<Integer> without(List<Integer> isr, int brokerId) {
        return isr.stream().filter(id -> id != brokerId).toList();
    }

    /**
     * Adds a record if the shard changes.
     *
     * @param leaderGone whether to elect a new leader, which starts a new epoch unless the shard is leaderless both
     *     before and after
     */
    private static void addIfChanged(
            List<MetadataRecord> records,
            ShardImage shard,
            List<Integer> isr,
            Elections elections,
            boolean leaderGone) {
        Elections.Elected next = leaderGone ? elections.elect(shard, isr) : new Elections.Elected(shard.leader(), isr);
        ShardImage changed = MoveDecisions.completeIfReady(shard.with(next.isr(), next.leader()), elections);
        if (next.leader() != shard.leader() || !next.isr().equals(shard.isr()) || shard.moving() != changed.moving()) {
            records.add(new ShardChanged(changed));
        }
    }
}
