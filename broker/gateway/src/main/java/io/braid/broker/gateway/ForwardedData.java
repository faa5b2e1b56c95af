package io.braid.broker.gateway;

import io.braid.broker.data.DataService;
import io.braid.broker.data.Sender;
import io.braid.broker.data.Write;
import io.braid.broker.data.WriteResult;
import io.braid.protocol.AppendCondition;
import io.braid.protocol.TaggedValues;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.stream.LeaderEpochTag;
import io.braid.protocol.stream.StreamStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Sends each call to its leader through the gateway, as a ReadKeys, Fetch or Produce request. Thread-safe. */
public final class ForwardedData implements DataService {
    private static final int PRODUCE_VERSION = 13;
    private static final short ACKS_ALL = -1;

    private final InternalRequests requests;

    public ForwardedData(InternalRequests requests) {
        this.requests = requests;
    }

    @Override
    public CompletableFuture<ReadKeysResponse> load(Sender from, ReadKeysRequest request) {
        return send(from, request, KeyApis.VERSION, 0, ReadKeysResponse.class);
    }

    @Override
    public CompletableFuture<FetchResponseData> fetch(Sender from, FetchRequestData request) {
        return send(from, request, FETCH_VERSION, 0, FetchResponseData.class);
    }

    @Override
    public CompletableFuture<List<WriteResult>> append(Sender from, List<Write> writes) {
        ProduceRequestData request = new ProduceRequestData()
                .setAcks(ACKS_ALL)
                .setTimeoutMs(Write.TIMEOUT_MS)
                .setTransactionalId(writes.get(0).transactionalId().orElse(null));
        int sizeBytes = 0;
        for (Write write : writes) {
            TopicProduceData topic = request.topicData().find("", write.topic().id());
            if (topic == null) {
                topic = new TopicProduceData().setTopicId(write.topic().id());
                request.topicData().add(topic);
            }
            topic.partitionData().add(encode(write));
            sizeBytes += write.batch().remaining();
        }
        return send(from, request, PRODUCE_VERSION, sizeBytes, ProduceResponseData.class)
                .thenApply(response -> results(writes, response));
    }

    private <R> CompletableFuture<R> send(Sender from, ApiMessage request, int version, int sizeBytes, Class<R> type) {
        return requests.send(from, request, version, sizeBytes).thenApply(reply -> {
            from.throttle().accept(reply.throttleMs());
            return type.cast(reply.body());
        });
    }

    private static PartitionProduceData encode(Write write) {
        PartitionProduceData data = new PartitionProduceData()
                .setIndex(write.partition())
                .setRecords(MemoryRecords.readableRecords(write.batch().duplicate()));
        write.expectedEnd().ifPresent(offset -> AppendCondition.add(data, offset));
        if (write.expectedEpoch() >= 0) {
            AppendCondition.addEpoch(data, write.expectedEpoch());
        }
        write.expectedVersion().ifPresent(version -> KeyCondition.add(data, version));
        KeyRequirement.add(data, write.keys());
        LeaderEpochTag.add(data, 0);
        return data;
    }

    private static List<WriteResult> results(List<Write> writes, ProduceResponseData response) {
        record Id(Uuid topic, int partition) {}
        Map<Id, WriteResult> byId = new HashMap<>();
        response.responses()
                .forEach(topic -> topic.partitionResponses()
                        .forEach(partition -> byId.put(new Id(topic.topicId(), partition.index()), decode(partition))));
        return writes.stream()
                .map(write -> byId.getOrDefault(
                        new Id(write.topic().id(), write.partition()),
                        WriteResult.failed(Errors.REQUEST_TIMED_OUT, null)))
                .toList();
    }

    private static WriteResult decode(PartitionProduceResponse response) {
        return new WriteResult(
                Errors.forCode(response.errorCode()),
                response.errorMessage(),
                response.recordErrors().isEmpty()
                        ? -1
                        : response.recordErrors().get(0).batchIndex(),
                response.baseOffset(),
                response.logAppendTimeMs(),
                response.logStartOffset(),
                LeaderEpochTag.in(response),
                AppendCondition.endIn(response),
                KeyCondition.versionIn(response),
                StreamStatus.in(response),
                KeyRequirement.unmetIn(response),
                TaggedValues.findLong(response, CommandId.ORIGINAL_TAG),
                TaggedValues.findInt(response, CommandId.DIGEST_TAG, -1));
    }
}
