package io.braid.controller;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.ShardHistory;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Records two facts per shard that protect its last copies. Replicas discard committed entries only after a forced election, and
 * a comparison of logs waits for the directory in which the last ISR member was in sync. Pure.
 */
public final class ElectionHistory {

    private ElectionHistory() {}

    /** Returns the latest leader epoch that a forced election may have started, or -1. */
    public static int forcedEpoch(ClusterImage image, ShardImage shard) {
        return image.metadataVersion() < MetadataVersion.FORCED_ELECTIONS
                ? shard.leaderEpoch()
                : image.shardHistory(shard.id()).forcedEpoch();
    }

    /** Returns whether the last member of an empty ISR is known to have been in sync without this log directory. */
    public static boolean awaitsOtherDirectory(ClusterImage image, ShardImage shard, Uuid directoryId) {
        return shard.isr().isEmpty()
                && image.shardHistory(shard.id())
                        .directories()
                        .filter(ids -> !ids.contains(directoryId))
                        .isPresent();
    }

    static boolean lastMemberLacksDisk(ClusterImage image, ShardImage shard) {
        return image.broker(shard.lastKnownLeader())
                .filter(last -> last.directoryIds().stream().allMatch(id -> awaitsOtherDirectory(image, shard, id)))
                .filter(last -> !last.directoryIds().isEmpty())
                .isPresent();
    }

    static Decision follow(Command command, Decision decision, ClusterImage image) {
        if (image.metadataVersion() < MetadataVersion.FORCED_ELECTIONS) {
            return decision;
        }
        List<MetadataRecord> records = new ArrayList<>();
        for (MetadataRecord record : decision.records()) {
            if (record instanceof MetadataRecord.ShardChanged changed) {
                ShardHistory history = historyAfter(command, changed.shard(), image);
                if (!history.equals(image.shardHistory(history.shardId()))) {
                    records.add(new MetadataRecord.ShardHistoryChanged(history));
                }
            }
        }
        return decision.followedBy(records);
    }

    private static ShardHistory historyAfter(Command command, ShardImage after, ClusterImage image) {
        ShardImage before = image.shard(after.id()).orElse(null);
        if (before == null) {
            return ShardHistory.none(after.id()); // The id may have belonged to a removed shard.
        }
        ShardHistory history = image.shardHistory(after.id());
        boolean forced = command instanceof Command.ElectReplica || UncleanElections.isUnclean(command, after, image);
        Optional<List<Uuid>> directories = history.directories();
        if (!after.isr().isEmpty()) {
            directories = Optional.empty();
        } else if (!before.isr().isEmpty()) {
            directories = image.broker(after.lastKnownLeader())
                    .map(BrokerImage::directoryIds)
                    .or(history::directories);
        }
        return new ShardHistory(after.id(), forced ? after.leaderEpoch() : history.forcedEpoch(), directories);
    }
}
