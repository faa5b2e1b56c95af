package io.braid.perf.devices;

import io.braid.perf.wire.Api;
import io.braid.perf.wire.Requests;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ResponseHeader;

/** Encodes the requests of a device and checks the responses. Stateless. */
final class DeviceRequests {
    private static final String CLIENT_ID = "braid-perf-device";

    private DeviceRequests() {}

    /** Returns the frame with which Kafka clients start a connection. */
    static ByteBuffer apiVersions() {
        var request =
                new ApiVersionsRequestData().setClientSoftwareName("braid-perf").setClientSoftwareVersion("1");
        return Api.unparsed(ApiKeys.API_VERSIONS, 3).frame(CLIENT_ID, request);
    }

    /** Returns a frame with one record and acks=all. It has no producer id, so it can be sent repeatedly. */
    static ByteBuffer produce(String topic, int partition, byte[] value) {
        MemoryRecords records =
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(System.currentTimeMillis(), value));
        var request = Requests.produce(List.of(new TopicPartition(topic, partition)), i -> records);
        return Api.PRODUCE.frame(CLIENT_ID, request);
    }

    /** Throws the error in a Produce response, if there is one. */
    static void requireSuccess(ByteBuffer frame) {
        ResponseHeader.parse(frame, ApiKeys.PRODUCE.responseHeaderVersion(Api.PRODUCE.version()));
        var topic = Api.PRODUCE.parse(frame).responses().iterator().next();
        Errors.forCode(topic.partitionResponses().get(0).errorCode()).maybeThrow();
    }
}
