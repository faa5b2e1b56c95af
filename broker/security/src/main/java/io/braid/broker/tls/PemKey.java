package io.braid.broker.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * A PEM private key in any format that common tools write: PKCS #8 with or without a password, or the older formats for
 * RSA (PKCS #1) and EC (SEC 1). Kafka's parser accepts only PKCS #8, and on Java 17 cannot decrypt keys that recent
 * OpenSSL versions have encrypted.
 *
 * @param type the label before "PRIVATE KEY"; empty for unencrypted PKCS #8
 * @param text the content between the BEGIN and END lines
 */
record PemKey(String type, String text) {
    private static final Pattern BLOCK = Pattern.compile(
            "-----BEGIN ([A-Z0-9 ]*)PRIVATE KEY-----(.*?)-----END [A-Z0-9 ]*PRIVATE KEY-----", Pattern.DOTALL);
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "DSA");
    private static final byte[] VERSION = Der.value(Der.INTEGER, new byte[] {0});
    private static final byte[] RSA =
            Der.sequence(Der.oid(0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x01, 0x01), Der.value(Der.NULL));
    private static final byte[] EC = Der.oid(0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x02, 0x01);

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
     * Returns the first key in a PEM string, for consumers that support only unencrypted PKCS #8.
     *
     * @throws GeneralSecurityException if there is no key or it has another format
     */
    static PrivateKey plain(String pem) throws GeneralSecurityException {
        PemKey key = in(pem);
        if (!key.type.isEmpty()) {
            throw new InvalidKeySpecException("must be a PRIVATE KEY, not an " + key.type
                    + " PRIVATE KEY; convert it with openssl pkcs8 -topk8 -nocrypt");
        }
        return key.read("");
    }

    /**
     * Decodes the key.
     *
     * @param password the password, or an empty string for none
     * @throws UnrecoverableKeyException if the password is wrong; the message is written to follow the password's
     *     configuration key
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
        throw new InvalidKeySpecException("the private key is corrupt, or is not an RSA, EC, Ed25519 or DSA key");
    }

    private byte[] pkcs8(String password) throws GeneralSecurityException {
        if (text.contains("Proc-Type")) {
            throw new InvalidKeySpecException(
                    "the private key uses legacy PEM encryption; convert it with openssl pkcs8 -topk8");
        }
        byte[] key = Base64.getMimeDecoder().decode(text);
        return switch (type) {
            case "" -> key;
            case "RSA" -> Der.sequence(VERSION, RSA, Der.value(Der.OCTET_STRING, key));
            case "EC" -> Der.sequence(VERSION, Der.sequence(EC, curve(key)), Der.value(Der.OCTET_STRING, key));
            case "ENCRYPTED" -> decrypted(key, password);
            default -> throw new InvalidKeySpecException("unsupported key type: " + type + " PRIVATE KEY");
        };
    }

    private static byte[] decrypted(byte[] key, String password) throws GeneralSecurityException {
        if (password.isEmpty()) {
            throw new UnrecoverableKeyException("is required, because the private key is encrypted");
        }
        try {
            Optional<byte[]> plain = Pbes2.decrypt(key, password);
            if (plain.isPresent()) {
                return plain.get();
            }
            EncryptedPrivateKeyInfo encrypted = new EncryptedPrivateKeyInfo(key);
            String algorithm = encrypted.getAlgName();
            Cipher cipher = Cipher.getInstance(algorithm);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.toCharArray())),
                    encrypted.getAlgParameters());
            return cipher.doFinal(encrypted.getEncryptedData());
        } catch (BadPaddingException e) {
            throw new UnrecoverableKeyException("does not decrypt the private key");
        } catch (IOException | NoSuchAlgorithmException | IllegalArgumentException e) {
            throw new InvalidKeySpecException(
                    "the private key is corrupt or uses an unsupported encryption; convert it with openssl pkcs8 -topk8",
                    e);
        }
    }

    /** Returns the curve of a SEC 1 key, which follows the version and the private value. */
    private static byte[] curve(byte[] key) throws InvalidKeySpecException {
        try {
            ByteBuffer fields = ByteBuffer.wrap(Der.contents(Der.SEQUENCE, ByteBuffer.wrap(key)));
            Der.contents(Der.INTEGER, fields);
            Der.contents(Der.OCTET_STRING, fields);
            return Der.contents(Der.CONTEXT_MADE, fields);
        } catch (IllegalArgumentException e) {
            throw new InvalidKeySpecException("the private key is corrupt or does not name its curve", e);
        }
    }
}
