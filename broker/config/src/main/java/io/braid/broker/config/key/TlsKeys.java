package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.text;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import java.util.List;

/** The keys for mutual TLS between the nodes of a cluster. */
public final class TlsKeys {
    public static final ConfigKey<String> KEY = key(
            "cluster.tls.key.file",
            text(),
            "The file with this node's private key, in unencrypted PKCS #8 PEM format. If this key and"
                    + " the next two are set, controller.listener and inter.broker.listener use mutual TLS, and so"
                    + " do this node's connections to other nodes. Set it on all nodes of a cluster or on none.");
    public static final ConfigKey<String> CERTIFICATE = key(
            "cluster.tls.certificate.file",
            text(),
            "The PEM file with this node's certificate chain. The certificate must include the host names"
                    + " that other nodes use to reach this node.");
    public static final ConfigKey<String> AUTHORITY = key(
            "cluster.tls.authority.file",
            text(),
            "The PEM file with the CA certificates that sign the nodes' certificates. Anyone with a"
                    + " certificate from these CAs can change metadata and can read and acknowledge every record,"
                    + " so use a dedicated CA.");

    public static final ConfigKey<Boolean> FROM_LISTENERS = key(
            "cluster.tls.from.listeners",
            ConfigType.bool(),
            "false",
            "Whether nodes secure their connections [with the key stores and passwords](../guides/from-kafka.md#security-between-nodes)"
                    + " of Kafka's inter-broker and controller listeners. The default is true if controller.listener.names"
                    + " is set, unless cluster.tls.key.file, controller.listener, raft.listener, inter.broker.listener or"
                    + " advertised.inter.broker.listener is set. Use the same value on all nodes.");

    public static final ConfigKey<Boolean> ALLOW_PLAINTEXT = key(
            "cluster.allow.plaintext",
            ConfigType.bool(),
            "false",
            "Whether a secured node may use plaintext between nodes. Set it only if no client can reach"
                    + " controller.listener, raft.listener and inter.broker.listener, because they grant full access.");

    public static final List<ConfigKey<String>> FILES = List.of(KEY, CERTIFICATE, AUTHORITY);

    private TlsKeys() {}
}
