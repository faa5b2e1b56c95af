package io.braid.broker.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.BadPaddingException;

/**
 * A PEM private key in any format that common tools write: PKCS #8 with or without a password, or the older formats for
 * RSA (PKCS #1) and EC (SEC 1). Kafka's parser accepts only PKCS #8, and on Java 17 cannot decrypt keys that recent
 * OpenSSL versions have encrypted.
 *
 * @param type the label before "PRIVATE KEY"; empty for unencrypted PKCS #8
 * @param text the content between the BEGIN and END lines
 */
record PemKey(String type, String text) {
    /** Also matches a block on a single line, as in a properties file, which Bouncy Castle's PEM reader does not. */
    private static final Pattern BLOCK = Pattern.compile(
            "-----BEGIN ([A-Z0-9 ]*)PRIVATE KEY-----(.*?)-----END [A-Z0-9 ]*PRIVATE KEY-----", Pattern.DOTALL);

    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "DSA");
    private static final String CORRUPT = "the private key is corrupt, or is not an RSA, EC, Ed25519 or DSA key";

    /**
     * Returns the first key in a PEM string.
     *
     * @throws InvalidKeySpecException if there is none
     */
    static PemKey in(String pem) throws InvalidKeySpecException {
        Matcher block = BLOCK.matcher(pem);
        if (!block.find()) {
            throw new InvalidKeySpecException("contains no private key");
        }
        return new PemKey(block.group(1).strip(), block.group(2));
    }

    /**
     * Returns the first key in a PEM string, for callers that support only unencrypted PKCS #8.
     *
     * @throws GeneralSecurityException if there is no key or it has another format
     */
    static PrivateKey plain(String pem) throws GeneralSecurityException {
        PemKey key = in(pem);
        if (!key.type.isEmpty()) {
            throw new InvalidKeySpecException("must be a PRIVATE KEY, but is of type " + key.type
                    + " PRIVATE KEY; convert it with openssl pkcs8 -topk8 -nocrypt");
        }
        return key.read("");
    }

    /**
     * Decodes the key.
     *
     * @param password the password, or an empty string for none
     * @throws UnrecoverableKeyException if the password is wrong; the message is phrased to come after the
     *     password's configuration key
     * @throws GeneralSecurityException if the key is corrupt or of an unsupported type
     */
    PrivateKey read(String password) throws GeneralSecurityException {
        PKCS8EncodedKeySpec key = new PKCS8EncodedKeySpec(pkcs8(password));
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(key);
            } catch (InvalidKeySpecException e) {
                // The key has another algorithm or is corrupt.
            }
        }
        throw new InvalidKeySpecException(CORRUPT);
    }

    private byte[] pkcs8(String password) throws GeneralSecurityException {
        if (text.contains("Proc-Type")) {
            throw new InvalidKeySpecException(
                    "the private key uses legacy PEM encryption; convert it with openssl pkcs8 -topk8");
        }
        byte[] key = Base64.getMimeDecoder().decode(text);
        return switch (type) {
            case "" -> key;
            case "RSA" -> convert(() -> Pkcs8.fromRsa(key), CORRUPT);
            case "EC" -> convert(() -> Pkcs8.fromEc(key), "the private key is corrupt or does not name its curve");
            case "ENCRYPTED" -> decrypt(key, password);
            default -> throw new InvalidKeySpecException("unsupported key type: " + type + " PRIVATE KEY");
        };
    }

    private static byte[] decrypt(byte[] key, String password) throws GeneralSecurityException {
        if (password.isEmpty()) {
            throw new UnrecoverableKeyException("is required, because the private key is encrypted");
        }
        try {
            return convert(
                    () -> Pkcs8.decrypt(key, password.toCharArray()),
                    "the private key is corrupt or uses an unsupported encryption; convert it with openssl pkcs8 -topk8");
        } catch (BadPaddingException e) {
            throw new UnrecoverableKeyException("does not decrypt the private key");
        }
    }

    private interface Conversion {
        byte[] run() throws IOException, GeneralSecurityException;
    }

    private static byte[] convert(Conversion conversion, String problem) throws GeneralSecurityException {
        try {
            return conversion.run();
        } catch (IOException | NoSuchAlgorithmException | RuntimeException | StackOverflowError e) {
            throw new InvalidKeySpecException(problem, e);
        }
    }
}
