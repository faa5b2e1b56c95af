package io.braid.broker.admin;

import io.braid.broker.access.Authorizer;
import io.braid.broker.acl.AccessConfig;
import io.braid.broker.config.BrokerConfigs;
import io.braid.broker.config.ClientMetricsConfigs;
import io.braid.broker.config.GroupConfigs;
import io.braid.broker.config.LoggerLevels;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.RuleKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.handler.GatewayView;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.metadata.DescribeClusterHandler;
import io.braid.broker.metadata.DescribeTopicPartitionsHandler;
import io.braid.broker.metadata.ListenerViews;
import io.braid.broker.metadata.MetadataHandler;
import io.braid.broker.metadata.ShardReadiness;
import io.braid.broker.topic.AlterPartitionReassignmentsHandler;
import io.braid.broker.topic.CreatePartitionsHandler;
import io.braid.broker.topic.CreateTopicsHandler;
import io.braid.broker.topic.DeletePrefixHandler;
import io.braid.broker.topic.DeleteTopicsHandler;
import io.braid.broker.topic.ElectLeadersHandler;
import io.braid.broker.topic.ListPartitionReassignmentsHandler;
import io.braid.broker.topic.LogDirs;
import io.braid.broker.topic.TopicAutoCreator;
import io.braid.broker.topic.TopicCreator;
import io.braid.broker.topic.TopicDefaults;
import io.braid.broker.topic.TopicSumsHandler;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.config.Configs;
import io.braid.protocol.page.PageApis;
import io.braid.quorum.message.QuorumInfo;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Wires up the metadata and admin handlers.
 *
 * @param node the node's configuration
 * @param metadata the cluster metadata
 * @param readiness reports whether the shards that this broker leads accept writes
 * @param authorizer used by every handler
 * @param logDirs this broker's storage
 * @param quorum queries a controller for the state of the quorum
 * @param background builds responses that would block an event loop; its queue must be bounded. If it rejects a
 *     request, the connection is closed
 */
