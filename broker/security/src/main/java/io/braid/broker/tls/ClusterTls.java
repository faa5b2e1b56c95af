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

/** Whether the nodes of the cluster talk to each other by TLS, and how. Thread-safe. */
public final class ClusterTls {
    private final Optional<Supplier<MutualTls>> tls;

    private ClusterTls(Optional<Supplier<MutualTls>> tls) {
        this.tls = tls;
    }

    /**
     * Reads the files that the configuration names, if it does; those for Raft only to see that they are what they should be.
     *
     * @param files reads them again when they change
     * @throws IOException with one line, when one of them is not what it should be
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

    /** @param keys what the keys that name the files begin with */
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

    /** Finds something in the text of a file. */
    private interface Part<T> {
        /** @throws GeneralSecurityException what is wrong with the file, as it can stand behind its name */
        T in(String pem) throws GeneralSecurityException;
    }

    private static <T> T read(String key, Path file, Part<T> part) throws IOException {
        Optional<String> flaw = Certificates.flaw(file);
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

    /** A listener for nodes only. */
    public ServerConfig secured(ServerConfig listener) {
        return listener.withSecurity(
                new ListenerSecurity(contexts(MutualTls::server), ListenerSecurity.PeerNames.ANONYMOUS, 0));
    }

    /** The way to such a listener. */
    public ConnectOptions options() {
        return ConnectOptions.DEFAULT.withRenewedTls(contexts(MutualTls::client));
    }

    private Optional<Supplier<SslContext>> contexts(Function<MutualTls, SslContext> side) {
        return tls.map(newest -> () -> side.apply(newest.get()));
    }
}
