package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.page.PartitionCursor;

/** Requests a page of the partitions in some slots of a pattern, in name order. */
public final class ListMatchesRequest extends VendorMessage {
    private String pattern = "";
    private RangeSet slots = RangeSet.EMPTY;
    private PartitionCursor from = PartitionCursor.START;
    private int maxVisited;

    public ListMatchesRequest() {
        super(ScanApis.LIST_MATCHES);
    }

    /**
     * Creates the message.
     *
     * @param maxVisited the number of partitions to examine, including those that are not selected
     */
    public ListMatchesRequest(String pattern, RangeSet slots, PartitionCursor from, int maxVisited) {
        this();
        this.pattern = pattern;
        this.slots = slots;
        this.from = from;
        this.maxVisited = maxVisited;
    }

    public String pattern() {
        return pattern;
    }

    public RangeSet slots() {
        return slots;
    }

    public PartitionCursor from() {
        return from;
    }

    public int maxVisited() {
        return maxVisited;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(pattern);
        slots.write(out);
        from.write(out);
        out.writeSigned(maxVisited);
    }

    @Override
    protected void decode(ByteReader in) {
        pattern = in.readString();
        slots = RangeSet.read(in);
        from = PartitionCursor.read(in);
        maxVisited = in.readSignedInt();
    }
}
