package io.braid.broker.feed;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/** Requests a page of the prefix rules that can apply to topics with the request's prefixes, ordered by prefix. */
public final class RulesRequest extends FeedRequest {
    private String after;

    public RulesRequest() {
        this(-1, List.of(), "");
    }

    /** @param after the previous page's cursor, or "" */
    public RulesRequest(int broker, List<String> prefixes, String after) {
        super(FeedApis.RULES, broker, prefixes);
        this.after = after;
    }

    public String after() {
        return after;
    }

    @Override
    void encodeFields(ByteWriter out) {
        out.writeString(after);
    }

    @Override
    void decodeFields(ByteReader in) {
        after = in.readString();
    }
}
