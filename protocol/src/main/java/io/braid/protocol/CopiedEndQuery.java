package io.braid.protocol;

import org.apache.kafka.common.protocol.Message;

/**
 * An empty tagged field of a partition in a ListOffsets request for the latest offset. It requests the offset after the
 * last batch that a mirror link has copied instead. A broker that knows the field repeats it in its response.
 */
public final class CopiedEndQuery {
    public static final int TAG = 10_013;

    private CopiedEndQuery() {}

    public static void addTo(Message partition) {
        TaggedValues.add(partition, TAG, new byte[0]);
    }

    public static boolean isIn(Message partition) {
        return TaggedValues.find(partition, TAG).isPresent();
    }
}
