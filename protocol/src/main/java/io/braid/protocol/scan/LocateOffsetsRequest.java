package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Requests the position in each shard from which a scan finds every record at or after the given offsets. The broker
 * ignores moved partitions, and partitions of other shards.
 */
public final class LocateOffsetsRequest extends VendorMessage {
    private Uuid topicId = Uuid.ZERO_UUID;
    private RangeSet partitions = RangeSet.EMPTY;
    private List<Integer> shards = List.of();
    private List<PartitionOffset> offsets = List.of();
    private boolean othersAtEnd;
    private boolean readCommitted;
    private Matches listed = Matches.NONE;

    public LocateOffsetsRequest() {
        super(ScanApis.LOCATE_OFFSETS);
    }

    /**
     * Creates a request.
     *
     * @param partitions within a span of {@link ScanApis#LOCATE_PARTITIONS}
     * @param offsets in ascending order of partitions
     * @param othersAtEnd whether a partition without an offset starts at its end instead of its log start offset
     * @param readCommitted whether a partition's end is its last stable offset
     */
    public LocateOffsetsRequest(
            Uuid topicId,
            RangeSet partitions,
            List<Integer> shards,
            List<PartitionOffset> offsets,
            boolean othersAtEnd,
            boolean readCommitted) {
        this();
        this.topicId = topicId;
        this.partitions = partitions;
        this.shards = shards;
        this.offsets = offsets;
        this.othersAtEnd = othersAtEnd;
        this.readCommitted = readCommitted;
    }

    /**
     * Makes the partition numbers of this request and its response indexes into a list. The topic id must be that of
     * {@link PatternSlots}. The response then includes ends of 0, and reports partitions that scans omit as invalid.
     */
    public LocateOffsetsRequest listing(Matches matches) {
        listed = matches;
        return this;
    }

    public List<NamedPartition> listed() {
        return listed.partitions();
    }

    public Uuid topicId() {
        return topicId;
    }

    public RangeSet partitions() {
        return partitions;
    }

    public List<Integer> shards() {
        return shards;
    }

    public List<PartitionOffset> offsets() {
        return offsets;
    }

    public boolean othersAtEnd() {
        return othersAtEnd;
    }

    public boolean readCommitted() {
        return readCommitted;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeUuid(topicId);
        partitions.write(out);
        out.writeList(shards, ByteWriter::writeVarint);
        out.writeList(offsets, (to, one) -> one.write(to));
        out.writeBoolean(othersAtEnd);
        out.writeBoolean(readCommitted);
        listed.write(out);
    }

    @Override
    protected void decode(ByteReader in) {
        topicId = in.readUuid();
        partitions = RangeSet.read(in);
        shards = in.readList(ByteReader::readVarint);
        offsets = in.readList(PartitionOffset::read);
        othersAtEnd = in.readBoolean();
        readCommitted = in.readBoolean();
        listed = Matches.read(in);
    }
}
