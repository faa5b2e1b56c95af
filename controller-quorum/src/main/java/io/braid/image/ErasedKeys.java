package io.braid.image;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The salted hashes of erased keys. A hash is the first 128 bits of the SHA-256 of the salt and the key.
 *
 * @param salt shared by a cluster's unfinished erasures, so that a rewrite hashes each record once
 * @param hashes sorted and distinct
 */
public record ErasedKeys(Uuid salt, List<Uuid> hashes) {
    public static final ErasedKeys NONE = new ErasedKeys(Uuid.ZERO_UUID, List.of());

    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(() -> {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    });

    public ErasedKeys {
        hashes = hashes.stream().sorted().distinct().toList();
    }

    public static ErasedKeys of(Uuid salt, List<byte[]> keys) {
        return new ErasedKeys(
                salt, keys.stream().map(key -> hash(salt, ByteBuffer.wrap(key))).toList());
    }

    /** Hashes the remaining bytes of a key, and leaves its position unchanged. */
    public static Uuid hash(Uuid salt, ByteBuffer key) {
        MessageDigest digest = SHA_256.get();
        digest.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(salt.getMostSignificantBits())
                .putLong(salt.getLeastSignificantBits())
                .array());
        digest.update(key.duplicate());
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        return new Uuid(hash.getLong(), hash.getLong());
    }

    public boolean contains(Uuid hash) {
        return Collections.binarySearch(hashes, hash) >= 0;
    }

    /** Omits the hashes, with which a reader of the log could test a guessed key. */
    @Override
    public String toString() {
        return hashes.size() + " keys";
    }
}
