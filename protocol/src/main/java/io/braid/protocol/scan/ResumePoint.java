package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/**
 * States that a group has committed every record of some partitions that precedes a position in each shard.
 *
 * @param exceptions the partitions to which the statement does not apply
 */
public record ResumePoint(RangeSet partitions, List<ShardPosition> positions, RangeSet exceptions) {
    void write(ByteWriter out) {
        partitions.write(out);
        out.writeList(positions, (to, one) -> one.write(to));
        exceptions.write(out);
    }

    static ResumePoint read(ByteReader in) {
        return new ResumePoint(RangeSet.read(in), in.readList(ShardPosition::read), RangeSet.read(in));
    }
}
