package io.braid.client.producer;

import java.nio.charset.StandardCharsets;

/**
 * Converts keys or values to bytes. It is called on the threads that send, so implementations must be thread-safe. To
 * use a Kafka serializer, pass {@code kafkaSerializer::serialize}.
 */
@FunctionalInterface
public interface Serializer<T> {
    /**
     * Returns the serialized bytes, or null for a null key or value. The producer copies the array before {@code send}
     * returns, so you can reuse it afterward.
     *
     * @throws RuntimeException if serialization fails; the send fails with this exception as its cause, and nothing
     *     is sent
     */
    byte[] serialize(String topic, T data);

    /** Returns a serializer that passes byte arrays through unchanged. */
    static Serializer<byte[]> bytes() {
        return (topic, data) -> data;
    }

    /** Returns a serializer that encodes strings as UTF-8. */
    static Serializer<String> string() {
        return (topic, data) -> data == null ? null : data.getBytes(StandardCharsets.UTF_8);
    }
}
