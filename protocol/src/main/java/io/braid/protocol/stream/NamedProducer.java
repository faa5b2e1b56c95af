package io.braid.protocol.stream;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The position of a producer that chooses its own name. Unlike Kafka's sequence, this one counts appends.
 *
 * @param id the first 8 bytes of the name's SHA-256 hash
 */
public record NamedProducer(long id, long epoch, long sequence) {
    public static NamedProducer of(String name, long epoch, long sequence) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
            return new NamedProducer(ByteBuffer.wrap(hash).getLong(), epoch, sequence);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
