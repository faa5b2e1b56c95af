package io.braid.perf.devices;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** Encodes the requests of a device and checks the responses. Stateless. */
final class DeviceRequests {
    private static final short PRODUCE_VERSION = 12;
    private static final short API_VERSIONS_VERSION = 3;
    private static final int TIMEOUT_MS = 30_000;

    private DeviceRequests() {}

    /** Returns the frame with which Kafka clients start a connection. */
    static ByteBuffer apiVersions() {
        return frame(
                new ApiVersionsRequestData().setClientSoftwareName("braid-perf").setClientSoftwareVersion("1"),
                API_VERSIONS_VERSION);
    }

    /** Returns a frame with one record and acks=all. It has no producer id, so it can be sent repeatedly. */
    static ByteBuffer produce(String topic, int partition, byte[] value) {
        MemoryRecords records =
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(System.currentTimeMillis(), value));
        PartitionProduceData data =
                new PartitionProduceData().setIndex(partition).setRecords(records);
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData().add(new TopicProduceData().setName(topic).setPartitionData(List.of(data)));
        return frame(request, PRODUCE_VERSION);
    }

    /** Throws the error in a Produce response, if there is one. */
    static void requireSuccess(ByteBuffer frame) {
        ResponseHeader.parse(frame, ApiKeys.PRODUCE.responseHeaderVersion(PRODUCE_VERSION));
        ProduceResponseData response = new ProduceResponseData(new ByteBufferAccessor(frame), PRODUCE_VERSION);
        Errors.forCode(response.responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .get(0)
                        .errorCode())
                .maybeThrow();
    }

    private static ByteBuffer frame(ApiMessage request, short version) {
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), version, "braid-perf-device", 0);
        ByteBuffer body = RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
        return ByteBuffer.allocateDirect(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .flip();
    }
}
