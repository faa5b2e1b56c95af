package io.braid.broker.mirror.source;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Creates admin clients whose responses come from a memory pool. {@link Admin#create} allocates any size that a response
 * announces and has no setting against it, so this class assembles the same parts around another selector.
 *
 * <p>It calls a package-private factory, which an upgrade of kafka-clients may change. The pool does not cover the SASL
 * exchange.
 */
final class BoundedAdmin {
    private BoundedAdmin() {}

    static Admin create(AdminClientConfig config, MemoryPool responses) {
        String clientId = config.getString(AdminClientConfig.CLIENT_ID_CONFIG);
        LogContext log = new LogContext("[AdminClient clientId=" + clientId + "] ");
        Selector selector = null;
        try {
            AdminMetadataManager metadata = bootstrap(config, log);
            selector = new PooledSelector(config, new Metrics(), responses, log);
            Method create = KafkaAdminClient.class.getDeclaredMethod(
                    "createInternal",
                    AdminClientConfig.class,
                    AdminMetadataManager.class,
                    KafkaClient.class,
                    Time.class);
            create.setAccessible(true);
            return (Admin) create.invoke(null, config, metadata, network(config, metadata, selector, log), Time.SYSTEM);
        } catch (ReflectiveOperationException | RuntimeException e) {
            Utils.closeQuietly(selector, "selector");
            throw new KafkaException("cannot create an admin client", e);
        }
    }

    private static AdminMetadataManager bootstrap(AdminClientConfig config, LogContext log) {
        AdminMetadataManager metadata = new AdminMetadataManager(
                log,
                config.getLong(AdminClientConfig.RETRY_BACKOFF_MS_CONFIG),
                config.getLong(AdminClientConfig.METADATA_MAX_AGE_CONFIG),
                false);
        List<InetSocketAddress> addresses = ClientUtils.parseAndValidateAddresses(
                config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG),
                config.getString(AdminClientConfig.CLIENT_DNS_LOOKUP_CONFIG));
        metadata.update(Cluster.bootstrap(addresses), Time.SYSTEM.milliseconds());
        return metadata;
    }

    private static NetworkClient network(
            AdminClientConfig config, AdminMetadataManager metadata, Selector selector, LogContext log) {
        return new NetworkClient(
                metadata.updater(),
                null,
                selector,
                config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                1,
                config.getLong(AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG),
                config.getLong(AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG),
                config.getInt(AdminClientConfig.SEND_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.RECEIVE_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG),
                config.getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
                config.getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG),
                Time.SYSTEM,
                true,
                new ApiVersions(),
                null,
                log,
                new DefaultHostResolver(),
                null,
                config.getLong(AdminClientConfig.METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG),
                MetadataRecoveryStrategy.REBOOTSTRAP,
                BootstrapConfiguration.DISABLED,
                config.getBoolean("metadata.cluster.check.enable"));
    }

    /** Returns decoded responses to the pool, which Kafka's network client never does. Owned by the client's thread. */
    private static final class PooledSelector extends Selector {
        private final Metrics metrics;

        PooledSelector(AdminClientConfig config, Metrics metrics, MemoryPool pool, LogContext log) {
            super(
                    NetworkReceive.UNLIMITED,
                    config.getLong(AdminClientConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG),
                    metrics,
                    Time.SYSTEM,
                    "admin-client",
                    Map.of(),
                    false,
                    false,
                    ClientUtils.createChannelBuilder(config, Time.SYSTEM, log),
                    pool,
                    log);
            this.metrics = metrics;
        }

        @Override
        public void poll(long timeoutMs) throws IOException {
            releaseResponses();
            super.poll(timeoutMs);
        }

        private void releaseResponses() {
            completedReceives().forEach(response -> Utils.closeQuietly(response, "response"));
        }

        @Override
        public void close() {
            releaseResponses();
            super.close();
            metrics.close();
        }
    }
}
