package io.braid.protocol.fetch;

import io.braid.protocol.TaggedValues;
import org.apache.kafka.common.protocol.Message;

/**
 * A tagged field of a partition in a Fetch response: the last offset that a forced election has given up. Any gap up to it may
 * be a loss. A leader omits the field once the fetch offset is beyond it. A ListOffsets response has the field
 * if the request has it. Stateless.
 */
public final class GivenUpTag {
    public static final int TAG = 10_056;

    private GivenUpTag() {}

    public static void add(Message partition, long lastOffset) {
        TaggedValues.addLong(partition, TAG, lastOffset);
    }

    /** Returns -1 if the field is absent. */
    public static long in(Message partition) {
        return TaggedValues.findLong(partition, TAG).orElse(-1);
    }
}
