package io.braid.protocol.stream;

import java.util.Optional;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * A tagged field of a partition in ListOffsets for the earliest offset. A mirror link sends it empty. The response has a batch
 * without records, which carries the stream's state from before that offset. Stateless.
 */
public final class StreamStateTag {
    public static final int TAG = 10_041;

    private StreamStateTag() {}

    public static void add(Message partition, byte[] batch) {
        partition.unknownTaggedFields().add(new RawTaggedField(TAG, batch));
    }

    public static Optional<byte[]> in(Message partition) {
        for (RawTaggedField field : partition.unknownTaggedFields()) {
            if (field.tag() == TAG) {
                return Optional.of(field.data());
            }
        }
        return Optional.empty();
    }
}
