package io.braid.broker.authentication;

import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.protocol.runtime.NodeRuntime;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Derives SCRAM credentials for users that do not exist. SCRAM sends the salt and the iteration count to every client,
 * so a decoy must look like a real credential and be the same on all brokers and after restarts.
 *
 * <p>The metadata holds a random secret and, per mechanism, the <em>shapes</em> that real credentials have had:
 * {@code 4096} means 4096 iterations and a salt as Kafka's Java client creates it, and {@code 8192:64} means 8192
 * iterations and 64 random bytes. Brokers only append to these lists, and the first secret applies, so concurrent
 * writers agree. Stateless.
 */
public final class DecoyCredentials {

    private static final String SECRET = "secret";
    private static final String DEFAULT_SHAPE = "4096";
    private static final int MAX_SHAPES = 32;
    private static final String HMAC = "HmacSHA512";

    /** Kafka's Java client creates a salt from 130 random bits, written in base 36. */
    private static final int TEXT_SALT_BITS = 130;

    private static final Pattern TEXT_SALT = Pattern.compile("[0-9a-z]{20,26}");

    /** Used until the cluster has its first user; before that, there are no user names to hide. */
    private static final String LOCAL_SECRET = newSecret(new SecureRandom());

    private DecoyCredentials() {}

    /** Returns the command that stores a secret in a cluster whose users were created by an older release. */
    public static Optional<Command> missing(NodeRuntime runtime, ClusterImage image) {
        if (!stored(image, SECRET).isEmpty()) {
            return Optional.empty();
        }
        List<Map.Entry<ScramMechanism, ScramCredential>> real = new ArrayList<>();
        ScramUsers.all(image)
                .forEach((user, mechanisms) -> mechanisms
                        .keySet()
                        .forEach(mechanism -> real.add(Map.entry(
                                mechanism,
                                ScramUsers.credential(image, user, mechanism).orElseThrow()))));
        return imitate(runtime, image, real).map(change -> new Command.AlterConfigs(List.of(change), false));
    }

    /** Returns the change that makes decoys resemble these credentials; empty if they already do. */
    static Optional<ConfigChange> imitate(
            NodeRuntime runtime, ClusterImage image, Collection<Map.Entry<ScramMechanism, ScramCredential>> real) {
        List<Operation> operations = new ArrayList<>();
        if (!real.isEmpty() && stored(image, SECRET).isEmpty()) {
            operations.add(append(SECRET, newSecret(runtime.random())));
        }
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            List<String> known = stored(image, mechanism.mechanismName());
            List<String> added = real.stream()
                    .filter(credential -> credential.getKey() == mechanism)
                    .map(credential -> shape(credential.getValue()))
                    .filter(shape -> !known.contains(shape))
                    .distinct()
                    .limit(Math.max(0, MAX_SHAPES - known.size()))
                    .toList();
            if (!added.isEmpty()) {
                operations.add(append(mechanism.mechanismName(), String.join(",", added)));
            }
        }
        return operations.isEmpty()
                ? Optional.empty()
                : Optional.of(new ConfigChange(ConfigResourceType.DECOY_CREDENTIALS, "", false, operations));
    }

    /** Returns a credential that matches no password. */
    static ScramCredential of(ClusterImage image, String user, ScramMechanism mechanism) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            String secret = stored(image, SECRET).stream().findFirst().orElse(LOCAL_SECRET);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), HMAC));
            // Rendezvous hashing: a new shape changes few decoys, and a user tends to get the same shape for both
            // mechanisms.
            String[] shape = stored(image, mechanism.mechanismName()).stream()
                    .max(Comparator.comparingLong(candidate ->
                            ByteBuffer.wrap(hash(mac, candidate, user)).getLong()))
                    .orElse(DEFAULT_SHAPE)
                    .split(":", -1);
            String purpose = mechanism.mechanismName() + "/" + String.join(":", shape);
            byte[] salt = shape.length == 1
                    ? textSalt(hash(mac, purpose, user))
                    : binarySalt(mac, purpose, user, Integer.parseInt(shape[1]));
            byte[] key = new ScramFormatter(mechanism).hash(hash(mac, "key", user));
            return new ScramCredential(salt, key, key, Integer.parseInt(shape[0]));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // Every JVM provides these algorithms.
        }
    }

    private static byte[] textSalt(byte[] hash) {
        return ScramFormatter.toBytes(new BigInteger(1, hash)
                .shiftRight(hash.length * Byte.SIZE - TEXT_SALT_BITS)
                .toString(Character.MAX_RADIX));
    }

    private static byte[] binarySalt(Mac mac, String purpose, String user, int length) {
        ByteBuffer salt = ByteBuffer.allocate(length);
        while (salt.hasRemaining()) {
            byte[] block = hash(mac, purpose + "/" + salt.position(), user);
            salt.put(block, 0, Math.min(block.length, salt.remaining()));
        }
        return salt.array();
    }

    private static byte[] hash(Mac mac, String purpose, String user) {
        return mac.doFinal((purpose + " " + user).getBytes(StandardCharsets.UTF_8));
    }

    private static String shape(ScramCredential credential) {
        boolean text = TEXT_SALT
                .matcher(new String(credential.salt(), StandardCharsets.ISO_8859_1))
                .matches();
        return credential.iterations() + (text ? "" : ":" + credential.salt().length);
    }

    private static List<String> stored(ClusterImage image, String key) {
        String list = image.config(ConfigResourceType.DECOY_CREDENTIALS, "").get(key);
        return list == null ? List.of() : List.of(list.split(",", -1));
    }

    private static Operation append(String key, String value) {
        return new Operation(ConfigChange.Kind.APPEND, key, value, "");
    }

    private static String newSecret(RandomGenerator random) {
        byte[] secret = new byte[32];
        random.nextBytes(secret);
        return Base64.getEncoder().encodeToString(secret);
    }
}
