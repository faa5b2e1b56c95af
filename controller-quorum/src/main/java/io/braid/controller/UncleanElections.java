package io.braid.controller;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides which shards allow automatic unclean elections. Also records the unclean elections that each broker has won since it
 * registered, so that it can report them. A broker cannot derive them from its images, because it may skip versions. Pure.
 */
public final class UncleanElections {
    public static final String TOPIC_KEY = "unclean.leader.election.enable";

    private static final String BROKER_EPOCH = "epoch";
    private static final String COUNT = "count";
    private static final String SHARDS = "shards";
    private static final int MAX_NAMED_SHARDS = 100;

    private UncleanElections() {}

    public static long count(ClusterImage image, int brokerId) {
        Map<String, String> stored = image.config(ConfigResourceType.UNCLEAN_ELECTIONS, Integer.toString(brokerId));
        return epochOf(image, brokerId).equals(stored.get(BROKER_EPOCH)) ? Long.parseLong(stored.get(COUNT)) : 0;
    }

    /** Returns the ids of the shards that the broker won last, separated by commas. */
    public static String lastShards(ClusterImage image, int brokerId) {
        return image.config(ConfigResourceType.UNCLEAN_ELECTIONS, Integer.toString(brokerId))
                .getOrDefault(SHARDS, "");
    }

    /** Returns the shards that store a topic that allows unclean elections, and no other topic. Views store nothing. */
    static Set<Integer> allowedShards(ClusterImage image) {
        Set<Integer> allowed = new HashSet<>();
        image.forEachTopicShape(topic -> {
            if (!topic.isView() && allows(topic.configs())) {
                allowed.addAll(topic.shardIds());
            }
        });
        image.forEachTopicShape(topic -> {
            if (!allowed.isEmpty() && !topic.isView() && !allows(topic.configs())) {
                topic.shardIds().forEach(allowed::remove);
            }
        });
        return allowed;
    }

    private static boolean allows(Configs configs) {
        return Boolean.parseBoolean(configs.getOrDefault(TOPIC_KEY, "").trim());
    }

    /** Extends a change of topic configs with the elections that it permits. */
    static Decision electAfterConsent(Decision decision, ClusterImage image) {
        if (image.metadataVersion() < MetadataVersion.UNCLEAN_TOPICS
                || decision.records().stream()
                        .noneMatch(record -> record instanceof MetadataRecord.TopicConfigsChanged changed
                                && allows(changed.configs()))) {
            return decision;
        }
        ClusterImage altered = image.apply(image.version(), decision.records());
        return decision.followedBy(Elections.of(altered).electWhereUncleanIsAllowed(shard -> true));
    }

    static Decision follow(Command command, Decision decision, ClusterImage image) {
        Map<Integer, List<String>> won = new TreeMap<>();
        for (MetadataRecord record : decision.records()) {
            if (record instanceof MetadataRecord.ShardChanged changed && isUnclean(command, changed.shard(), image)) {
                won.computeIfAbsent(changed.shard().leader(), any -> new ArrayList<>())
                        .add(Integer.toString(changed.shard().id()));
            }
        }
        if (won.isEmpty() || !ReplayRule.MISSING_LOGS.appliesAt(image.metadataVersion())) {
            return decision;
        }
        List<MetadataRecord> records = new ArrayList<>(decision.records());
        won.forEach((broker, shards) -> records.add(new MetadataRecord.ConfigsChanged(
                ConfigResourceType.UNCLEAN_ELECTIONS.id(),
                broker.toString(),
                Configs.of(Map.of(
                        BROKER_EPOCH, epochOf(image, broker),
                        COUNT, Long.toString(count(image, broker) + shards.size()),
                        SHARDS, String.join(",", shards.subList(0, Math.min(MAX_NAMED_SHARDS, shards.size()))))))));
        return new Decision(records, decision.result());
    }

    /** A comparison of all logs has its own report. A replica that completes a move joins the ISR and leads in one step. */
    static boolean isUnclean(Command command, ShardImage after, ClusterImage image) {
        int leader = after.leader();
        return leader != ShardImage.NO_LEADER
                && image.shard(after.id())
                        .filter(before -> !before.isr().contains(leader))
                        .isPresent()
                && !(command instanceof Command.RecoverShard)
                && proposedIsr(command, after.id()).noneMatch(member -> member.brokerId() == leader);
    }

    private static Stream<Command.InSyncReplica> proposedIsr(Command command, int shardId) {
        if (command instanceof Command.AlterShards several) {
            return several.changes().stream()
                    .filter(change -> change.shardId() == shardId)
                    .flatMap(change -> change.inSync().stream());
        }
        return command instanceof Command.AlterShard one ? one.inSync().stream() : Stream.empty();
    }

    private static String epochOf(ClusterImage image, int brokerId) {
        return image.broker(brokerId).map(BrokerImage::epoch).orElse(-1L).toString();
    }
}
