package io.braid.controller;

import io.braid.controller.CommandResult.Item;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.ShardChanged;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/** Elects shard leaders among the running brokers. Only an unclean election picks a replica outside the ISR. */
public final class Elections {
    private final ClusterImage image;
    /** Whether each broker counts as running, for brokers whose state is about to change. */
    private final Map<Integer, Boolean> runningOverrides = new HashMap<>();

    /** Null until an election needs it. */
    private Set<Integer> uncleanShards;

    private Elections(ClusterImage image) {
        this.image = image;
    }

    public static Elections of(ClusterImage image) {
        return new Elections(image);
    }

    /** Treats the broker as already fenced. */
    Elections without(int brokerId) {
        runningOverrides.put(brokerId, false);
        return this;
    }

    /** Treats the broker as already unfenced. */
    Elections with(int brokerId) {
        runningOverrides.put(brokerId, true);
        return this;
    }

    private boolean isRunning(Integer brokerId) {
        Boolean assumed = runningOverrides.get(brokerId);
        return assumed != null
                ? assumed
                : image.broker(brokerId).map(broker -> !broker.fenced()).orElse(false);
    }

    private boolean isCordoned(int brokerId) {
        return image.broker(brokerId).map(BrokerImage::cordoned).orElse(false);
    }

    private boolean isDemoted(int brokerId) {
        return image.broker(brokerId).map(BrokerImage::demoted).orElse(false);
    }

    /** A leader and its initial ISR. */
    record Elected(int leader, List<Integer> isr) {
        boolean found() {
            return leader != ShardImage.NO_LEADER;
        }
    }

    /**
     * Elects the first running in-sync replica, preferring one that is not being removed, cordoned or demoted. Falls back
     * to an out-of-sync replica only if the shard allows unclean elections; otherwise the shard has no leader.
     */
    Elected elect(ShardImage shard, List<Integer> isr) {
        Elected clean = electCleanly(shard, isr);
        return clean.found() || !allowsUnclean(shard) ? clean : electUnclean(shard, isr);
    }

    private boolean allowsUnclean(ShardImage shard) {
        if (image.metadataVersion() < MetadataVersion.UNCLEAN_TOPICS) {
            return image.pool(shard.poolId()).map(PoolImage::uncleanElection).orElse(false);
        }
        if (uncleanShards == null) {
            uncleanShards = UncleanElections.allowedShards(image);
        }
        return uncleanShards.contains(shard.id());
    }

