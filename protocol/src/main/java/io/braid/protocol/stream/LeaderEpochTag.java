package io.braid.protocol.stream;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** A tagged field of a partition in Produce. If a request has it, the response has the leader epoch of its offsets. Stateless. */
public final class LeaderEpochTag {
    public static final int TAG = 10_042;

    private LeaderEpochTag() {}

    public static void add(Message partition, int epoch) {
        partition
                .unknownTaggedFields()
                .add(new RawTaggedField(
                        TAG, ByteBuffer.allocate(Integer.BYTES).putInt(epoch).array()));
    }

    /** Returns the epoch, which is 0 in a request, or -1 if the field is absent. */
    public static int in(Message partition) {
        for (RawTaggedField field : partition.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == Integer.BYTES) {
                return ByteBuffer.wrap(field.data()).getInt();
            }
        }
        return -1;
    }
}
