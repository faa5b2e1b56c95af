package io.braid.broker.operator;

import io.braid.image.MirrorState;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** A page of a link's topics. It omits the topics that the caller may not describe. */
public final class MirrorTopicsResponse extends OperatorResponse {
    private List<Topic> topics = List.of();
    private String next = "";

    /** A topic of the link. Its {@code sourceId} is zero if the source has no topic ids. */
    public record Topic(String name, int partitionCount, MirrorState state, Uuid sourceId) {}

    public MirrorTopicsResponse() {
        super(OperatorApis.MIRROR_TOPICS);
    }

    public MirrorTopicsResponse(Errors error, String message) {
        super(OperatorApis.MIRROR_TOPICS, error, message);
    }

    public MirrorTopicsResponse(List<Topic> topics, String next) {
        this();
        this.topics = List.copyOf(topics);
        this.next = next;
    }

    public List<Topic> topics() {
        return topics;
    }

    /** Returns the cursor for the next page, or "" if this page is the last. */
    public String next() {
        return next;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeList(topics, (to, topic) -> {
            to.writeString(topic.name());
            to.writeVarint(topic.partitionCount());
            to.writeByte(topic.state().id());
            to.writeUuid(topic.sourceId());
        });
        out.writeString(next);
    }

    @Override
    void decodeBody(ByteReader in) {
        topics = in.readList(from ->
                new Topic(from.readString(), from.readVarint(), MirrorState.of(from.readByte()), from.readUuid()));
        next = in.readString();
    }
}
