package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/**
 * Requests the deletion of all topics with a prefix, except internal topics and those that the caller may not delete.
 * If the time limit is reached, the response contains a cursor to continue from.
 */
public final class DeletePrefixRequest extends VendorMessage {
    private String prefix = "";
    private String after = "";
    private int maxMs;

    public DeletePrefixRequest() {
        super(PageApis.DELETE_TOPICS);
    }

    /**
     * Creates a request.
     *
     * @param prefix must not be empty
     * @param after only topics after this name are deleted; empty for all
     * @param maxMs the time after which no further deletions are started
     */
    public DeletePrefixRequest(String prefix, String after, int maxMs) {
        this();
        this.prefix = prefix;
        this.after = after;
        this.maxMs = maxMs;
    }

    public String prefix() {
        return prefix;
    }

    public String after() {
        return after;
    }

    public int maxMs() {
        return maxMs;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(prefix);
        out.writeString(after);
        out.writeVarint(maxMs);
    }

    @Override
    protected void decode(ByteReader in) {
        prefix = in.readString();
        after = in.readString();
        maxMs = in.readVarint();
    }
}
