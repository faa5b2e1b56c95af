package io.braid.broker.tls;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A certificate authority that issues X.509 certificates (RFC 5280) with P-256 keys. The JDK can parse certificates but
 * has no public API to create them, so Bouncy Castle encodes them and the JDK signs them. Immutable.
 */
public final class CertificateAuthority {
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A private key and its certificate. */
    public record Identity(PrivateKey key, X509Certificate certificate) {
        /** Parses the output of {@link #keyPem} and {@link #certificatePem}. */
        public static Identity read(String keyPem, String certificatePem) throws GeneralSecurityException {
            byte[] key = Base64.getMimeDecoder().decode(keyPem.replaceAll("-----[^-]*-----", ""));
            return new Identity(
                    KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)),
                    (X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(
                                    new ByteArrayInputStream(certificatePem.getBytes(StandardCharsets.US_ASCII))));
        }

        /** Returns the key in unencrypted PKCS #8 PEM format. */
        public String keyPem() {
            return Certificates.pem("PRIVATE KEY", key.getEncoded());
        }

        public String certificatePem() {
            try {
                return Certificates.pem("CERTIFICATE", certificate.getEncoded());
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e); // The certificate was parsed from these bytes.
            }
        }
    }

    /** A certificate extension. */
    private record Field(ASN1ObjectIdentifier id, boolean critical, ASN1Encodable value) {}

    private final Identity authority;

    private CertificateAuthority(Identity authority) {
        this.authority = authority;
    }

    /** Creates a CA with a self-signed certificate. */
    public static CertificateAuthority create(String name, Instant from, Duration valid)
            throws GeneralSecurityException {
        return selfSigned(subject(name), newKeys(), from, valid);
    }

    /** Returns this CA with a new validity. Its name and key stay, so either certificate verifies all that it issues. */
    public CertificateAuthority renewed(Instant from, Duration valid) throws GeneralSecurityException {
        X509Certificate old = authority.certificate();
        return selfSigned(old.getSubjectX500Principal(), new KeyPair(old.getPublicKey(), authority.key()), from, valid);
    }

    private static CertificateAuthority selfSigned(X500Principal subject, KeyPair keys, Instant from, Duration valid)
            throws GeneralSecurityException {
        List<Field> extensions = List.of(
                new Field(Extension.basicConstraints, true, new BasicConstraints(true)),
                new Field(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)),
                new Field(Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(idOf(keys.getPublic()))));
        return new CertificateAuthority(new Identity(
                keys.getPrivate(), sign(keys.getPrivate(), subject, subject, keys, from, valid, extensions)));
    }

    /** Returns a CA for an existing key and certificate. */
    public static CertificateAuthority of(Identity authority) {
        return new CertificateAuthority(authority);
    }

    /** Returns the CA's own key and certificate. Anyone who has the key can issue certificates. */
    public Identity identity() {
        return authority;
    }

    /**
     * Generates a key and issues a certificate for server and client authentication.
     *
     * @param name the common name
     * @param hosts the host names and IP addresses of a server; empty for a client
     */
    public Identity issue(String name, List<String> hosts, Instant from, Duration valid)
            throws GeneralSecurityException {
        return issue(newKeys(), name, hosts, from, valid);
    }

    /** Issues a certificate for an existing key pair. */
    Identity issue(KeyPair keys, String name, List<String> hosts, Instant from, Duration valid)
            throws GeneralSecurityException {
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        byte[] issuerId = idOf(authority.certificate().getPublicKey());
        List<Field> extensions = new ArrayList<>(List.of(
                new Field(Extension.basicConstraints, true, new BasicConstraints(false)),
                new Field(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature)),
                new Field(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes)),
                new Field(Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(idOf(keys.getPublic()))),
                new Field(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(issuerId))));
        if (!hosts.isEmpty()) {
            GeneralName[] names =
                    hosts.stream().map(CertificateAuthority::alternativeName).toArray(GeneralName[]::new);
            extensions.add(new Field(Extension.subjectAlternativeName, false, new GeneralNames(names)));
        }
        X500Principal issuer = authority.certificate().getSubjectX500Principal();
        return new Identity(
                keys.getPrivate(), sign(authority.key(), issuer, subject(name), keys, from, valid, extensions));
    }

    private static X509Certificate sign(
            PrivateKey signer,
            X500Principal issuer,
            X500Principal subject,
            KeyPair keys,
            Instant from,
            Duration valid,
            List<Field> extensions)
            throws GeneralSecurityException {
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(120, RANDOM).add(BigInteger.ONE),
                Date.from(from),
                Date.from(from.plus(valid)),
                subject,
                keys.getPublic());
        try {
            for (Field extension : extensions) {
                builder.addExtension(extension.id(), extension.critical(), extension.value());
            }
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer)));
        } catch (CertIOException | OperatorCreationException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static X500Principal subject(String name) {
        return new X500Principal("CN=\"" + name.replace("\\", "\\\\").replace("\"", "\\\"") + "\"");
    }

    /** Returns the key identifier, which only names the key, so SHA-1 is sufficient. */
    private static byte[] idOf(PublicKey key) throws GeneralSecurityException {
        return MessageDigest.getInstance("SHA-1").digest(key.getEncoded());
    }

    private static GeneralName alternativeName(String host) {
        if (!ADDRESS.matcher(host).matches()) {
            return new GeneralName(GeneralName.dNSName, host.replaceAll("\\P{ASCII}", "?"));
        }
        try {
            return new GeneralName(
                    GeneralName.iPAddress,
                    new DEROctetString(InetAddress.getByName(host).getAddress()));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("invalid IP address: " + host, e);
        }
    }
}
