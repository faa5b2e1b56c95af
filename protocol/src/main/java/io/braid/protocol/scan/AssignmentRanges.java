package io.braid.protocol.scan;

import io.braid.protocol.FrameReadable;
import io.braid.protocol.TaggedValues;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Message;

/**
 * A tagged field of ConsumerGroupHeartbeat that carries partitions as ranges: the owned partitions in a request, and the
 * assignment in a response. Kafka's field is then null, which means "unchanged" to a node that skips the tag.
 *
 * <p>An empty field only announces support. A coordinator adds the field to its response if, and only if, the request
 * had it, so a member always learns whether its ranges were understood. Stateless.
 */
public final class AssignmentRanges {
    private AssignmentRanges() {}

    public static boolean isSupportedBy(Message message) {
        return TaggedValues.find(message, FrameReadable.RANGES_TAG).isPresent();
    }

    /** Adds an empty field, unless the message has the field already. */
    public static <M extends Message> M announce(M message) {
        if (!isSupportedBy(message)) {
            TaggedValues.add(message, FrameReadable.RANGES_TAG, new byte[0]);
        }
        return message;
    }

    /** Adds the field to a message that does not have it. */
    public static void add(Message message, Map<Uuid, RangeSet> partitions) {
        ByteWriter out = new ByteWriter();
        out.writeVarint(partitions.size());
        partitions.forEach((topicId, ranges) -> {
            out.writeUuid(topicId);
            ranges.write(out);
        });
        TaggedValues.add(message, FrameReadable.RANGES_TAG, out.toByteArray());
    }

    /**
     * Returns the partitions in topic id order, or empty if the field is absent or only announces support.
     *
     * @throws MalformedException if the field is invalid
     */
    public static Optional<Map<Uuid, RangeSet>> of(Message message) {
        return TaggedValues.find(message, FrameReadable.RANGES_TAG)
                .filter(bytes -> bytes.length > 0)
                .map(ByteReader::new)
                .map(AssignmentRanges::read);
    }

    private static Map<Uuid, RangeSet> read(ByteReader in) {
        Map<Uuid, RangeSet> partitions = new TreeMap<>();
        for (int topics = in.readVarint(); topics != 0; topics--) {
            Uuid topicId = in.readUuid();
            if (partitions.put(topicId, RangeSet.read(in)) != null) {
                throw new MalformedException("topic " + topicId + " is listed twice");
            }
        }
        return partitions;
    }
}
