package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/**
 * Partitions that a pattern matches.
 *
 * @param version a metadata version by which their topics had been created. It orders the topics that have had one name
 */
public record Matches(long version, List<NamedPartition> partitions) {
    public static final Matches NONE = new Matches(0, List.of());

    public Matches in(RangeSet slots) {
        return new Matches(
                version,
                partitions.stream().filter(one -> slots.contains(one.slot())).toList());
    }

    /** Returns the estimated heap usage. */
    public long bytes() {
        return partitions.stream().mapToLong(NamedPartition::bytes).sum();
    }

    void write(ByteWriter out) {
        out.writeBoolean(!equals(NONE));
        if (!equals(NONE)) {
            out.writeSigned(version);
            out.writeList(partitions, (to, one) -> one.write(to));
        }
    }

    static Matches read(ByteReader in) {
        return in.readBoolean() ? new Matches(in.readSigned(), in.readList(NamedPartition::read)) : NONE;
    }
}
