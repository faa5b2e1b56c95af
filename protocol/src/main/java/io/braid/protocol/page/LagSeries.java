package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/**
 * The lag history of a group.
 *
 * @param fromMs the time of the first sample
 * @param stepMs the interval between samples
 * @param lags the lag in records, or {@link #UNKNOWN}
 */
public record LagSeries(long fromMs, int stepMs, List<Long> lags) {
    public static final long UNKNOWN = -1;
    public static final LagSeries NONE = new LagSeries(0, 0, List.of());

    public LagSeries {
        lags = List.copyOf(lags);
    }

    void write(ByteWriter out) {
        out.writeVarlong(fromMs);
        out.writeVarint(stepMs);
        out.writeList(lags, ByteWriter::writeSigned);
    }

    static LagSeries read(ByteReader in) {
        return new LagSeries(in.readVarlong(), in.readVarint(), in.readList(ByteReader::readSigned));
    }
}
