package io.braid.perf.wire;

import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A Kafka API, the version that the tools use, and the parser of its responses. Immutable. */
public record Api<R>(ApiKeys key, short version, BiFunction<ByteBufferAccessor, Short, R> parser) {
    // Version 12 of Produce and Fetch is the last that uses topic names.
    public static final Api<ProduceResponseData> PRODUCE = of(ApiKeys.PRODUCE, 12, ProduceResponseData::new);
    public static final Api<FetchResponseData> FETCH = of(ApiKeys.FETCH, 12, FetchResponseData::new);
    public static final Api<ListOffsetsResponseData> LIST_OFFSETS =
            of(ApiKeys.LIST_OFFSETS, 6, ListOffsetsResponseData::new);
    public static final Api<InitProducerIdResponseData> INIT_PRODUCER_ID =
            of(ApiKeys.INIT_PRODUCER_ID, 4, InitProducerIdResponseData::new);
    public static final Api<FindCoordinatorResponseData> FIND_COORDINATOR =
            of(ApiKeys.FIND_COORDINATOR, 4, FindCoordinatorResponseData::new);

    public static <R> Api<R> of(ApiKeys key, int version, BiFunction<ByteBufferAccessor, Short, R> parser) {
        return new Api<>(key, (short) version, parser);
    }

    /** Returns an API whose responses the caller parses. */
    public static Api<ByteBuffer> unparsed(ApiKeys key, int version) {
        return of(key, version, (body, unused) -> body.buffer());
    }

    /** Parses the body of a response without copying its records. */
    public R parse(ByteBuffer body) {
        return parser.apply(new ByteBufferAccessor(body), version);
    }

    /** Encodes a request with its length and header into a direct buffer, so that it can be sent repeatedly. */
    public ByteBuffer frame(String clientId, ApiMessage request) {
        RequestHeader header = new RequestHeader(key, version, clientId, 0);
        ByteBuffer body = RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
        return ByteBuffer.allocateDirect(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .flip();
    }
}
