package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import org.apache.kafka.common.protocol.ApiMessage;

/** Wraps a Kafka list request to get one page of its response. {@link KafkaList#of} determines the Kafka API. */
public final class ListPageRequest extends VendorMessage {
    private final KafkaList list;
    private String after = "";
    private ApiMessage request;

    /**
     * Creates an empty request to decode into.
     *
     * @param apiKey a key from {@link PageApis}
     */
    public ListPageRequest(short apiKey) {
        super(apiKey);
        this.list = KafkaList.of(apiKey);
        this.request = list.api().messageType.newRequest();
    }

    /**
     * Creates a request.
     *
     * @param after the cursor from the previous page, or empty for the first page
     * @param request the Kafka request
     */
    public ListPageRequest(short apiKey, String after, ApiMessage request) {
        this(apiKey);
        this.after = after;
        this.request = request;
    }

    public String after() {
        return after;
    }

    public ApiMessage request() {
        return request;
    }

    @Override
    public ListPageRequest duplicate() {
        return new ListPageRequest(apiKey(), after, request);
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(after);
        list.write(out, request);
    }

    @Override
    protected void decode(ByteReader in) {
        after = in.readString();
        request = list.read(in, list.api().messageType.newRequest());
    }
}
