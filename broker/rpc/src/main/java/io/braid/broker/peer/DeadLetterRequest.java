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
    public static final long NO_COPIES = 0;

    private long copiedVersion = NO_COPIES;
    private Uuid topicId = Uuid.ZERO_UUID;
    private int partition;
    private ByteBuffer batch = ByteBuffer.allocate(0);

    public DeadLetterRequest() {
        super(ReplicationApis.DEAD_LETTERS);
    }

    public DeadLetterRequest(Uuid topicId, int partition, ByteBuffer batch, long copiedVersion) {
        this();
        this.copiedVersion = copiedVersion;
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

    /**
     * Returns the metadata version whose erasures the sender has applied to the copied records, or {@link #NO_COPIES}. A leader
     * that knows a later erasure rejects the batch with a retriable error.
     */
    public long copiedVersion() {
        return copiedVersion;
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

    @Override
    protected void encodeExtension(ByteWriter out) {
        if (copiedVersion != NO_COPIES) {
            out.writeLong(copiedVersion);
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        copiedVersion = in.readLong();
    }
}
