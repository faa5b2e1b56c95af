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

/** Finds the problems in a cluster that need an operator's attention, each with a suggested action. Pure. */
final class HealthIssues {
    /** The maximum number of ids listed in one subject. */
    private static final int MAX_LISTED_IDS = 5;

    private static final double MIN_FREE_RATIO = 0.1;

    /**
     * One problem.
     *
     * @param subject the affected component
     * @param action the suggested fix
     */
    record Item(boolean error, String subject, String message, String action) {}

    private HealthIssues() {}

    /**
     * Returns the problems, errors before warnings.
     *
     * @param disks the disk usage of the brokers that responded
     * @param leader the active controller, or -1 if there is none
     * @param memory the coordinator memory of broker {@code nodeId}, which serves the request
     */
    static List<Item> of(
            ClusterImage image, Map<Integer, Disk> disks, int leader, int nodeId, CoordinatorMemory memory) {
        List<Item> errors = new ArrayList<>();
        List<Item> warnings = new ArrayList<>();
        if (leader < 0) {
            errors.add(new Item(
                    true,
                    "quorum",
                    "there is no active controller, so topics, ACLs and leaders cannot change",
                    "start the controllers that are down; run braid quorum status to list them"));
        }
        for (BrokerImage broker : image.brokers()) {
            if (broker.fenced()) {
                errors.add(new Item(
                        true,
                        "broker " + broker.id(),
                        "the broker is down or not ready yet",
                        "start the broker, and check its log if it does not recover"));
            } else if (broker.cordoned()) {
                warnings.add(new Item(
                        false,
                        "broker " + broker.id(),
                        "the broker is cordoned and receives no new replicas",
                        "run braid brokers uncordon " + broker.id() + " when maintenance is complete"));
            }
        }
        shards(image, errors, warnings);
        coordinators("broker " + nodeId, memory, errors, warnings);
        new TreeMap<>(disks).forEach((broker, disk) -> {
            if (disk.failed() > 0) {
                errors.add(new Item(
                        true,
                        "broker " + broker,
                        "offline log directories: " + disk.failed(),
                        "replace the disk and restart the broker"));
            } else if (disk.totalBytes() > 0 && disk.usableBytes() < disk.totalBytes() * MIN_FREE_RATIO) {
                warnings.add(
                        new Item(
                                false,
                                "broker " + broker,
                                "less than 10% of the disk is free",
                                "reduce retention.ms of large topics, or move shards to other brokers with braid shards drain"));
            }
        });
        if (image.metadataVersion() < MetadataVersion.LATEST) {
            warnings.add(new Item(
                    false,
                    MetadataVersion.FEATURE,
                    "the cluster uses version " + image.metadataVersion() + ", and this release supports version "
                            + MetadataVersion.LATEST,
                    "run braid features upgrade once all nodes run this release"));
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
                    "offline shards: " + offline.size()
                            + "; they have no leader, so their partitions cannot be read or written",
                    "start the brokers that host them; run braid shards describe to list the replicas"));
        }
        if (!behind.isEmpty()) {
            warnings.add(new Item(
                    false,
                    "shards " + names(behind),
                    "under-replicated shards: " + behind.size(),
                    "no action is needed once the lagging brokers have caught up"));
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
                    "the broker's coordinators are running out of memory and may reject new groups, offsets and"
                            + " transactional ids",
                    "delete unused groups, or raise the heap or " + CoordinatorKeys.STATE_MAX_HEAP_PERCENT.name()));
        }
    }

    private static String names(List<Integer> ids) {
        String first = String.join(
                ", ",
                ids.stream()
                        .limit(MAX_LISTED_IDS)
                        .map(id -> Integer.toString(id))
                        .toList());
        return ids.size() > MAX_LISTED_IDS ? first + ", ..." : first;
    }
}
