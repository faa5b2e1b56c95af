package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Appends one idempotent batch to a partition of a dead-letter topic that the receiver leads. */
public final class DeadLetterRequest extends ReplicationMessage {
    private Uuid topicId = Uuid.ZERO_UUID;
    private int partition;
    private ByteBuffer batch = ByteBuffer.allocate(0);

    public DeadLetterRequest() {
        super(ReplicationApis.DEAD_LETTERS);
    }

    public DeadLetterRequest(Uuid topicId, int partition, ByteBuffer batch) {
        this();
        this.topicId = topicId;
        this.partition = partition;
        this.batch = batch;
    }

    public Uuid topicId() {
        return topicId;
    }

    public int partition() {
        return partition;
    }

    /** Returns the batch. In a received request, it references the frame. */
    public ByteBuffer batch() {
        return batch.slice();
    }

    @Override
    List<FetchedRecords> payloads() {
        return List.of(FetchedRecords.of(List.of(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(batch)))));
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeUuid(topicId);
        out.writeVarint(partition);
        out.writeVarint(batch.remaining());
    }

    @Override
    protected void decode(ByteReader in) {
        topicId = in.readUuid();
        partition = in.readVarint();
        batch = readPayloadBuffer(in.readVarint());
    }
}
