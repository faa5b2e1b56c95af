package io.braid.broker.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/**
 * Converts other private key formats to unencrypted PKCS #8. Bouncy Castle parses the ASN.1 structures, and the JDK does
 * the cryptography, so the Bouncy Castle provider is never created. This is a separate class so that ordinary keys do
 * not pay for loading Bouncy Castle's signed jar.
 *
 * <p>The parser is recursive and reports malformed input with various unchecked exceptions, so callers must handle
 * {@link RuntimeException} and {@link StackOverflowError}. Stateless.
 */
final class Pkcs8 {
    private static final int MAX_ITERATIONS = 10_000_000;
    private static final Map<ASN1ObjectIdentifier, String> HASHES = Map.of(
            PKCSObjectIdentifiers.id_hmacWithSHA1, "SHA1",
            PKCSObjectIdentifiers.id_hmacWithSHA224, "SHA224",
            PKCSObjectIdentifiers.id_hmacWithSHA256, "SHA256",
            PKCSObjectIdentifiers.id_hmacWithSHA384, "SHA384",
            PKCSObjectIdentifiers.id_hmacWithSHA512, "SHA512");
    private static final Map<ASN1ObjectIdentifier, Scheme> SCHEMES = Map.of(
            PKCSObjectIdentifiers.des_EDE3_CBC, new Scheme("DESede", 192),
            NISTObjectIdentifiers.id_aes128_CBC, new Scheme("AES", 128),
            NISTObjectIdentifiers.id_aes192_CBC, new Scheme("AES", 192),
            NISTObjectIdentifiers.id_aes256_CBC, new Scheme("AES", 256));

    private record Scheme(String cipher, int keyBits) {}

    private Pkcs8() {}

    /** Converts an RSA key from PKCS #1. */
    static byte[] fromRsa(byte[] key) throws IOException {
        var algorithm = new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
        return new PrivateKeyInfo(algorithm, parse(key)).getEncoded();
    }

    /** Converts an EC key from SEC 1. The key must name its curve. */
    static byte[] fromEc(byte[] key) throws IOException {
        ECPrivateKey parsed = ECPrivateKey.getInstance(parse(key));
        if (parsed.getParametersObject() == null) {
            throw new IOException("missing curve");
        }
        var algorithm = new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, parsed.getParametersObject());
        return new PrivateKeyInfo(algorithm, parsed).getEncoded();
    }

    /**
     * Decrypts an encrypted PKCS #8 key.
     *
     * @throws javax.crypto.BadPaddingException if the password is wrong
     * @throws NoSuchAlgorithmException if the encryption is unsupported
     */
    static byte[] decrypt(byte[] key, char[] password) throws IOException, GeneralSecurityException {
        var info = org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo.getInstance(parse(key));
        AlgorithmIdentifier algorithm = info.getEncryptionAlgorithm();
        Cipher cipher = algorithm.getAlgorithm().equals(PKCSObjectIdentifiers.id_PBES2)
                ? pbes2(PBES2Parameters.getInstance(algorithm.getParameters()), password)
                : olderScheme(new EncryptedPrivateKeyInfo(key), password);
        return cipher.doFinal(info.getEncryptedData());
    }

    /** Implements PBES2 (RFC 8018), because the JDK's lacks AES-192 and Triple DES, the {@code openssl req} default. */
    private static Cipher pbes2(PBES2Parameters parameters, char[] password) throws GeneralSecurityException {
        Scheme scheme = SCHEMES.get(parameters.getEncryptionScheme().getAlgorithm());
        if (scheme == null
                || !parameters.getKeyDerivationFunc().getAlgorithm().equals(PKCSObjectIdentifiers.id_PBKDF2)) {
            throw new NoSuchAlgorithmException();
        }
        PBKDF2Params derivation =
                PBKDF2Params.getInstance(parameters.getKeyDerivationFunc().getParameters());
        String hash = HASHES.get(derivation.getPrf().getAlgorithm());
        int iterations = derivation.getIterationCount().intValueExact();
        if (hash == null || iterations > MAX_ITERATIONS) {
            throw new NoSuchAlgorithmException();
        }
        byte[] secret = SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
                .generateSecret(new PBEKeySpec(password, derivation.getSalt(), iterations, scheme.keyBits()))
                .getEncoded();
        byte[] iv = ASN1OctetString.getInstance(parameters.getEncryptionScheme().getParameters())
                .getOctets();
        Cipher cipher = Cipher.getInstance(scheme.cipher() + "/CBC/PKCS5Padding");
        cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(secret, scheme.cipher()), new IvParameterSpec(iv));
        return cipher;
    }

    private static Cipher olderScheme(EncryptedPrivateKeyInfo info, char[] password) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(info.getAlgName());
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password)),
                info.getAlgParameters());
        return cipher;
    }

    /** Parses the first value and ignores any trailing bytes. */
    private static ASN1Primitive parse(byte[] encoded) throws IOException {
        try (ASN1InputStream in = new ASN1InputStream(encoded)) {
            return in.readObject();
        }
    }
}
