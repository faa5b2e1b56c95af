package io.braid.broker.feed;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/**
 * Requests a page of topics in name order. A reader keeps {@code afterVersion} for all pages, and then continues from
 * the version of the first page. It receives OFFSET_OUT_OF_RANGE if the broker no longer knows the changes.
 */
public final class TopicChangesRequest extends FeedRequest {
    /** The version that requests all topics. */
    public static final long ALL = -1;

    private long afterVersion;
    private String after;

    public TopicChangesRequest() {
        this(-1, List.of(), ALL, "");
    }

    /** @param after the previous page's cursor, or "" */
    public TopicChangesRequest(int broker, List<String> prefixes, long afterVersion, String after) {
        super(FeedApis.TOPIC_CHANGES, broker, prefixes);
        this.afterVersion = afterVersion;
        this.after = after;
    }

    public long afterVersion() {
        return afterVersion;
    }

    public String after() {
        return after;
    }

    @Override
    void encodeFields(ByteWriter out) {
        out.writeLong(afterVersion);
        out.writeString(after);
    }

    @Override
    void decodeFields(ByteReader in) {
        afterVersion = in.readLong();
        after = in.readString();
    }
}
