package io.braid.broker.topic;

import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.handler.CommandItems;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataShares;
import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.CreationStamps;
import io.braid.image.PrefixRules;
import io.braid.image.config.Configs;
import io.braid.protocol.Principal;
import io.braid.protocol.records.CommandId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;

/** Submits topic creations to the quorum, batched into commands. Thread-safe. */
public final class TopicCreator {

    /** The limits of one command, well below those of the quorum. */
    private static final int MAX_TOPICS = 10_000;

    private static final int MAX_BYTES = 2 << 20;

    private static final Configs HISTORY = Configs.of(Map.of(TopicKeys.KEY_HISTORY.name(), "true"));

    private final int nodeId;
    private final MetadataSource metadata;
    private final TopicConfigs configs;
    private final NewTopicConfigs newConfigs;
    private final TopicDefaults defaults;
    private final PoolPolicy policy;

    /** @param nodeId this broker's id; its dynamic configs provide the topic defaults */
    public TopicCreator(
            int nodeId, MetadataSource metadata, TopicConfigs configs, TopicDefaults defaults, PoolPolicy policy) {
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.configs = configs;
        this.newConfigs = new NewTopicConfigs(configs);
        this.defaults = defaults;
        this.policy = policy;
    }

    TopicDefaults defaults() {
        return defaults;
    }

    MetadataShares shares() {
        return metadata.shares();
    }

    TopicConfigs configs() {
        return configs;
    }

    NewTopicConfigs newConfigs() {
        return newConfigs;
    }

    /** Returns the default partition count and replication factor for a topic name. */
    TopicDefaults defaults(ClusterImage image, String name) {
        return defaults.under(image.prefixRules(), name);
    }

    /** Returns the dynamic configs of this broker and of the cluster in {@code image}. */
    DynamicConfigs dynamic(ClusterImage image) {
        return DynamicConfigs.of(image, nodeId);
    }

    /**
     * Returns a topic to create, with a new random id.
     *
     * @param replicationFactor {@link TopicDefaults#CLUSTER_DEFAULT} for the number of brokers, up to 3
     */
    NewTopic plan(
            ClusterImage image,
            DynamicConfigs dynamic,
            String name,
            int partitions,
            int replicationFactor,
            Map<String, String> requested) {
        Map<String, String> overrides = new TreeMap<>(requested);
        if (Topic.isInternal(name)) {
            // A manually created internal topic must not lose data such as committed offsets to time-based retention.
            overrides.putIfAbsent(TopicKeys.CLEANUP.name(), TopicConfig.CLEANUP_POLICY_COMPACT);
        }
        NewTopicConfigs.Result checked = newConfigs.check(image, dynamic, name, overrides);
        Configs stored = checked.needsHistoryMark() ? Configs.of(overrides).over(HISTORY) : Configs.of(overrides);
        return new NewTopic(
                CreationStamps.blank(metadata.runtime().randomUuid()),
                name,
                partitions,
                replicationFactor,
                Topic.isInternal(name) || name.equals(CommandId.CLAIMS_TOPIC),
                checked.compacted(),
                stored);
    }

    /** Returns the prefix rules that apply to a topic name, longest prefix first. */
    public static List<PrefixRules.Rule> rules(ClusterImage image, String name) {
        return Topic.isInternal(name) ? List.of() : image.prefixRules().of(name);
    }

    /** Returns {@code own} merged with the settings from the topic's prefix rules. */
    static Map<String, String> withRules(ClusterImage image, String name, Map<String, String> own) {
        return Topic.isInternal(name) ? own : image.prefixRules().settings(name, Configs.of(own));
    }

    /**
     * Creates or only validates topics. Completes once this broker's metadata image has the created topics, with one
     * result per topic, in order.
     */
    CompletableFuture<List<CommandResult.Item>> create(Principal user, List<NewTopic> topics, boolean validateOnly) {
        List<CompletableFuture<List<CommandResult.Item>>> results = new ArrayList<>();
        List<NewTopic> batch = new ArrayList<>();
        int bytes = 0;
        for (NewTopic topic : topics) {
            int size = sizeOf(topic);
            if (batch.size() == MAX_TOPICS || (!batch.isEmpty() && bytes + size > MAX_BYTES)) {
                results.add(submit(user, batch, validateOnly));
                batch = new ArrayList<>();
                bytes = 0;
            }
            batch.add(topic);
            bytes += size;
        }
        if (!batch.isEmpty()) {
            results.add(submit(user, batch, validateOnly));
        }
        return Futures.concat(results);
    }

    /** Creates a topic with the default partition count and replication factor for its name. */
    public CompletableFuture<CommandResult.Item> createWithDefaults(
            Principal user, String name, Map<String, String> overrides) {
        ClusterImage image = metadata.image();
        NewTopic topic = planWithDefaults(image, dynamic(image), name, overrides);
        return submit(user, List.of(topic), false).thenApply(items -> items.get(0));
    }

    /** Returns topics to create with the defaults. */
    List<NewTopic> planWithDefaults(Collection<String> names) {
        ClusterImage image = metadata.image();
        DynamicConfigs dynamic = dynamic(image);
        return names.stream()
                .map(name -> planWithDefaults(image, dynamic, name, Map.of()))
                .toList();
    }

    private NewTopic planWithDefaults(
            ClusterImage image, DynamicConfigs dynamic, String name, Map<String, String> overrides) {
        TopicDefaults numbers = defaults(image, name);
        return plan(image, dynamic, name, numbers.partitions(), numbers.replicationFactor(), overrides);
    }

    private CompletableFuture<List<CommandResult.Item>> submit(
            Principal user, List<NewTopic> topics, boolean validateOnly) {
        return metadata.submitFor(user, new Command.CreateTopics(topics, policy, validateOnly))
                .thenApply(result -> CommandItems.of(result, topics.size()));
    }

    private static int sizeOf(NewTopic topic) {
        int size = 64 + 3 * topic.name().length();
        for (Map.Entry<String, String> config : topic.configs().entrySet()) {
            size += 8 + 3 * (config.getKey().length() + config.getValue().length());
        }
        for (List<Integer> replicas : topic.assignment()) {
            size += 2 + 5 * replicas.size();
        }
        return size;
    }
}
