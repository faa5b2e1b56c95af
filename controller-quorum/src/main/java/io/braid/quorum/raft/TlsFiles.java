package io.braid.quorum.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The PEM files for mutual TLS. Each side presents its certificate and trusts those that the CA signed.
 *
 * @param key the unencrypted PKCS #8 private key
 * @param certificate the certificate chain of the key
 * @param authority the CA certificates that sign the peers' certificates
 */
public record TlsFiles(Path key, Path certificate, Path authority) implements RaftTls {
    public TlsFiles {
        Objects.requireNonNull(key);
        Objects.requireNonNull(certificate);
        Objects.requireNonNull(authority);
    }

    @Override
    public Managers open() throws IOException {
        RaftCertificates certificates = new RaftCertificates(this);
        return new Managers(certificates.keys(), certificates.trust(), true, certificates.requireJdkProvider());
    }
}