public record AdminHandlers(
        NodeConfig node,
        MetadataSource metadata,
        ShardReadiness readiness,
        Authorizer authorizer,
        LogDirs logDirs,
        DeleteTopicsHandler.Conditional deletions,
        Supplier<CompletableFuture<QuorumInfo>> quorum,
        InitProducerIdHandler producers,
        Executor background) {

    /**
     * The highest InitProducerId version offered. It is the newest in the message classes, although Kafka marks it
     * unstable.
     */
    private static final int INIT_PRODUCER_ID_VERSIONS = 6;

    /** Returns the node's settings for new pools. */
    public static PoolPolicy poolPolicy(NodeConfig node) {
        return new PoolPolicy(
                node.quorum().shardsPerPool(),
                node.quorum().minBrokersForPool(),
                node.values().get(QuorumKeys.MAX_PINNED_SHARDS));
    }

    /** Registers a handler for each metadata and admin API. */
    public void addTo(HandlerTable.Builder table) {
        int nodeId = node.node().nodeId();
        ConfigValues values = node.values();
        TopicConfigs topicConfigs = new TopicConfigs(values);
        ListenerViews views = new ListenerViews(nodeId, metadata, readiness, GatewayView.of(node));
        ResourceConfigs configs = new ResourceConfigs(
                nodeId,
                topicConfigs,
                new BrokerConfigs(values),
                new GroupConfigs(values),
                new ClientMetricsConfigs(),
                LoggerLevels.ofProcess());
        ConfigAlterer alterer = new ConfigAlterer(metadata, authorizer, configs);
        PoolPolicy policy = poolPolicy(node);
        TopicCreator creator = new TopicCreator(nodeId, metadata, topicConfigs, TopicDefaults.of(node), policy);
        NodeConfig.Topics topics = node.topics();
        AccessConfig access = AccessConfig.of(values);
        table.kafkaWithCatalog(ApiKeys.API_VERSIONS, catalog -> new ApiVersionsHandler(catalog, nodeId, metadata))
                .kafka(
                        ApiKeys.METADATA,
                        new MetadataHandler(
                                metadata.runtime(),
                                views,
                                authorizer,
                                new TopicAutoCreator(creator),
                                this::mayAutoCreate,
                                background))
                .kafka(
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                        new DescribeTopicPartitionsHandler(
                                views, authorizer, node.get(NodeKeys.MAX_REQUEST_PARTITIONS), background))
                .kafka(ApiKeys.DESCRIBE_CLUSTER, new DescribeClusterHandler(views, authorizer))
                .kafka(ApiKeys.DESCRIBE_QUORUM, new DescribeQuorumHandler(quorum, metadata.runtime()::wallMs))
                .kafka(
                        ApiKeys.ALTER_REPLICA_LOG_DIRS,
                        new AlterReplicaLogDirsHandler(nodeId, metadata, logDirs, background))
                .kafka(ApiKeys.DESCRIBE_LOG_DIRS, new DescribeLogDirsHandler(nodeId, metadata, logDirs, background))
                .vendor(
                        PageApis.api(PageApis.TOPIC_SUMS),
                        new TopicSumsHandler(nodeId, metadata, authorizer, logDirs, background))
                .vendor(
                        PageApis.api(PageApis.DELETE_TOPICS),
                        new DeletePrefixHandler(
                                metadata, authorizer, topics.deleteEnabled(), metadata.runtime()::nowNs, background))
                .kafka(ApiKeys.CREATE_TOPICS, new CreateTopicsHandler(metadata, authorizer, creator, background))
                .kafka(
                        ApiKeys.DELETE_TOPICS,
                        new DeleteTopicsHandler(metadata, deletions, authorizer, topics.deleteEnabled(), background))
                .kafka(
                        ApiKeys.CREATE_PARTITIONS,
                        new CreatePartitionsHandler(metadata, authorizer, topics.maxPartitions(), policy, background))
                .kafka(ApiKeys.DESCRIBE_CONFIGS, new DescribeConfigsHandler(metadata, authorizer, configs))
                .kafka(ApiKeys.INCREMENTAL_ALTER_CONFIGS, new IncrementalAlterConfigsHandler(alterer))
                .kafka(ApiKeys.ALTER_CONFIGS, new AlterConfigsHandler(alterer))
                .kafka(ApiKeys.LIST_CONFIG_RESOURCES, new ListConfigResourcesHandler(metadata, background))
                .kafka(
                        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                        new AlterPartitionReassignmentsHandler(metadata, policy, background))
                .kafka(
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                        new ListPartitionReassignmentsHandler(metadata, background))
                .kafka(ApiKeys.ELECT_LEADERS, new ElectLeadersHandler(metadata, background))
                .kafka(ApiKeys.INIT_PRODUCER_ID, 0, INIT_PRODUCER_ID_VERSIONS, producers)
                .kafka(ApiKeys.DESCRIBE_ACLS, new DescribeAclsHandler(metadata, access.enabled(), background))
                .vendor(PageApis.api(PageApis.ACLS), new AclsPageHandler(metadata, access.enabled(), background))
                .kafka(ApiKeys.CREATE_ACLS, new CreateAclsHandler(metadata, access.enabled()))
                .kafka(ApiKeys.DELETE_ACLS, new DeleteAclsHandler(metadata, access.enabled(), background));
    }

    /** Returns whether a Metadata request may auto-create the topic. A local topic would keep a link from copying its name. */
    private boolean mayAutoCreate(ClusterImage image, String topic) {
        if (image.mirrorLinks().stream().anyMatch(link -> link.selects(topic))) {
            return false;
        }
        String fromRule = image.prefixRules().settings(topic, Configs.EMPTY).get(RuleKeys.AUTO_CREATE.name());
        return fromRule == null
                ? node.topics().autoCreate()
                : RuleKeys.AUTO_CREATE.type().parse(fromRule);
    }
}