    /** Elects a leader for each selected shard that has none and allows unclean elections. */
    List<MetadataRecord> electWhereUncleanIsAllowed(Predicate<ShardImage> selected) {
        List<MetadataRecord> records = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            if (shard.leader() == ShardImage.NO_LEADER && selected.test(shard) && allowsUnclean(shard)) {
                Elected elected = elect(shard, shard.isr());
                if (elected.found()) {
                    records.add(new ShardChanged(shard.with(elected.isr(), elected.leader())));
                }
            }
        }
        return records;
    }

    /** Like {@link #elect}, but never elects an out-of-sync replica. */
    Elected electCleanly(ShardImage shard, List<Integer> isr) {
        int lastResort = ShardImage.NO_LEADER;
        for (int replica : shard.replicas()) {
            if (isr.contains(replica) && isRunning(replica)) {
                if (!shard.removing().contains(replica) && !isCordoned(replica) && !isDemoted(replica)) {
                    return new Elected(replica, isr);
                }
                lastResort = lastResort == ShardImage.NO_LEADER ? replica : lastResort;
            }
        }
        return new Elected(lastResort, isr);
    }

    /**
     * Elects the last known leader if it is running with its disks, or else the first running replica that is not still being added.
     * The new leader is the only ISR member, because the others must now follow its log.
     */
    private Elected electUnclean(ShardImage shard, List<Integer> isr) {
        int last = shard.lastKnownLeader();
        List<Integer> candidates = new ArrayList<>(shard.settledReplicas());
        if (shard.replicas().contains(last)) {
            candidates.remove(Integer.valueOf(last));
            candidates.add(ElectionHistory.lastMemberLacksDisk(image, shard) ? candidates.size() : 0, last);
        }
        for (int replica : candidates) {
            if (isRunning(replica)) {
                return new Elected(replica, List.of(replica));
            }
        }
        return new Elected(ShardImage.NO_LEADER, isr);
    }

    /** Returns whether the preferred leader is eligible to lead the shard but does not lead it. */
    public boolean unbalanced(ShardImage shard) {
        int preferred = shard.replicas().get(0);
        return shard.leader() != preferred
                && shard.isr().contains(preferred)
                && isRunning(preferred)
                && !isCordoned(preferred)
                && !isDemoted(preferred);
    }

    static Decision decide(Command.ElectLeaders command, ClusterImage image) {
        Elections elections = of(image);
        List<MetadataRecord> records = new ArrayList<>();
        List<Item> items = new ArrayList<>();
        if (command.shardIds().isEmpty()) {
            for (ShardImage shard : image.shards()) {
                Item item = elections.elect(command.election(), shard, records);
                if (item.error() != Errors.ELECTION_NOT_NEEDED) {
                    items.add(item);
                }
            }
            return new Decision(records, CommandResult.of(items));
        }
        Set<Integer> seen = new HashSet<>();
        for (int id : command.shardIds()) {
            Optional<ShardImage> shard = image.shard(id);
            if (shard.isEmpty()) {
                items.add(Item.ofShard(id, Errors.UNKNOWN_TOPIC_OR_PARTITION, "shard " + id + " does not exist"));
            } else if (!seen.add(id)) {
                items.add(Item.ofShard(id, Errors.INVALID_REQUEST, "the request names the shard more than once"));
            } else {
                items.add(elections.elect(command.election(), shard.get(), records));
            }
        }
        return new Decision(records, CommandResult.of(items));
    }

    static Decision force(Command.ElectReplica command, ClusterImage image) {
        int id = command.shardId();
        int leader = command.brokerId();
        ShardImage shard = image.shard(id).orElse(null);
        if (shard == null) {
            return Decision.rejected(Errors.UNKNOWN_TOPIC_OR_PARTITION, "shard " + id + " does not exist");
        }
        if (shard.version() != command.version()) {
            return Decision.rejected(
                    Errors.INVALID_UPDATE_VERSION, "shard " + id + " has changed meanwhile; check its replicas again");
        }
        if (!shard.replicas().contains(leader) || !of(image).isRunning(leader)) {
            return Decision.rejected(
                    Errors.INELIGIBLE_REPLICA,
                    "broker " + leader + " is not a running replica of shard " + id + ", whose replicas are "
                            + shard.replicas());
        }
        List<Integer> isr = shard.isr().contains(leader) ? shard.isr() : List.of(leader);
        return Decision.done(List.of(new ShardChanged(shard.with(isr, leader, shard.leaderEpoch() + 1))));
    }

    private Item elect(Command.Election election, ShardImage shard, List<MetadataRecord> records) {
        return election == Command.Election.PREFERRED
                ? electPreferred(shard, records)
                : electIfLeaderless(shard, records);
    }

    private Item electPreferred(ShardImage shard, List<MetadataRecord> records) {
        int preferred = shard.replicas().get(0);
        if (shard.leader() == preferred) {
            return notNeeded(shard);
        }
        if (!unbalanced(shard)) {
            return Item.ofShard(
                    shard.id(),
                    Errors.PREFERRED_LEADER_NOT_AVAILABLE,
                    "the preferred leader of shard " + shard.id() + ", broker " + preferred + ", is "
                            + whyNotPreferred(shard, preferred));
        }
        records.add(new ShardChanged(shard.with(shard.isr(), preferred)));
        return Item.ofShard(shard.id(), Errors.NONE, "");
    }

    private String whyNotPreferred(ShardImage shard, int preferred) {
        if (!isRunning(preferred)) {
            return "not running";
        }
        if (isDemoted(preferred)) {
            return "demoted because its disk is slow";
        }
        return shard.isr().contains(preferred) ? "cordoned" : "not in sync";
    }

    private Item electIfLeaderless(ShardImage shard, List<MetadataRecord> records) {
        if (shard.leader() != ShardImage.NO_LEADER) {
            return notNeeded(shard);
        }
        Elected clean = elect(shard, shard.isr());
        Elected elected = clean.found() ? clean : electUnclean(shard, shard.isr());
        if (!elected.found()) {
            return Item.ofShard(
                    shard.id(),
                    Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                    "none of the replicas " + shard.replicas() + " of shard " + shard.id() + " is running");
        }
        records.add(new ShardChanged(shard.with(elected.isr(), elected.leader())));
        return Item.ofShard(shard.id(), Errors.NONE, "");
    }

    private static Item notNeeded(ShardImage shard) {
        return Item.ofShard(shard.id(), Errors.ELECTION_NOT_NEEDED, Errors.ELECTION_NOT_NEEDED.message());
    }
}
