package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The high watermarks in request order, with {@link #UNKNOWN} for partitions that this broker does not lead. */
public final class HighWatermarksResponse extends ReplicationMessage {
    /** The broker does not lead the partition, or does not know yet what earlier leaders committed. */
    public static final long UNKNOWN = -1;

    private Errors error = Errors.NONE;
    private List<PartitionEnd> highWatermarks = List.of();

    public HighWatermarksResponse() {
        super(ReplicationApis.HIGH_WATERMARKS);
    }

    public static HighWatermarksResponse failed(Errors error) {
        HighWatermarksResponse response = new HighWatermarksResponse();
        response.error = error;
        return response;
    }

    public static HighWatermarksResponse of(List<PartitionEnd> highWatermarks) {
        HighWatermarksResponse response = new HighWatermarksResponse();
        response.highWatermarks = List.copyOf(highWatermarks);
        return response;
    }

    public Errors error() {
        return error;
    }

    public List<PartitionEnd> highWatermarks() {
        return highWatermarks;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeList(highWatermarks, (to, end) -> to.writeSigned(end.highWatermark()));
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        highWatermarks = in.readList(from -> PartitionEnd.at(from.readSigned()));
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        if (highWatermarks.stream().anyMatch(end -> end.records() != PartitionEnd.NOT_COUNTED)) {
            highWatermarks.forEach(end -> out.writeSigned(end.records()));
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        highWatermarks = highWatermarks.stream()
                .map(end -> new PartitionEnd(end.highWatermark(), in.readSigned()))
                .toList();
    }
}
