package io.braid.broker.view;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The headers that a view adds to a record, behind its own: where it comes from, in text. As bytes of a record: all but the value of the last one, which
 * is the record's offset in its partition. Made anew in the same place for one batch after the other; used by one thread.
 */
final class SourceHeaders {
    static final String TOPIC = "braid.topic";
    static final String PARTITION = "braid.partition";
    static final String OFFSET = "braid.offset";

    private static final int COUNT = 3;
    /** Of a topic's name, in any broker. */
    private static final int MAX_NAME = 249;

    private static final byte[] TOPIC_KEY = key(TOPIC);
    private static final byte[] PARTITION_KEY = key(PARTITION);
    private static final byte[] OFFSET_KEY = key(OFFSET);

    /** What follows the name of the topic, for the partitions that most topics have. */
    private static final byte[][] BEHIND_TOPIC =
            IntStream.range(0, 128).mapToObj(SourceHeaders::behindTopic).toArray(byte[][]::new);

    /** Begins with the key of the first header. */
    private final byte[] bytes = Arrays.copyOf(TOPIC_KEY, MAX_NAME + 64);

    private int size;

    private static byte[] key(String name) {
        byte[] key = new byte[1 + name.length()];
        key[0] = (byte) (name.length() << 1);
        System.arraycopy(name.getBytes(StandardCharsets.US_ASCII), 0, key, 1, name.length());
        return key;
    }

    private static byte[] behindTopic(int partition) {
        byte[] number = key(Integer.toString(partition));
        return ByteBuffer.allocate(PARTITION_KEY.length + number.length + OFFSET_KEY.length)
                .put(PARTITION_KEY)
                .put(number)
                .put(OFFSET_KEY)
                .array();
    }

    /** From now on records come from a partition of the topic whose name lies in an array. Until then they get no headers. */
    void of(byte[] topic, int from, int length, int partition) {
        int at = RecordNumbers.write(length, bytes, TOPIC_KEY.length);
        System.arraycopy(topic, from, bytes, at, length);
        byte[] rest = partition < BEHIND_TOPIC.length ? BEHIND_TOPIC[partition] : behindTopic(partition);
        System.arraycopy(rest, 0, bytes, at + length, rest.length);
        size = at + length + rest.length;
    }

    /** How many they are. */
    int count() {
        return size == 0 ? 0 : COUNT;
    }

    /** Up to where the offset's value begins. */
    int size() {
        return size;
    }

    byte[] bytes() {
        return bytes;
    }
}
