package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/**
 * Requests the totals of topics that share a prefix. A broker knows the record and byte counts only of the partitions
 * that it leads, so a client requests a page from one broker and then the same range from the others.
 */
public final class TopicSumsRequest extends VendorMessage {
    private String prefix = "";
    private String separator = "";
    private boolean stored;
    private PartitionCursor from = PartitionCursor.START;
    private PartitionCursor end = PartitionCursor.START;

    public TopicSumsRequest() {
        super(PageApis.TOPIC_SUMS);
    }

    /**
     * Creates a request.
     *
     * @param separator groups topics by the name component between the prefix and this separator; empty for a
     *     single total
     * @param stored whether to include records and bytes, which requires visiting each partition
     * @param from the start of the page
     * @param end the exclusive end of the page, or {@link PartitionCursor#START} to let the broker decide
     */
    public TopicSumsRequest(
            String prefix, String separator, boolean stored, PartitionCursor from, PartitionCursor end) {
        this();
        this.prefix = prefix;
        this.separator = separator;
        this.stored = stored;
        this.from = from;
        this.end = end;
    }

    public String prefix() {
        return prefix;
    }

    public String separator() {
        return separator;
    }

    public boolean stored() {
        return stored;
    }

    public PartitionCursor from() {
        return from;
    }

    public PartitionCursor end() {
        return end;
    }

    @Override
    public TopicSumsRequest duplicate() {
        return new TopicSumsRequest(prefix, separator, stored, from, end);
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(prefix);
        out.writeString(separator);
        out.writeBoolean(stored);
        from.write(out);
        end.write(out);
    }

    @Override
    protected void decode(ByteReader in) {
        prefix = in.readString();
        separator = in.readString();
        stored = in.readBoolean();
        from = PartitionCursor.read(in);
        end = PartitionCursor.read(in);
    }
}
