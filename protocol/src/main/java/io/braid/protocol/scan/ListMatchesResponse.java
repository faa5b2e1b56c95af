package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.page.PartitionCursor;
import org.apache.kafka.common.protocol.Errors;

/** A page of the partitions that a pattern matches. It can be empty although more follow. */
public final class ListMatchesResponse extends VendorMessage {
    private Errors error = Errors.NONE;
    private Matches matches = Matches.NONE;
    private PartitionCursor next = PartitionCursor.START;

    public ListMatchesResponse() {
        super(ScanApis.LIST_MATCHES);
    }

    /**
     * Creates the message.
     *
     * @param next {@link PartitionCursor#START} after the last page
     */
    public ListMatchesResponse(Errors error, Matches matches, PartitionCursor next) {
        this();
        this.error = error;
        this.matches = matches;
        this.next = next;
    }

    public Errors error() {
        return error;
    }

    public Matches matches() {
        return matches;
    }

    public PartitionCursor next() {
        return next;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(error.code());
        matches.write(out);
        next.write(out);
    }

    @Override
    protected void decode(ByteReader in) {
        error = Errors.forCode((short) in.readSigned());
        matches = Matches.read(in);
        next = PartitionCursor.read(in);
    }
}
