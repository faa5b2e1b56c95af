package io.braid.broker.mirror.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.config.key.LinkLoginKeys;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the credentials of links with a key that only the brokers' configuration has, so that the metadata and restore
 * points do not reveal them. A stored value is the base64 of a 12-byte nonce and the AES-GCM ciphertext. The key is the
 * SHA-256 of {@code mirror.secret.key}. The associated data is the source's addresses, a space and the setting's name, so
 * changed metadata cannot redirect a password. Thread-safe.
 */
public final class EncryptedLogins implements PermittedLogins {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final PermittedLogins permitted;
    private final LinkKey linkKey;
    private final RandomGenerator random;

    public EncryptedLogins(PermittedLogins permitted, LinkKey linkKey, RandomGenerator random) {
        this.permitted = permitted;
        this.linkKey = linkKey;
        this.random = random;
    }

    @Override
    public boolean permits(List<InetSocketAddress> servers, Map<String, String> sasl) {
        return permitted.permits(servers, sasl);
    }

    @Override
    public SecretSettings toStored(SourceSettings settings) {
        if (SecretSettings.of(settings.accepted()).hasPlaintextSecret()) {
            linkKey.require(random);
        }
        Map<String, String> stored = new TreeMap<>();
        settings.accepted().forEach((key, value) -> {
            if (!linkKey.secret().isEmpty() && (key.startsWith("sasl.") || key.startsWith("ssl.key"))) {
                stored.put(key + SecretSettings.ENCRYPTED, encrypt(settings + " " + key, value));
            } else {
                stored.put(key, value);
            }
        });
        return SecretSettings.of(stored);
    }

    @Override
    public Map<String, String> reveal(MirrorSource source) {
        Map<String, String> plain = new TreeMap<>();
        source.settings().reveal().forEach((stored, value) -> {
            if (stored.endsWith(SecretSettings.ENCRYPTED)) {
                String key = stored.substring(0, stored.length() - SecretSettings.ENCRYPTED.length());
                plain.put(key, decrypt(source.bootstrapServers() + " " + key, value));
            } else {
                plain.put(stored, value);
            }
        });
        return plain;
    }

    private String encrypt(String context, String value) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        try {
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, nonce, context).doFinal(value.getBytes(UTF_8));
            return Base64.getEncoder()
                    .encodeToString(ByteBuffer.allocate(NONCE_BYTES + encrypted.length)
                            .put(nonce)
                            .put(encrypted)
                            .array());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JVM has no AES-GCM", e);
        }
    }

    private String decrypt(String context, String value) {
        byte[] stored = Base64.getDecoder().decode(value);
        try {
            return new String(
                    cipher(Cipher.DECRYPT_MODE, stored, context)
                            .doFinal(stored, NONCE_BYTES, stored.length - NONCE_BYTES),
                    UTF_8);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "this broker cannot decrypt the link's credentials; set the same " + LinkLoginKeys.SECRET.name()
                            + " on all brokers, or give the credentials again with braid mirror alter --command-config",
                    e);
        }
    }

    private Cipher cipher(int mode, byte[] startsWithNonce, String context) throws GeneralSecurityException {
        byte[] key =
                MessageDigest.getInstance("SHA-256").digest(linkKey.secret().getBytes(UTF_8));
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, startsWithNonce, 0, NONCE_BYTES));
        cipher.updateAAD(context.getBytes(UTF_8));
        return cipher;
    }
}
