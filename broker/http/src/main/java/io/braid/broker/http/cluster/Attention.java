package io.braid.broker.http.cluster;

import io.braid.broker.config.CoordinatorKeys;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.controller.MetadataVersion;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What somebody should look at, with what to do about it. Pure. */
final class Attention {
    /** Shards or brokers that are named in a line. */
    private static final int NAMED = 5;

    private static final double LITTLE_SPACE = 0.1;

    /**
     * One thing.
     *
     * @param subject what it is about
     * @param action what to do
     */
    record Item(boolean error, String subject, String message, String action) {}

    private Attention() {}

    /**
     * The errors first.
     *
     * @param disks of brokers that tell
     * @param leader the leading controller, -1 when there is none
     * @param memory of the coordinators of broker {@code nodeId}, which serves the request
     */
    static List<Item> of(
            ClusterImage image, Map<Integer, Disk> disks, int leader, int nodeId, CoordinatorMemory memory) {
        List<Item> errors = new ArrayList<>();
        List<Item> warnings = new ArrayList<>();
        if (leader < 0) {
            errors.add(new Item(
                    true,
                    "quorum",
                    "no controller leads: topics, rights and leaders cannot change",
                    "start the controllers that are down; braid quorum status shows them"));
        }
        for (BrokerImage broker : image.brokers()) {
            if (broker.fenced()) {
                errors.add(new Item(
                        true,
                        "broker " + broker.id(),
                        "it is down, or not ready yet",
                        "start it, and look into its log if it does not come back"));
            } else if (broker.cordoned()) {
                warnings.add(new Item(
                        false,
                        "broker " + broker.id(),
                        "it is cordoned: it gets no new replicas",
                        "braid brokers uncordon " + broker.id() + " when its work is done"));
            }
        }
        shards(image, errors, warnings);
        coordinators("broker " + nodeId, memory, errors, warnings);
        new TreeMap<>(disks).forEach((broker, disk) -> {
            if (disk.failed() > 0) {
                errors.add(new Item(
                        true,
                        "broker " + broker,
                        disk.failed() + " of its log directories have failed",
                        "replace the disk and start the broker again"));
            } else if (disk.totalBytes() > 0 && disk.usableBytes() < disk.totalBytes() * LITTLE_SPACE) {
                warnings.add(new Item(
                        false,
                        "broker " + broker,
                        "less than a tenth of its disk is free",
                        "shorten retention.ms of large topics, or move shards away: braid shards drain"));
            }
        });
        if (image.metadataVersion() < MetadataVersion.LATEST) {
            warnings.add(new Item(
                    false,
                    MetadataVersion.FEATURE,
                    "it is " + image.metadataVersion() + ", and this release offers " + MetadataVersion.LATEST,
                    "braid features upgrade, once all nodes run this release"));
        }
        errors.addAll(warnings);
        return errors;
    }

    private static void shards(ClusterImage image, List<Item> errors, List<Item> warnings) {
        List<Integer> offline = new ArrayList<>();
        List<Integer> behind = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            if (shard.leader() == ShardImage.NO_LEADER) {
                offline.add(shard.id());
            } else if (!shard.isr().containsAll(shard.settledReplicas())) {
                behind.add(shard.id());
            }
        }
        if (!offline.isEmpty()) {
            errors.add(new Item(
                    true,
                    "shards " + names(offline),
                    offline.size() + " shards have no leader: their partitions can be neither written nor read",
                    "start the brokers that hold them; braid shards describe names them"));
        }
        if (!behind.isEmpty()) {
            warnings.add(new Item(
                    false,
                    "shards " + names(behind),
                    behind.size() + " shards have replicas that are not in sync",
                    "it passes when the brokers that were away have caught up"));
        }
    }

    private static void coordinators(String broker, CoordinatorMemory memory, List<Item> errors, List<Item> warnings) {
        int unloaded = memory.unloadedPartitions();
        if (unloaded > 0) {
            errors.add(new Item(
                    true,
                    broker,
                    "coordinator partitions that do not fit in memory: " + unloaded
                            + "; their groups and transactional ids are unavailable",
                    "restart the broker with a larger heap or " + CoordinatorKeys.LOAD_MAX_HEAP_PERCENT.name()
                            + ", then delete unused groups"));
        }
        if (memory.isNearlyFull()) {
            warnings.add(new Item(
                    false,
                    broker,
                    "its coordinators are running out of memory and may reject new groups, offsets and transactional ids",
                    "delete unused groups, or raise the heap or " + CoordinatorKeys.STATE_MAX_HEAP_PERCENT.name()));
        }
    }

    private static String names(List<Integer> ids) {
        String first = String.join(
                ", ", ids.stream().limit(NAMED).map(id -> Integer.toString(id)).toList());
        return ids.size() > NAMED ? first + ", ..." : first;
    }
}
