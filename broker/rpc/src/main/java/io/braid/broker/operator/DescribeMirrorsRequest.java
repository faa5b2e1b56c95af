package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests the status of mirror links. Any broker gathers it from the others. */
public final class DescribeMirrorsRequest extends VendorMessage {
    /** The most partitions of a link that can be listed, in all pages together. */
    public static final int MAX_PARTITIONS = 1_000;

    private String link = "";
    private int from;
    private int maxPartitions;

    /** Requests all links, without partitions. */
    public DescribeMirrorsRequest() {
        super(OperatorApis.DESCRIBE_MIRRORS);
    }

    /**
     * Requests one link with a page of its partitions, most urgent first.
     *
     * @param from the number of partitions to skip
     */
    public DescribeMirrorsRequest(String link, int from, int maxPartitions) {
        this();
        this.link = link;
        this.from = from;
        this.maxPartitions = maxPartitions;
    }

    /** Returns the name of the link, or "" for all links. */
    public String link() {
        return link;
    }

    /** Returns the index of the first partition of the page. */
    public int from() {
        return Math.max(0, Math.min(from, MAX_PARTITIONS));
    }

    /** Returns the index after the last partition of the page. */
    public int to() {
        return link.isEmpty() ? 0 : from() + Math.max(0, Math.min(maxPartitions, MAX_PARTITIONS - from()));
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(link);
        out.writeVarint(from);
        out.writeVarint(maxPartitions);
    }

    @Override
    protected void decode(ByteReader in) {
        link = in.readString();
        from = in.readVarint();
        maxPartitions = in.readVarint();
    }
}
