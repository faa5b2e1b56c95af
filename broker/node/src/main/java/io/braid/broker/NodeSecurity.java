package io.braid.broker;

import io.braid.broker.authentication.InitialUsers;
import io.braid.broker.config.Listener;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.SaslKeys;
import io.braid.broker.tls.CertificateFiles;
import io.braid.broker.tls.ClusterTls;
import io.braid.broker.tls.ListenerTls;
import io.braid.protocol.network.ListenerSecurity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What is asked of those who connect to a node. Thread-safe.
 *
 * @param cluster among nodes
 * @param clients for each of {@code listeners}, in their order
 * @param admin for {@code admin.listener}
 * @param users for a cluster that has none
 */
record NodeSecurity(ClusterTls cluster, List<ListenerSecurity> clients, ListenerSecurity admin, InitialUsers users) {

    NodeSecurity {
        clients = List.copyOf(clients);
    }

    /**
     * Reads all certificates that the configuration names.
     *
     * @param files reads them again when they change
     * @throws IOException with one line for the first that cannot be used
     */
    static NodeSecurity of(NodeConfig config, CertificateFiles files) throws IOException {
        List<ListenerSecurity> clients = new ArrayList<>();
        if (config.node().isBroker()) {
            for (Listener listener : config.listeners().clients()) {
                clients.add(of(ListenerConfig.of(config.values(), listener), files));
            }
        }
        return new NodeSecurity(
                ClusterTls.of(config, files),
                clients,
                of(ListenerConfig.ofAdmin(config.values()), files),
                InitialUsers.read(config.values().get(SaslKeys.INITIAL_USERS)));
    }

    private static ListenerSecurity of(ListenerConfig listener, CertificateFiles files) throws IOException {
        int loginBytes = listener.hasSasl() ? listener.get(SaslKeys.MAX_RECEIVE_SIZE) : 0;
        return listener.hasTls()
                ? new ListenerSecurity(
                        Optional.of(ListenerTls.contexts(listener, files)), ListenerTls.names(listener), loginBytes)
                : new ListenerSecurity(Optional.empty(), ListenerSecurity.PeerNames.ANONYMOUS, loginBytes);
    }
}
