package io.braid.broker.tls;

import io.braid.broker.config.ConfigProblem;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.TextFile;
import io.braid.broker.config.TlsKeys;
import io.braid.protocol.network.CertificateFlaw;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ListenerSecurity;
import io.braid.protocol.network.MutualTls;
import io.braid.protocol.network.ServerConfig;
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

/** The TLS configuration, if any, for connections between the nodes of a cluster. Thread-safe. */
public final class ClusterTls {
    private final Optional<Supplier<MutualTls>> tls;

    private ClusterTls(Optional<Supplier<MutualTls>> tls) {
        this.tls = tls;
    }

    /**
     * Loads the configured certificate files. The Raft files are only validated.
     *
     * @param files reloads the files when they change
     * @throws IOException with a one-line message if a file is invalid
     */
    public static ClusterTls of(NodeConfig config, CertificateFiles files) throws IOException {
        Optional<NodeConfig.TlsPaths> paths = TlsKeys.paths(config.values());
        Optional<NodeConfig.TlsPaths> raft = config.quorum().raftTls();
        if (raft.isPresent()) {
            read("raft.tls", raft.get());
        }
        return new ClusterTls(
                paths.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                files.follow("cluster", pathsOf(paths.get()), () -> read("cluster.tls", paths.get()))));
    }

    private static List<Path> pathsOf(NodeConfig.TlsPaths files) {
        return List.of(files.key(), files.certificate(), files.authority());
    }

    /**
     * Loads and validates one set of files.
     *
     * @param keys the prefix of the configuration keys that name the files
     */
    private static MutualTls read(String keys, NodeConfig.TlsPaths files) throws IOException {
        String certificate = keys + ".certificate.file";
        List<X509Certificate> chain = read(certificate, files.certificate(), Certificates::in);
        read(keys + ".authority.file", files.authority(), Certificates::in);
        PrivateKey key = read(keys + ".key.file", files.key(), PemKey::plain);
        Optional<String> flaw = CertificateFlaw.of(key, chain);
        if (flaw.isPresent()) {
            throw problem(certificate, files.certificate(), flaw.get());
        }
        return MutualTls.of(files.key(), files.certificate(), files.authority());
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
        return ConnectOptions.DEFAULT.withRenewedTls(contexts(MutualTls::client));
    }

    private Optional<Supplier<SslContext>> contexts(Function<MutualTls, SslContext> side) {
        return tls.map(newest -> () -> side.apply(newest.get()));
    }
}
