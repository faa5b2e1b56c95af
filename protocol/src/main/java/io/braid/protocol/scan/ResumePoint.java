package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/**
 * States that a group has committed every record of some partitions that precedes a position in each shard.
 *
 * @param exceptions the partitions to which the statement does not apply
 * @param namedExceptions the same for a pattern, whose {@code partitions} are slots
 * @param fences for each position, a log-wide offset from which the group has committed no record; empty if unknown. The
 *     coordinator removes them at the next commit
 */
public record ResumePoint(
        RangeSet partitions,
        List<ShardPosition> positions,
        RangeSet exceptions,
        Matches namedExceptions,
        List<Long> fences) {
    public ResumePoint(RangeSet partitions, List<ShardPosition> positions, RangeSet exceptions) {
        this(partitions, positions, exceptions, Matches.NONE, List.of());
    }

    public ResumePoint withFences(List<Long> offsets) {
        return new ResumePoint(partitions, positions, exceptions, namedExceptions, offsets);
    }

    void write(ByteWriter out) {
        partitions.write(out);
        out.writeList(positions, (to, one) -> one.write(to));
        exceptions.write(out);
        namedExceptions.write(out);
        out.writeList(fences, ByteWriter::writeSigned);
    }

    static ResumePoint read(ByteReader in) {
        return new ResumePoint(
                RangeSet.read(in),
                in.readList(ShardPosition::read),
                RangeSet.read(in),
                Matches.read(in),
                in.readList(ByteReader::readSigned));
    }
}
