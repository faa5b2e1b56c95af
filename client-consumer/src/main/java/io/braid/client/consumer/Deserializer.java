package io.braid.client.consumer;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiFunction;
import org.apache.kafka.common.utils.Utils;

/** Converts bytes to keys or values. Implementations must be thread-safe if records are handled in parallel. */
@FunctionalInterface
public interface Deserializer<T> {
    /**
     * Deserializes a key or value.
     *
     * @param data the bytes between position and limit. This is a view of a buffer that is reused after the call,
     *     so copy any bytes that you keep. It is never null, because null keys and values bypass the deserializer.
     * @throws RuntimeException if the bytes are invalid; see {@link Consumer} for how the error is reported
     */
    T deserialize(String topic, ByteBuffer data);

    /** Returns a deserializer that decodes UTF-8 strings. */
    static Deserializer<String> string() {
        return (topic, data) -> new String(Utils.toArray(data), StandardCharsets.UTF_8);
    }

    static Deserializer<byte[]> bytes() {
        return (topic, data) -> Utils.toArray(data);
    }

    /** Returns a deserializer that ignores the bytes and always returns null. */
    static Deserializer<Void> none() {
        return (topic, data) -> null;
    }

    /**
     * Returns a deserializer that passes a copy of the bytes to a function, such as
     * {@code kafkaDeserializer::deserialize}.
     */
    static <T> Deserializer<T> ofBytes(BiFunction<String, byte[], T> function) {
        return (topic, data) -> function.apply(topic, Utils.toArray(data));
    }
}
