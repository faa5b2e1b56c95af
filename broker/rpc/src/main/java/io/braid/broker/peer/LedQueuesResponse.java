package io.braid.broker.peer;

import io.braid.broker.share.QueueStatus;
import io.braid.broker.share.QueueStatusCodec;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.ApiError;

/** The result of a {@link LedQueuesRequest}: the shards that failed, and the combined result of the others. */
public final class LedQueuesResponse extends ReplicationMessage {
    private String group = "";
    private List<Failure> failures = List.of();
    private List<String> groups = List.of();
    private List<QueueStatus> queues = List.of();
    private List<Uuid> deletedTopics = List.of();
    private long redriven;

    /** A shard that did not perform the operation. */
    public record Failure(int shardId, ApiError error) {}

    public LedQueuesResponse() {
        super(ReplicationApis.LED_QUEUES);
    }

    public LedQueuesResponse(
            String group,
            List<Failure> failures,
            Collection<String> groups,
            List<QueueStatus> queues,
            Collection<Uuid> deletedTopics,
            long redriven) {
        this();
        this.group = group;
        this.failures = List.copyOf(failures);
        this.groups = List.copyOf(groups);
        this.queues = List.copyOf(queues);
        this.deletedTopics = List.copyOf(deletedTopics);
        this.redriven = redriven;
    }

    /** Returns a response in which all shards of a request have failed. */
    public static LedQueuesResponse failed(LedQueuesRequest request, ApiError error) {
        LedQueuesResponse response = new LedQueuesResponse();
        response.failures = request.shards().stream()
                .map(shard -> new Failure(shard.id(), error))
                .toList();
        return response;
    }

    public List<Failure> failures() {
        return failures;
    }

    public List<String> groups() {
        return groups;
    }

    public List<QueueStatus> queues() {
        return queues;
    }

    public List<Uuid> deletedTopics() {
        return deletedTopics;
    }

    public long redriven() {
        return redriven;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(group);
        out.writeList(failures, (to, failure) -> {
            to.writeVarint(failure.shardId());
            to.writeInt16(failure.error().error().code());
            to.writeString(failure.error().messageWithFallback());
        });
        out.writeList(groups, ByteWriter::writeString);
        out.writeList(queues, QueueStatusCodec::write);
        out.writeList(deletedTopics, ByteWriter::writeUuid);
        out.writeVarlong(redriven);
    }

    @Override
    protected void decode(ByteReader in) {
        group = in.readString();
        failures =
                in.readList(from -> new Failure(from.readVarint(), new ApiError(from.readInt16(), from.readString())));
        groups = in.readList(ByteReader::readString);
        queues = in.readList(from -> QueueStatusCodec.read(from, group));
        deletedTopics = in.readList(ByteReader::readUuid);
        redriven = in.readVarlong();
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        List<Boolean> counted = queues.stream()
                .flatMap(queue -> queue.stuck().stream())
                .map(QueueStatus.StuckKey::counted)
                .toList();
        if (counted.contains(true)) {
            counted.forEach(out::writeBoolean);
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        queues = queues.stream()
                .map(queue -> queue.withStuck(queue.stuck().stream()
                        .map(key -> key.withWaiting(key.waiting(), in.readBoolean()))
                        .toList()))
                .toList();
    }
}
