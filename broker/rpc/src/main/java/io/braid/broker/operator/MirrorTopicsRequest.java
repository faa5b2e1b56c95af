package io.braid.broker.operator;

import io.braid.controller.MirrorCodecs;
import io.braid.image.TopicScope;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;

/** Requests a page of the topics that a link created, including promoted ones, in name order. */
public final class MirrorTopicsRequest extends VendorMessage {
    private String link = "";
    private TopicScope scope = TopicScope.ALL;
    private String after = "";

    public MirrorTopicsRequest() {
        super(OperatorApis.MIRROR_TOPICS);
    }

    /** @param after {@link MirrorTopicsResponse#next} of the previous page, or "" for the first page */
    public MirrorTopicsRequest(String link, TopicScope scope, String after) {
        this();
        this.link = link;
        this.scope = scope;
        this.after = after;
    }

    public String link() {
        return link;
    }

    public TopicScope scope() {
        return scope;
    }

    public String after() {
        return after;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(link);
        MirrorCodecs.writeScope(out, scope);
        out.writeString(after);
    }

    @Override
    protected void decode(ByteReader in) {
        link = in.readString();
        scope = MirrorCodecs.readScope(in);
        after = in.readString();
    }
}
