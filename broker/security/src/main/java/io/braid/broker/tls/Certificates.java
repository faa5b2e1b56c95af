package io.braid.broker.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and diagnoses certificate files. Error messages are phrased to come after the configuration key and file name.
 * Stateless.
 */
final class Certificates {
    private static final Pattern PEM = Pattern.compile(
            "-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----([^-]*)-----END (?:X509 |TRUSTED )?CERTIFICATE-----");

    /** The number of bytes read to detect the store type. Some tools write text before the first PEM block. */
    private static final int TYPE_BYTES = 1 << 16;

    private Certificates() {}

    /**
     * Returns all certificates in a PEM string, in order.
     *
     * @throws CertificateException if one of them is corrupt or there are none
     */
    static List<X509Certificate> in(String pem) throws CertificateException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Matcher block = PEM.matcher(pem); block.find(); ) {
            byte[] bytes = Base64.getMimeDecoder().decode(block.group(1));
            certificates.add((X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes)));
        }
        if (certificates.isEmpty()) {
            throw new CertificateException("contains no certificate");
        }
        return certificates;
    }

    /** Formats a PEM block without loading Bouncy Castle, because every PEM key store needs this at startup. */
    static String pem(String label, byte[] bytes) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes) + "\n-----END " + label
                + "-----\n";
    }

    /** Returns the reason why a file is unreadable or empty, if it is. */
    static Optional<String> readProblem(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.read() < 0 ? Optional.of("the file is empty") : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.of("no such file");
        } catch (AccessDeniedException e) {
            return Optional.of("permission denied");
        } catch (IOException e) {
            return Optional.of("cannot be read: " + e.getMessage());
        }
    }

    /** Detects the store type from the start of a file. Returns an empty string if the type is unknown. */
    static String typeOf(Path file) throws IOException {
        byte[] begin;
        try (InputStream in = Files.newInputStream(file)) {
            begin = in.readNBytes(TYPE_BYTES);
        }
        String text = new String(begin, StandardCharsets.ISO_8859_1);
        if (text.startsWith("\u00FE\u00ED\u00FE\u00ED")) {
            return "JKS";
        }
        if (text.startsWith("0")) { // An ASN.1 SEQUENCE.
            return "PKCS12";
        }
        return text.contains("-----BEGIN ") ? "PEM" : "";
    }
}
