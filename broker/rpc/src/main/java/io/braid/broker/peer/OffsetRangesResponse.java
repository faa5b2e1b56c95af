package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/** One range for each partition of an {@link OffsetRangesRequest}, in order. */
public final class OffsetRangesResponse extends ReplicationMessage {
    private List<Range> ranges = List.of();

    /** The offsets from which a consumer can continue, with both ends included. */
    public record Range(long logStartOffset, long highWatermark) {
        /** The range of a partition that the broker does not lead. */
        public static final Range UNKNOWN = new Range(-1, -1);

        public boolean isKnown() {
            return highWatermark >= 0;
        }
    }

    public OffsetRangesResponse() {
        super(ReplicationApis.OFFSET_RANGES);
    }

    public OffsetRangesResponse(List<Range> ranges) {
        this();
        this.ranges = List.copyOf(ranges);
    }

    public List<Range> ranges() {
        return ranges;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeList(ranges, (to, range) -> {
            to.writeSigned(range.logStartOffset());
            to.writeSigned(range.highWatermark());
        });
    }

    @Override
    protected void decode(ByteReader in) {
        ranges = in.readList(from -> new Range(from.readSigned(), from.readSigned()));
    }
}
