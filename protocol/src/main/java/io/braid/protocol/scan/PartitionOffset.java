package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/**
 * An offset in a partition of the requested topic.
 *
 * @param leaderEpoch the epoch of the record before the offset, or -1 if it is unknown
 */
public record PartitionOffset(int partition, long offset, int leaderEpoch) {
    void write(ByteWriter out) {
        out.writeSigned(partition);
        out.writeSigned(offset);
        out.writeSigned(leaderEpoch);
    }

    static PartitionOffset read(ByteReader in) {
        return new PartitionOffset(in.readSignedInt(), in.readSigned(), in.readSignedInt());
    }
}
