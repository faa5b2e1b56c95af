package io.braid.protocol.stream;

import io.braid.protocol.TaggedValues;
import org.apache.kafka.common.protocol.Message;

/** A tagged field of a partition in Produce. If a request has it, the response has the leader epoch of its offsets. Stateless. */
public final class LeaderEpochTag {
    public static final int TAG = 10_042;

    private LeaderEpochTag() {}

    public static void add(Message partition, int epoch) {
        TaggedValues.addInt(partition, TAG, epoch);
    }

    /** Returns the epoch, which is 0 in a request, or -1 if the field is absent. */
    public static int in(Message partition) {
        return TaggedValues.findInt(partition, TAG, -1);
    }
}
