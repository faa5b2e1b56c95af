package io.braid.broker.share;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/** The totals of a group, or of one topic in a group. */
public record NamedTotals(String name, QueueTotals totals) {
    public static void write(ByteWriter out, NamedTotals named) {
        out.writeString(named.name);
        named.totals.write(out);
    }

    public static NamedTotals read(ByteReader in) {
        return new NamedTotals(in.readString(), QueueTotals.read(in));
    }
}
