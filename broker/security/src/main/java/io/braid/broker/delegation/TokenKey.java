package io.braid.broker.delegation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.cache.Cache;
import org.apache.kafka.common.cache.LRUCache;
import org.apache.kafka.common.cache.SynchronizedCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** The brokers' secret key, which turns a token id into the token's HMAC and its SCRAM credentials. Thread-safe. */
public final class TokenKey {
    private static final String ALGORITHM = "HmacSHA512";
    private static final int MAX_CACHED_CREDENTIALS = 1024;

    private final SecretKeySpec key;

    /** The workers of a job share a token, and deriving a credential takes milliseconds. */
    private final Cache<String, ScramCredential> credentials =
            new SynchronizedCache<>(new LRUCache<>(MAX_CACHED_CREDENTIALS));

    private TokenKey(String secret) {
        key = new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM);
    }

    /** Returns the key, or empty if the secret is empty, which disables delegation tokens. */
    public static Optional<TokenKey> of(String secret) {
        return secret.isEmpty() ? Optional.empty() : Optional.of(new TokenKey(secret));
    }

    byte[] hmac(String tokenId) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(tokenId.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // Every JVM provides this algorithm.
        }
    }

    /** Returns the credential whose password is the token's HMAC in Base64. The random token id is the salt. */
    public ScramCredential credential(String tokenId, ScramMechanism mechanism) {
        String name = mechanism.mechanismName() + " " + tokenId;
        ScramCredential credential = credentials.get(name);
        if (credential == null) {
            credential = derive(tokenId, mechanism);
            credentials.put(name, credential);
        }
        return credential;
    }

    private ScramCredential derive(String tokenId, ScramMechanism mechanism) {
        try {
            ScramFormatter formatter = new ScramFormatter(mechanism);
            String password = Base64.getEncoder().encodeToString(hmac(tokenId));
            byte[] salt = tokenId.getBytes(UTF_8);
            int iterations = mechanism.minIterations();
            return formatter.generateCredential(salt, formatter.saltedPassword(password, salt, iterations), iterations);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // Every JVM provides these algorithms.
        }
    }
}
