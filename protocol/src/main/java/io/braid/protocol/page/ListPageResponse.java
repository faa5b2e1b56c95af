package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** One page of the Kafka response to a {@link ListPageRequest}. Pages follow the order of the list. */
public final class ListPageResponse extends PageResponse {
    private final KafkaList list;
    private ApiMessage response;
    private String next = "";

    public ListPageResponse(short apiKey) {
        this(apiKey, Errors.NONE);
    }

    public ListPageResponse(short apiKey, Errors error) {
        super(apiKey, error);
        this.list = KafkaList.of(apiKey);
        this.response = list.api().messageType.newResponse();
    }

    /**
     * Creates a successful response.
     *
     * @param next the cursor for the next page, or empty if there is none
     */
    public ListPageResponse(short apiKey, ApiMessage response, String next) {
        this(apiKey);
        this.response = response;
        this.next = next;
    }

    /** Returns the Kafka response. */
    public ApiMessage response() {
        return response;
    }

    public String next() {
        return next;
    }

    @Override
    public String toString() {
        return super.toString() + List.of(response, next);
    }

    @Override
    void encodeBody(ByteWriter out) {
        list.write(out, response);
        out.writeString(next);
    }

    @Override
    void decodeBody(ByteReader in) {
        response = list.read(in, list.api().messageType.newResponse());
        next = in.readString();
    }
}
