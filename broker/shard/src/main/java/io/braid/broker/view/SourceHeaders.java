package io.braid.broker.view;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The string-valued headers that a view appends to a record to identify its source. They are held in encoded form, up
 * to but excluding the value of the last header, which is the record's offset in its partition. The buffer is rewritten
 * for each batch; used by one thread.
 */
final class SourceHeaders {
    static final String TOPIC = "braid.topic";
    static final String PARTITION = "braid.partition";
    static final String OFFSET = "braid.offset";

    /** The length of the longest of these keys. */
    static final int MAX_KEY_BYTES = PARTITION.length();

    private static final int COUNT = 3;
    /** The maximum length of a topic name on any broker. */
    private static final int MAX_NAME = 249;

    private static final byte[] TOPIC_KEY = key(TOPIC);
    private static final byte[] PARTITION_KEY = key(PARTITION);
    private static final byte[] OFFSET_KEY = key(OFFSET);

    /** The precomputed bytes that follow the topic name, for the most common partition numbers. */
    private static final byte[][] AFTER_TOPIC =
            IntStream.range(0, 128).mapToObj(SourceHeaders::afterTopic).toArray(byte[][]::new);

    /** Starts with the key of the first header. */
    private final byte[] bytes = Arrays.copyOf(TOPIC_KEY, MAX_NAME + 64);

    private int size;

    private static byte[] key(String name) {
        byte[] key = new byte[1 + name.length()];
        key[0] = (byte) (name.length() << 1);
        System.arraycopy(name.getBytes(StandardCharsets.US_ASCII), 0, key, 1, name.length());
        return key;
    }

    private static byte[] afterTopic(int partition) {
        byte[] number = key(Integer.toString(partition));
        return ByteBuffer.allocate(PARTITION_KEY.length + number.length + OFFSET_KEY.length)
                .put(PARTITION_KEY)
                .put(number)
                .put(OFFSET_KEY)
                .array();
    }

    /** Sets the source topic, whose name is in the array, and partition. Until then, records get no headers. */
    void set(byte[] topic, int from, int length, int partition) {
        int at = RecordNumbers.write(length, bytes, TOPIC_KEY.length);
        System.arraycopy(topic, from, bytes, at, length);
        byte[] rest = partition < AFTER_TOPIC.length ? AFTER_TOPIC[partition] : afterTopic(partition);
        System.arraycopy(rest, 0, bytes, at + length, rest.length);
        size = at + length + rest.length;
    }

    /** Returns the number of headers. */
    int count() {
        return size == 0 ? 0 : COUNT;
    }

    /** Returns the encoded size up to the start of the offset's value. */
    int size() {
        return size;
    }

    byte[] bytes() {
        return bytes;
    }

    /** Returns whether a record's own header with this key must be dropped, so that a producer cannot forge its source. */
    boolean replaces(byte[] key, int from, int length) {
        return size > 0
                && (matches(TOPIC_KEY, key, from, length)
                        || matches(PARTITION_KEY, key, from, length)
                        || matches(OFFSET_KEY, key, from, length));
    }

    private static boolean matches(byte[] encoded, byte[] key, int from, int length) {
        return length == encoded.length - 1 && Arrays.equals(encoded, 1, encoded.length, key, from, from + length);
    }
}
