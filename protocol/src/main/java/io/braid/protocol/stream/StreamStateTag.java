package io.braid.protocol.stream;

import io.braid.protocol.TaggedValues;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;

/**
 * A tagged field of a partition in ListOffsets for the earliest offset. A mirror link sends it empty. The response has a batch
 * without records, which carries the stream's state from before that offset. Stateless.
 */
public final class StreamStateTag {
    public static final int TAG = 10_041;

    private StreamStateTag() {}

    public static void add(Message partition, byte[] batch) {
        TaggedValues.add(partition, TAG, batch);
    }

    public static Optional<byte[]> in(Message partition) {
        return TaggedValues.find(partition, TAG);
    }
}
