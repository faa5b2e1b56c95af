package io.braid.broker.tls;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.PeerListener;
import io.braid.broker.config.key.TlsKeys;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.TextFile;
import io.braid.broker.tls.CertificateExpiry.Store;
import io.braid.protocol.network.CertificateFlaw;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ListenerSecurity;
import io.braid.protocol.network.MutualTls;
import io.braid.protocol.network.ServerConfig;
import io.braid.quorum.raft.RaftTls;
import io.braid.quorum.raft.TlsFiles;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The TLS configuration, if any, for one kind of connection between the nodes of a cluster. Thread-safe. */
public final class ClusterTls {
    private final Optional<Supplier<MutualTls>> tls;
    private final boolean verifyHostname;

    private ClusterTls(Optional<Supplier<MutualTls>> tls, boolean verifyHostname) {
        this.tls = tls;
        this.verifyHostname = verifyHostname;
    }

    /**
     * The configurations of all connections between nodes.
     *
     * @param brokers for {@code inter.broker.listener}
     * @param controllers for {@code controller.listener}
     * @param raft for {@code raft.listener}; empty for plaintext
     */
    public record Ports(ClusterTls brokers, ClusterTls controllers, Optional<RaftTls> raft) {
        /** Returns whether brokers may exchange the metadata, which includes credentials, without weakening its protection. */
        public boolean allowsMetadataBetweenBrokers() {
            return brokers.tls.isPresent() || controllers.tls.isEmpty();
        }
    }

    /**
     * Loads the files of {@code cluster.tls.*} and {@code raft.tls.*}, or the stores of Kafka's listeners.
     *
     * @param files reloads the files when they change
     * @throws IOException with a one-line message if a file is invalid
     */
    public static Ports of(NodeConfig config, CertificateFiles files) throws IOException {
        ConfigValues values = config.values();
        Optional<RaftTls> raft = Optional.empty();
        if (config.quorum().raftTls().isPresent()) {
            NodeConfig.TlsPaths paths = config.quorum().raftTls().get();
            // Raft loads the files itself, but only for a handshake, so their expiry would not follow a renewal.
            files.follow("raft", pathsOf(paths), () -> read("raft", paths, files.expiry()));
            raft = Optional.of(new TlsFiles(paths.key(), paths.certificate(), paths.authority()));
        }
        Optional<NodeConfig.TlsPaths> paths = NodeConfig.TlsPaths.of(values, TlsKeys.FILES);
        ClusterTls brokers = new ClusterTls(
                paths.isEmpty()
                        ? Optional.empty()
                        : Optional.of(files.follow(
                                "cluster", pathsOf(paths.get()), () -> read("cluster", paths.get(), files.expiry()))),
                true);
        ClusterTls controllers = brokers;
        Optional<PeerListener> listener = PeerListener.ofBrokers(values);
        if (listener.isPresent() && config.node().isBroker()) {
            brokers = of(new PeerListenerTls(listener.get(), values, true, files));
        }
        listener = PeerListener.ofControllers(values);
        if (listener.isPresent()) {
            PeerListenerTls derived =
                    new PeerListenerTls(listener.get(), values, config.node().isController(), files);
            controllers = of(derived);
            raft = raft.or(() -> Optional.<RaftTls>of(derived::managers));
        }
        return new Ports(brokers, controllers, raft);
    }

    private static ClusterTls of(PeerListenerTls listener) throws IOException {
        MutualTls contexts = listener.contexts();
        return new ClusterTls(Optional.of(() -> contexts), listener.verifiesHostName());
    }

    private static List<Path> pathsOf(NodeConfig.TlsPaths files) {
        return List.of(files.key(), files.certificate(), files.authority());
    }

    /**
     * Loads and validates one set of files.
     *
     * @param name the first component of the configuration keys that name the files
     */
    private static MutualTls read(String name, NodeConfig.TlsPaths files, CertificateExpiry expiry) throws IOException {
        String keys = name + ".tls";
        String authority = keys + ".authority.file";
        String certificate = keys + ".certificate.file";
        List<X509Certificate> chain = read(certificate, files.certificate(), Certificates::in);
        List<X509Certificate> authorities = read(authority, files.authority(), Certificates::in);
        PrivateKey key = read(keys + ".key.file", files.key(), PemKey::plain);
        Optional<String> flaw = CertificateFlaw.of(key, chain);
        if (flaw.isPresent()) {
            throw problem(certificate, files.certificate(), flaw.get());
        }
        MutualTls tls = MutualTls.of(files.key(), files.certificate(), files.authority());
        expiry.onLoaded(new Store(name, certificate), chain, new Store(name, authority), authorities);
        return tls;
    }

    /** Parses one item from the contents of a PEM file. */
    private interface Part<T> {
        /**
         * Parses the item.
         *
         * @throws GeneralSecurityException with a message phrased to come after the file name
         */
        T in(String pem) throws GeneralSecurityException;
    }

    private static <T> T read(String key, Path file, Part<T> part) throws IOException {
        Optional<String> flaw = Certificates.readProblem(file);
        if (flaw.isPresent()) {
            throw problem(key, file, flaw.get());
        }
        try {
            return part.in(TextFile.read(file));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw problem(key, file, e.getMessage());
        }
    }

    private static IOException problem(String key, Path file, String reason) {
        return new IOException(new ConfigProblem(key, file.toString(), reason).message());
    }

    /** Applies the TLS settings to a listener for other nodes. */
    public ServerConfig secured(ServerConfig listener) {
        return listener.withSecurity(
                new ListenerSecurity(contexts(MutualTls::server), ListenerSecurity.PeerNames.ANONYMOUS, 0));
    }

    /** Returns the options for connecting to such a listener. */
    public ConnectOptions options() {
        ConnectOptions defaults = ConnectOptions.DEFAULT;
        return new ConnectOptions(defaults.clientId(), defaults.connectTimeout(), Optional.empty(), verifyHostname)
                .withRenewedTls(contexts(MutualTls::client));
    }

    private Optional<Supplier<SslContext>> contexts(Function<MutualTls, SslContext> side) {
        return tls.map(newest -> () -> side.apply(newest.get()));
    }
}
