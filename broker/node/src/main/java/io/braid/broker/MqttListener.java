package io.braid.broker;

import io.braid.broker.authentication.Passwords;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.data.DataService;
import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.http.api.HttpAuthenticator;
import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.mqtt.Logins;
import io.braid.broker.mqtt.MqttCounters;
import io.braid.broker.mqtt.MqttServer;
import io.braid.broker.mqtt.MqttServices;
import io.braid.broker.quota.HolderQuotas;
import io.braid.broker.quota.QuotaAccounts;
import io.braid.broker.quota.StoredLimits;
import io.braid.broker.reader.SharedReader;
import io.braid.broker.topic.TopicCreator;
import io.braid.broker.topic.TopicDefaults;
import io.braid.broker.writer.SharedWriter;
import io.braid.controller.CommandResult;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.network.DescriptorBudget;
import io.braid.protocol.network.ListenerSecurity;
import io.braid.protocol.network.SharedBudget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Wires {@code mqtt.listener} together. Owned by the thread that starts and stops the node. */
final class MqttListener implements AutoCloseable {
    private static final int DEFAULT_REPLICAS = 3;

    private final BrokerContext node;
    private final DescriptorBudget descriptors;
    private final ListenerConfig listener;
    private final ListenerTokens tokens;

    // Null until the listener is open.
    private MqttServer server;
    private InetSocketAddress address;

    MqttListener(BrokerContext node, DescriptorBudget descriptors) {
        this.node = node;
        this.descriptors = descriptors;
        this.listener = ListenerConfig.ofMqtt(node.values()).orElseThrow();
        this.tokens = new ListenerTokens(node, listener);
    }

    MqttServices services(
            DataService data,
            SharedWriter writer,
            SharedReader reader,
            InternalRequests requests,
            StoredLimits storage) {
        return new MqttServices(
                node.id(),
                node.metadata(),
                node.topicSettings(),
                node.authorizer(),
                data,
                writer,
                reader,
                requests,
                new Topics(node),
                storage,
                node.clients()
                        .messages()
                        .part(MqttKeys.MEMORY_PERCENT.name(), node.memory().bytes(MemoryShare.MQTT_CLIENTS)),
                node::hasLiveSession,
                node.pools().readers());
    }

    void open(MqttServices services, ListenerSecurity security, Passwords passwords, QuotaAccounts quotas)
            throws IOException {
        HttpAuthenticator http = HttpInterface.login(node.config(), passwords);
        HolderQuotas.Budget bytes = new HolderQuotas.Budget(
                MqttKeys.DEVICE_BYTES.name(), node.values().get(MqttKeys.DEVICE_BYTES));
        Logins logins = new Logins(
                node.values(),
                security,
                http.secured(),
                http.remotelyReachable(),
                HttpInterface.names(node.config()),
                passwords,
                tokens.open(),
                new HolderQuotas(quotas, bytes, bytes)); // devices create no topics
        server = new MqttServer(services, logins, node.config().networkThreads());
        address = server.bind(descriptors, node.metrics().requests());
        bindMetrics(server.counters(), services.memory());
    }

    private void bindMetrics(MqttCounters counters, SharedBudget memory) {
        NodeMetrics metrics = node.metrics();
        metrics.bind(Metric.MQTT_CONNECTIONS, counters.connections::sum);
        metrics.bind(Metric.MQTT_SUBSCRIPTIONS, counters.subscriptions::sum);
        metrics.bind(Metric.MQTT_SESSIONS, counters.sessions::get);
        metrics.bind(Metric.MQTT_MEMORY_USED, memory::used);
        metrics.bind(Metric.MQTT_MEMORY_LIMIT, () -> node.memory().bytes(MemoryShare.MQTT_CLIENTS));
        metrics.bind(Metric.MQTT_MESSAGES, counters.stored::sum, "stored");
        metrics.bind(Metric.MQTT_MESSAGES, counters.rejected::sum, "rejected");
        metrics.bind(Metric.MQTT_MESSAGES, counters.sent::sum, "sent");
        metrics.bind(Metric.MQTT_MESSAGES, counters.dropped::sum, "dropped");
        metrics.bind(Metric.MQTT_OVERTAKEN, counters.overtaken::sum);
        metrics.bind(Metric.MQTT_WILLS, counters.wills::sum);
        metrics.bind(Metric.MQTT_CLIENTS_REJECTED, counters.rejectedClients::sum);
    }

    private record Topics(BrokerContext node) implements MqttServices.TopicFactory {
        @Override
        public CompletableFuture<CommandResult.Item> create(String name, int partitions, Map<String, String> configs) {
            NodeConfig config = node.config();
            TopicDefaults defaults = TopicDefaults.of(config);
            return new TopicCreator(
                            node.id(),
                            node.metadata(),
                            new TopicConfigs(config.values()),
                            new TopicDefaults(
                                    partitions,
                                    defaults.replicationFactor(),
                                    Math.max(partitions, defaults.maxPartitions())),
                            new PoolPolicy(
                                    config.quorum().shardsPerPool(),
                                    config.quorum().minBrokersForPool()))
                    .createWithDefaults(Principal.MQTT_NODE, name, configs);
        }

        @Override
        public boolean isClusterFormed(ClusterImage image) {
            return node.config().quorum().voters().isEmpty()
                    || image.brokers().stream()
                                    .filter(broker -> !broker.fenced())
                                    .count()
                            >= DEFAULT_REPLICAS;
        }
    }

    /** Returns null until the listener is open. */
    MqttServer server() {
        return server;
    }

    InetSocketAddress address() {
        return address;
    }

    void drain() {
        if (server != null) {
            server.drain();
        }
    }

    @Override
    public void close() {
        tokens.close();
        if (server != null) {
            server.close();
        }
    }
}
