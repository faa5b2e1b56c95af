package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The loaded resume points. The response to a replacement has only an error code.
 */
public final class ResumePointsResponse extends VendorMessage {
    private Errors error = Errors.NONE;
    private List<ResumePoint> points = List.of();
    private RangeSet withOffsets = RangeSet.EMPTY;

    public ResumePointsResponse() {
        super(ScanApis.RESUME_POINTS);
    }

    /**
     * Creates a response.
     *
     * @param points for disjoint subsets of the requested partitions
     * @param withOffsets includes every requested partition that has a committed or pending offset, and possibly its neighbors
     */
    public ResumePointsResponse(Errors error, List<ResumePoint> points, RangeSet withOffsets) {
        this();
        this.error = error;
        this.points = points;
        this.withOffsets = withOffsets;
    }

    public Errors error() {
        return error;
    }

    public List<ResumePoint> points() {
        return points;
    }

    public RangeSet withOffsets() {
        return withOffsets;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeList(points, (to, one) -> one.write(to));
        withOffsets.write(out);
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        points = in.readList(ResumePoint::read);
        withOffsets = RangeSet.read(in);
    }
}
