package io.braid.protocol.network;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Detects problems with a node's certificate that go unnoticed when its files are loaded. Stateless. */
public final class CertificateFlaw {
    private CertificateFlaw() {}

    /**
     * Returns why peers would reject the certificate today, or empty if there is no problem.
     *
     * @param chain the certificate chain, starting with the node's own
     */
    public static Optional<String> of(PrivateKey key, List<? extends Certificate> chain) {
        Instant now = Instant.now();
        for (Certificate certificate : chain) {
            X509Certificate one = (X509Certificate) certificate;
            String name = "the certificate of " + one.getSubjectX500Principal().getName();
            if (now.isAfter(one.getNotAfter().toInstant())) {
                return Optional.of(name + " expired on " + one.getNotAfter().toInstant());
            }
            if (now.isBefore(one.getNotBefore().toInstant())) {
                return Optional.of(
                        name + " is not valid before " + one.getNotBefore().toInstant());
            }
        }
        try {
            return belongTogether(key, chain.get(0))
                    ? Optional.empty()
                    : Optional.of("the private key does not match the first certificate");
        } catch (GeneralSecurityException e) {
            return Optional.of("the private key cannot be used for signing: " + e.getMessage());
        }
    }

    private static boolean belongTogether(PrivateKey key, Certificate certificate) throws GeneralSecurityException {
        String keys = key.getAlgorithm();
        if (!keys.equals(certificate.getPublicKey().getAlgorithm())) {
            return false;
        }
        if (key instanceof RSAKey own && certificate.getPublicKey() instanceof RSAKey certified) {
            return own.getModulus().equals(certified.getModulus()); // RSASSA-PSS has no named signature algorithm
        }
        String algorithm = keys.startsWith("Ed") ? keys : "SHA256with" + (keys.equals("EC") ? "ECDSA" : keys);
        byte[] text = {1, 2, 3};
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(text);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(text);
        return signature.verify(signed);
    }
}
