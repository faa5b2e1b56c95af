package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Requests one operation on the queues of shards that the receiver leads. */
public final class LedQueuesRequest extends ReplicationMessage {
    private String clusterId = "";
    private Operation operation = Operation.GROUPS;
    private String group = "";
    private List<Shard> shards = List.of();

    /** The names are part of the format. */
    public enum Operation {
        /** Lists the first groups whose ids do not sort before {@link #group}. */
        GROUPS,
        DESCRIBE,
        DESCRIBE_WITH_DETAILS,
        RESET,
        DELETE,
        REDRIVE
    }

    /**
     * The arguments for one shard.
     *
     * @param topics empty for all topics
     * @param starts the new start offsets of a reset
     */
    public record Shard(int id, List<Uuid> topics, List<Start> starts) {}

    /** The new start offset of a queue. */
    public record Start(Uuid topicId, int partition, long offset) {}

    public LedQueuesRequest() {
        super(ReplicationApis.LED_QUEUES);
    }

    public LedQueuesRequest(String clusterId, Operation operation, String group, List<Shard> shards) {
        this();
        this.clusterId = clusterId;
        this.operation = operation;
        this.group = group;
        this.shards = List.copyOf(shards);
    }

    /** Returns the sender's cluster id. Requests from other clusters are rejected. */
    public String clusterId() {
        return clusterId;
    }

    public Operation operation() {
        return operation;
    }

    public String group() {
        return group;
    }

    public List<Shard> shards() {
        return shards;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeString(operation.name());
        out.writeString(group);
        out.writeList(shards, (to, shard) -> {
            to.writeVarint(shard.id());
            to.writeList(shard.topics(), ByteWriter::writeUuid);
            to.writeList(shard.starts(), LedQueuesRequest::writeStart);
        });
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        String name = in.readString();
        operation = Arrays.stream(Operation.values())
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new MalformedException("unknown queue operation " + name));
        group = in.readString();
        shards = in.readList(from -> new Shard(
                from.readVarint(), from.readList(ByteReader::readUuid), from.readList(LedQueuesRequest::readStart)));
    }

    private static void writeStart(ByteWriter out, Start start) {
        out.writeUuid(start.topicId());
        out.writeVarint(start.partition());
        out.writeSigned(start.offset());
    }

    private static Start readStart(ByteReader in) {
        return new Start(in.readUuid(), in.readVarint(), in.readSigned());
    }
}
