package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import org.apache.kafka.common.protocol.ApiMessage;

/** Wraps a Kafka list request to get one page of its response. {@link PageApis#kafkaOf} determines the Kafka API. */
public final class ListPageRequest extends VendorMessage {
    private final KafkaList list;
    private String after = "";
    private ApiMessage question;

    /**
     * Creates an empty request to decode into.
     *
     * @param apiKey a key from {@link PageApis}
     */
    public ListPageRequest(short apiKey) {
        super(apiKey);
        this.list = PageApis.kafkaOf(apiKey);
        this.question = list.api().messageType.newRequest();
    }

    /**
     * Creates a request.
     *
     * @param after the cursor from the previous page, or empty for the first page
     * @param question the Kafka request
     */
    public ListPageRequest(short apiKey, String after, ApiMessage question) {
        this(apiKey);
        this.after = after;
        this.question = question;
    }

    public String after() {
        return after;
    }

    public ApiMessage question() {
        return question;
    }

    @Override
    public ListPageRequest duplicate() {
        return new ListPageRequest(apiKey(), after, question);
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(after);
        list.write(out, question);
    }

    @Override
    protected void decode(ByteReader in) {
        after = in.readString();
        question = list.read(in, list.api().messageType.newRequest());
    }
}
