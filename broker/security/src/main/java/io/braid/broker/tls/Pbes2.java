package io.braid.broker.tls;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts a PKCS#8 key that is protected by PBES2 with PBKDF2 (RFC 8018). The JDK's own implementation lacks Triple DES,
 * which {@code openssl req} uses by default, and AES-192. Stateless.
 */
final class Pbes2 {
    private static final int OID = 0x06;
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final int MAX_ITERATIONS = 10_000_000;
    private static final Map<String, String> HASHES = Map.of(
            "2a864886f70d0207", "SHA1",
            "2a864886f70d0208", "SHA224",
            "2a864886f70d0209", "SHA256",
            "2a864886f70d020a", "SHA384",
            "2a864886f70d020b", "SHA512");
    private static final Map<String, Scheme> SCHEMES = Map.of(
            "2a864886f70d0307", new Scheme("DESede", 192),
            "608648016503040102", new Scheme("AES", 128),
            "608648016503040116", new Scheme("AES", 192),
            "60864801650304012a", new Scheme("AES", 256));

    private record Scheme(String cipher, int keyBits) {}

    private Pbes2() {}

    /**
     * Returns the decrypted key, or empty if it is not protected by PBES2.
     *
     * @throws NoSuchAlgorithmException it uses another key derivation or cipher
     * @throws IllegalArgumentException it is malformed
     */
    static Optional<byte[]> decrypt(byte[] encryptedKeyInfo, String password) throws GeneralSecurityException {
        ByteBuffer info = sequence(ByteBuffer.wrap(encryptedKeyInfo));
        ByteBuffer algorithm = sequence(info);
        if (!oid(algorithm).equals(PBES2)) {
            return Optional.empty();
        }
        ByteBuffer parameters = sequence(algorithm);
        ByteBuffer derivation = sequence(parameters);
        ByteBuffer encryption = sequence(parameters);
        Scheme scheme = SCHEMES.get(oid(encryption));
        if (scheme == null || !oid(derivation).equals(PBKDF2)) {
            throw new NoSuchAlgorithmException();
        }
        Cipher cipher = Cipher.getInstance(scheme.cipher() + "/CBC/PKCS5Padding");
        cipher.init(
                Cipher.DECRYPT_MODE,
                new SecretKeySpec(derive(sequence(derivation), password, scheme.keyBits()), scheme.cipher()),
                new IvParameterSpec(Der.contents(Der.OCTET_STRING, encryption)));
        return Optional.of(cipher.doFinal(Der.contents(Der.OCTET_STRING, info)));
    }

    private static byte[] derive(ByteBuffer parameters, String password, int keyBits) throws GeneralSecurityException {
        byte[] salt = Der.contents(Der.OCTET_STRING, parameters);
        int iterations = new BigInteger(Der.contents(Der.INTEGER, parameters)).intValue();
        if (parameters.hasRemaining() && parameters.get(parameters.position()) == Der.INTEGER) {
            Der.contents(Der.INTEGER, parameters); // the optional key length, which the scheme implies
        }
        String hash = parameters.hasRemaining() ? HASHES.get(oid(sequence(parameters))) : "SHA1";
        if (hash == null || iterations > MAX_ITERATIONS) {
            throw new NoSuchAlgorithmException();
        }
        return SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
                .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, keyBits))
                .getEncoded();
    }

    private static ByteBuffer sequence(ByteBuffer in) {
        return ByteBuffer.wrap(Der.contents(Der.SEQUENCE, in));
    }

    private static String oid(ByteBuffer in) {
        return HexFormat.of().formatHex(Der.contents(OID, in));
    }
}
