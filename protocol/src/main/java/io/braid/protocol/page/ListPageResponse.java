package io.braid.protocol.page;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.message.ListTransactionsResponseData;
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

    /** Creates a page of transactional ids. The error code of the Kafka response marks a partial page, which older clients ignore. */
    public static ListPageResponse ofTransactions(
            List<ListTransactionsResponseData.TransactionState> states, String next, boolean partial) {
        Errors error = partial ? Errors.COORDINATOR_NOT_AVAILABLE : Errors.NONE;
        return new ListPageResponse(
                PageApis.TRANSACTIONS,
                new ListTransactionsResponseData().setTransactionStates(states).setErrorCode(error.code()),
                next);
    }

    /** Returns whether the entries of an unavailable coordinator partition are missing. */
    public boolean partial() {
        return response instanceof ListTransactionsResponseData listed && listed.errorCode() != Errors.NONE.code();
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
