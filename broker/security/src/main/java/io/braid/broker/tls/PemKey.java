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
 * A private key in PEM, in any of the forms in which the usual tools write one: PKCS#8, with a password or without, and the older ones of RSA
 * (PKCS#1) and EC (SEC 1). Kafka's class takes the first alone, and on Java 17 none with a password that OpenSSL has encrypted in the last years.
 *
 * @param type what is before "PRIVATE KEY": "" for PKCS#8 without a password
 * @param text what is between the lines that mark it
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
     * The first key in a text.
     *
     * @throws InvalidKeySpecException there is none
     */
    static PemKey in(String pem) throws InvalidKeySpecException {
        Matcher block = BLOCK.matcher(pem);
        if (!block.find()) {
            throw new InvalidKeySpecException("has no private key");
        }
        return new PemKey(block.group(1).strip(), block.group(2));
    }

    /**
     * The first key in a text whose readers know PKCS#8 without a password only.
     *
     * @throws GeneralSecurityException there is none, or it is something else
     */
    static PrivateKey plain(String pem) throws GeneralSecurityException {
        PemKey key = in(pem);
        if (!key.type.isEmpty()) {
            throw new InvalidKeySpecException("must be a PRIVATE KEY and not an " + key.type
                    + " PRIVATE KEY: openssl pkcs8 -topk8 -nocrypt makes one of the other");
        }
        return key.read("");
    }

    /**
     * The key itself.
     *
     * @param password "" for none
     * @throws UnrecoverableKeyException the password does not open it; the message says so of the password
     * @throws GeneralSecurityException it is damaged, or of an unknown kind
     */
    PrivateKey read(String password) throws GeneralSecurityException {
        PKCS8EncodedKeySpec key = new PKCS8EncodedKeySpec(pkcs8(password));
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(key);
            } catch (InvalidKeySpecException e) {
                // it is of another algorithm, or damaged
            }
        }
        throw new InvalidKeySpecException(
                "has a private key that is damaged, or neither of RSA nor EC, Ed25519 or DSA");
    }

    private byte[] pkcs8(String password) throws GeneralSecurityException {
        if (text.contains("Proc-Type")) {
            throw new InvalidKeySpecException(
                    "has a private key that is encrypted in a form of long ago: openssl pkcs8 -topk8 makes today's of it");
        }
        byte[] key = Base64.getMimeDecoder().decode(text);
        return switch (type) {
            case "" -> key;
            case "RSA" -> Der.sequence(VERSION, RSA, Der.value(Der.OCTET_STRING, key));
            case "EC" -> Der.sequence(VERSION, Der.sequence(EC, curve(key)), Der.value(Der.OCTET_STRING, key));
            case "ENCRYPTED" -> decrypted(key, password);
            default -> throw new InvalidKeySpecException("has an unknown kind of key: " + type + " PRIVATE KEY");
        };
    }

    private static byte[] decrypted(byte[] key, String password) throws GeneralSecurityException {
        if (password.isEmpty()) {
            throw new UnrecoverableKeyException("is not set, and the private key is encrypted");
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
            throw new UnrecoverableKeyException("does not open the private key");
        } catch (IOException | NoSuchAlgorithmException | IllegalArgumentException e) {
            throw new InvalidKeySpecException(
                    "has a private key that is damaged or uses an unsupported encryption; convert it with openssl pkcs8 -topk8",
                    e);
        }
    }

    /** The name of its curve, which a key of SEC 1 has behind its version and its number. */
    private static byte[] curve(byte[] key) throws InvalidKeySpecException {
        try {
            ByteBuffer fields = ByteBuffer.wrap(Der.contents(Der.SEQUENCE, ByteBuffer.wrap(key)));
            Der.contents(Der.INTEGER, fields);
            Der.contents(Der.OCTET_STRING, fields);
            return Der.contents(Der.CONTEXT_MADE, fields);
        } catch (IllegalArgumentException e) {
            throw new InvalidKeySpecException("has a private key that is damaged, or does not name its curve", e);
        }
    }
}
