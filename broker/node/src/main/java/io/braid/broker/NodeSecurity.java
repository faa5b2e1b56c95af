package io.braid.broker;

import io.braid.broker.acl.AccessConfig;
import io.braid.broker.authentication.InitialUsers;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.value.Listener;
import io.braid.broker.http.MetricsLogin;
import io.braid.broker.http.api.CrossSiteCheck;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.tls.CertificateFiles;
import io.braid.broker.tls.ClusterTls;
import io.braid.broker.tls.ListenerTls;
import io.braid.protocol.network.ListenerSecurity;
import io.braid.quorum.SocketControllerChannel;
import io.braid.quorum.session.MetadataPeers;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The TLS and authentication settings of a node's listeners. Thread-safe.
 *
 * @param peers the settings for connections between nodes
 * @param clients the settings for each entry of {@code listeners}, in order
 * @param admin the settings for {@code admin.listener}
 * @param streams the settings for {@code stream.listener}
 * @param mqtt the settings for {@code mqtt.listener}
 * @param users the users to create in a cluster that has none
 */
record NodeSecurity(
        ClusterTls.Ports peers,
        List<ListenerSecurity> clients,
        ListenerSecurity admin,
        ListenerSecurity streams,
        ListenerSecurity mqtt,
        MetricsLogin metrics,
        InitialUsers users) {

    NodeSecurity {
        clients = List.copyOf(clients);
    }

    /** Returns the settings for connections between brokers. */
    ClusterTls cluster() {
        return peers.brokers();
    }

    /** Returns the access to other brokers' metadata snapshots. */
    MetadataPeers metadataPeers(EventLoopGroup group) {
        return peers.allowsMetadataBetweenBrokers()
                ? new MetadataPeers(
                        ReplicationApis.LISTENER,
                        at -> new SocketControllerChannel(
                                at.host(), at.port(), group, cluster().options()))
                : MetadataPeers.NONE;
    }

    /**
     * Loads all configured certificates.
     *
     * @param files reloads certificates when they change
     * @throws IOException with a one-line message about the first unusable certificate
     */
    static NodeSecurity of(NodeConfig config, CertificateFiles files, RandomGenerator random) throws IOException {
        List<ListenerSecurity> clients = new ArrayList<>();
        if (config.node().isBroker()) {
            for (Listener listener : config.listeners().clients()) {
                clients.add(of(ListenerConfig.of(config.values(), listener), files));
            }
        }
        Optional<ListenerConfig> streams = ListenerConfig.ofStreams(config.values())
                .filter(any -> config.node().isBroker());
        Optional<ListenerConfig> mqtt = ListenerConfig.ofMqtt(config.values())
                .filter(any -> config.node().isBroker());
        return new NodeSecurity(
                ClusterTls.of(config, files),
                clients,
                of(ListenerConfig.ofAdmin(config.values()), files),
                streams.isPresent() ? of(streams.get(), files) : ListenerSecurity.NONE,
                mqtt.isPresent() ? of(mqtt.get(), files) : ListenerSecurity.NONE,
                MetricsLogin.read(
                        config.get(NodeKeys.METRICS_PASSWORD_FILE),
                        new CrossSiteCheck(HttpInterface.names(config))::hostRejection,
                        isSecured(config),
                        random),
                InitialUsers.read(config.get(SaslKeys.INITIAL_USERS), config.get(SaslKeys.INITIAL_USERS_INLINE)));
    }

    private static boolean isSecured(NodeConfig config) {
        return AccessConfig.of(config.values()).enabled()
                || config.listeners().clients().stream()
                        .allMatch(listener ->
                                ListenerConfig.of(config.values(), listener).hasSasl());
    }

    private static ListenerSecurity of(ListenerConfig listener, CertificateFiles files) throws IOException {
        int loginBytes = listener.hasSasl() ? listener.get(SaslKeys.MAX_RECEIVE_SIZE) : 0;
        return listener.hasTls()
                ? new ListenerSecurity(
                        Optional.of(ListenerTls.contexts(listener, files)), ListenerTls.names(listener), loginBytes)
                : new ListenerSecurity(Optional.empty(), ListenerSecurity.PeerNames.ANONYMOUS, loginBytes);
    }
}
