package io.braid.protocol.scan;

import io.braid.protocol.FrameReadable;
import io.braid.protocol.TaggedValues;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Message;

/**
 * Divides the partitions that a pattern matches into slots. A group assigns the slots like the partitions of one topic,
 * whose name and id derive from the pattern. Stateless; clients and brokers of all versions must agree on the results.
 */
public final class PatternSlots {
    public static final int COUNT = 16_384;

    private static final String MARK = "*"; // illegal in a topic name, and sorts before all legal characters
    private static final long ID_MSB = 0x6272_6169_642a_0000L; // not a random UUID
    private static final int STRIDE = 10_125; // the golden ratio, which spreads a topic's partitions over the members

    private PatternSlots() {}

    public static int slotOf(String topic, int partition) {
        int hash = topic.hashCode() * 0x9E3779B9;
        hash = (hash ^ (hash >>> 15)) * 0x85EBCA6B;
        return ((hash >>> 16) + partition * STRIDE) & (COUNT - 1);
    }

    /** Returns the name that stands for a pattern's slots among topic names. */
    public static String name(String pattern) {
        return MARK + pattern;
    }

    public static boolean isName(String name) {
        return name.startsWith(MARK);
    }

    /** The inverse of {@link #name}. */
    public static String patternOf(String name) {
        return name.substring(MARK.length());
    }

    /** Returns the id that stands for a pattern's slots among topic ids. */
    public static Uuid id(String pattern) {
        return new Uuid(
                ID_MSB,
                UUID.nameUUIDFromBytes(pattern.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits());
    }

    public static boolean isId(Uuid id) {
        return id.getMostSignificantBits() == ID_MSB;
    }

    /** States in a heartbeat that the member accepts slots once its pattern matches this many topics. */
    public static void accept(Message heartbeat, int threshold) {
        TaggedValues.addInt(heartbeat, FrameReadable.SLOTS_TAG, threshold);
    }

    /** Returns the value from {@link #accept}, or {@link Integer#MAX_VALUE} if the member needs topics. */
    public static int thresholdOf(Message heartbeat) {
        return TaggedValues.findInt(heartbeat, FrameReadable.SLOTS_TAG, Integer.MAX_VALUE);
    }
}
