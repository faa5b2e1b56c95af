package io.braid.broker;

import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.key.ApplicationListenerKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.http.ApplicationServer;
import io.braid.broker.http.api.AllowedOrigins;
import io.braid.broker.http.api.ApplicationApi;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.TokenGuard;
import io.braid.broker.http.durable.StreamPath;
import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.quota.HolderQuotas;
import io.braid.broker.quota.QuotaAccounts;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.network.DescriptorBudget;
import io.braid.protocol.network.ListenerSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Wires {@code stream.listener} together, and applies expiry and revocation to its streams. Owned by the thread that starts and stops the node. */
final class ApplicationListener implements AutoCloseable {
    /** Idle connections may use this fraction of the budget for requests, in addition to it. */
    private static final int IDLE_DIVISOR = 5;

    private final BrokerContext node;
    private final long memoryBytes;
    private final ApplicationServer server;
    private final ListenerTokens tokens;
    private InetSocketAddress address;

    ApplicationListener(BrokerContext node, DescriptorBudget descriptors) {
        this.node = node;
        this.memoryBytes = node.memory().bytes(MemoryShare.LIVE_STREAMS);
        this.server = new ApplicationServer(
                node.runtime(), node.config().networkThreads(), memoryBytes / IDLE_DIVISOR, descriptors);
        this.tokens =
                new ListenerTokens(node, ListenerConfig.ofStreams(node.values()).orElseThrow());
    }

    void open(HttpInterface http, ListenerSecurity security, QuotaAccounts quotas) throws IOException {
        TokenGuard guard = new TokenGuard(
                new Cluster(node.id(), node.metadata(), node.authorizer()),
                StreamPath::topic,
                new HolderQuotas(
                        quotas,
                        budget(ApplicationListenerKeys.HOLDER_TOPICS),
                        budget(ApplicationListenerKeys.HOLDER_BYTES)));
        ApplicationApi api = new ApplicationApi(
                http.data(),
                http.dispatcher(),
                new AllowedOrigins(
                        node.values().get(ApplicationListenerKeys.ALLOWED_ORIGINS), HttpInterface.names(node.config())),
                new ApplicationApi.Logins(http.login(), tokens.open(), guard),
                memoryBytes,
                node.clients().messages(),
                node.metrics().requests()::onStreamResponse);
        tokens.repeat(http.dispatcher()::endRevokedStreams);
        address = server.bind(
                node.values()
                        .get(ApplicationListenerKeys.LISTENER)
                        .orElseThrow()
                        .toBind(),
                api,
                security,
                node.metrics().requests());
        NodeMetrics metrics = node.metrics();
        metrics.bind(Metric.STREAM_CONNECTIONS, server::connectionCount);
        metrics.bind(Metric.STREAM_MEMORY_USED, api::usedBytes);
        metrics.bind(Metric.STREAM_MEMORY_LIMIT, () -> memoryBytes);
    }

    private HolderQuotas.Budget budget(ConfigKey<Long> key) {
        return new HolderQuotas.Budget(key.name(), node.values().get(key));
    }

    InetSocketAddress address() {
        return address;
    }

    @Override
    public void close() {
        tokens.close();
        server.close();
    }
}
