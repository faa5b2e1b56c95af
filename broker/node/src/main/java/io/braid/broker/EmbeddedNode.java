package io.braid.broker;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeConfigSources;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.start.NodeStartException;
import io.braid.broker.topic.CreateTopicsHandler;
import io.braid.broker.topic.TopicCreator;
import io.braid.broker.topic.TopicDefaults;
import io.braid.controller.PoolPolicy;
import io.braid.protocol.Principal;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.LoggerFactory;

/**
 * A node inside another program's JVM. The JUnit extension loads this class in a separate class loader and calls it by
 * reflection, so its public methods accept, return and throw only JDK types. Thread-safe.
 */
public final class EmbeddedNode implements AutoCloseable {
    /** The last version of CreateTopics whose response omits the topics' configs. */
    private static final short CREATE_TOPICS_VERSION = 4;

    private final NodeConfig config;
    private final BraidNode node;
    private boolean closed; // guarded by this

    /**
     * Starts a node and returns when it is serving. The environment is not read, because its {@code KAFKA_*} variables
     * belong to the host program.
     *
     * @param settings override {@code defaults}, also when they use an alias of the key
     * @throws IllegalArgumentException if the configuration is invalid
     * @throws IllegalStateException if the node cannot start
     */
    public EmbeddedNode(Map<String, String> defaults, Map<String, String> settings) {
        NodeConfigSources sources = new NodeConfigSources().settings(defaults).settings(settings);
        try {
            config = sources.parse();
            sources.warnings()
                    .forEach(warning ->
                            LoggerFactory.getLogger(EmbeddedNode.class).warn("{}", warning));
            if (!config.node().isBroker()) {
                throw new IllegalArgumentException("an embedded node must be a broker; add broker to process.roles");
            }
            node = BraidNode.start(config);
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        } catch (NodeStartException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    /** Returns the address of the first client listener. */
    public String bootstrapServers() {
        return reachable(node.kafkaAddresses().get(0));
    }

    /** Returns the address of the HTTP listener. */
    public String adminAddress() {
        return reachable(node.adminAddress());
    }

    /**
     * Creates a topic unless it exists. The request bypasses authentication and ACLs.
     *
     * @throws IllegalArgumentException if the node rejects the topic
     */
    public void createTopic(String name, int partitions, Map<String, String> configs) {
        CreatableTopic topic =
                new CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor((short) -1);
        configs.forEach((key, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics().add(topic);
        Caller caller = new Caller(Principal.ANONYMOUS, "", node.adminAddress(), "");
        CreatableTopicResult result = createTopicsHandler()
                .respond(caller, CREATE_TOPICS_VERSION, request, ResponseMemory.unlimited())
                .join()
                .topics()
                .find(name);
        Errors error = Errors.forCode(result.errorCode());
        if (error != Errors.NONE && error != Errors.TOPIC_ALREADY_EXISTS) {
            throw new IllegalArgumentException("cannot create topic " + name + ": " + result.errorMessage());
        }
    }

    private CreateTopicsHandler createTopicsHandler() {
        MetadataSource metadata = node.metadata();
        TopicCreator creator = new TopicCreator(
                config.node().nodeId(),
                metadata,
                new TopicConfigs(config.values()),
                new TopicDefaults(
                        TopicDefaults.CLUSTER_DEFAULT,
                        TopicDefaults.CLUSTER_DEFAULT,
                        config.topics().maxPartitions()),
                new PoolPolicy(config.quorum().shardsPerPool(), config.quorum().minBrokersForPool()));
        return new CreateTopicsHandler(metadata, Authorizer.ALLOW_ALL, creator, Runnable::run);
    }

    /** See {@link BraidNode#onThreadDied}. */
    public void onThreadDied(Thread thread, Throwable cause) {
        node.onThreadDied(thread, cause);
    }

    /** Waits until the node is closed or fails, and returns the reason if it failed. */
    public Optional<String> awaitStopped() throws InterruptedException {
        return node.awaitStopped();
    }

    /** Returns the fatal error that requires the node to stop, if there is one. */
    public Optional<String> failure() {
        return node.failure();
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            node.close();
        }
    }

    private static String reachable(InetSocketAddress bound) {
        String host = bound.getAddress().isAnyLocalAddress()
                ? "127.0.0.1"
                : bound.getAddress().getHostAddress();
        return new HostPort(host, bound.getPort()).toString();
    }
}
