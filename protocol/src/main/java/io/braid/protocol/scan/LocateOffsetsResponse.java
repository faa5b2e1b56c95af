package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The positions at which a scan must start.
 */
public final class LocateOffsetsResponse extends VendorMessage {
    private Errors error = Errors.NONE;
    private List<ShardPosition> positions = List.of();
    private List<PartitionOffset> ends = List.of();
    private RangeSet invalid = RangeSet.EMPTY;
    private long metadataVersion;

    public LocateOffsetsResponse() {
        super(ScanApis.LOCATE_OFFSETS);
    }

    /**
     * Creates a response.
     *
     * @param error the first error of the topic or of any shard
     * @param positions one per requested shard; the end of the committed log if nothing is unread
     * @param ends with {@code othersAtEnd}, the ends above 0 of the partitions without an offset, in any order
     * @param invalid the partitions whose offset is beyond the end or was truncated; they do not affect the positions
     */
    public LocateOffsetsResponse(
            Errors error, List<ShardPosition> positions, List<PartitionOffset> ends, RangeSet invalid) {
        this();
        this.error = error;
        this.positions = positions;
        this.ends = ends;
        this.invalid = invalid;
    }

    /** Sets a metadata version that has the topics of all batches before the positions. */
    public LocateOffsetsResponse at(long version) {
        metadataVersion = version;
        return this;
    }

    public long metadataVersion() {
        return metadataVersion;
    }

    public Errors error() {
        return error;
    }

    public List<ShardPosition> positions() {
        return positions;
    }

    public List<PartitionOffset> ends() {
        return ends;
    }

    public RangeSet invalid() {
        return invalid;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        out.writeList(positions, (to, one) -> one.write(to));
        out.writeList(ends, (to, one) -> one.write(to));
        invalid.write(out);
        out.writeSigned(metadataVersion);
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        positions = in.readList(ShardPosition::read);
        ends = in.readList(PartitionOffset::read);
        invalid = RangeSet.read(in);
        metadataVersion = in.readSigned();
    }
}
