package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/** Passes restored batches to their partitions' leader, or restored offsets to their groups' coordinator. */
public final class RestoreWriteRequest extends ReplicationMessage {

    /**
     * Batches that are appended only if the partition ends at {@code fromOffset}.
     *
     * @param minEndOffset the offset to which the partition is extended if the batches end earlier
     * @param leaderEpoch the partition's epoch in the restore point if the batches keep their epochs, otherwise -1
     */
    public record Chunk(
            Uuid topicId,
            int partition,
            long fromOffset,
            long logStartOffset,
            long minEndOffset,
            int leaderEpoch,
            ByteBuffer batches) {
        /** Returns a chunk that changes nothing, to learn a partition's position. */
        public static Chunk query(Uuid topicId, int partition) {
            return new Chunk(topicId, partition, 0, 0, 0, -1, ByteBuffer.allocate(0));
        }

        private static void write(ByteWriter out, Chunk chunk) {
            out.writeUuid(chunk.topicId);
            out.writeVarint(chunk.partition);
            out.writeVarlong(chunk.fromOffset);
            out.writeVarlong(chunk.logStartOffset);
            out.writeVarlong(chunk.minEndOffset);
            out.writeSigned(chunk.leaderEpoch);
            out.writeBytes(Utils.toArray(chunk.batches));
        }

        private static Chunk read(ByteReader in) {
            return new Chunk(
                    in.readUuid(),
                    in.readVarint(),
                    in.readVarlong(),
                    in.readVarlong(),
                    in.readVarlong(),
                    in.readSignedInt(),
                    ByteBuffer.wrap(in.readBytes()));
        }
    }

    /** A group's offset, with the topic's id in the running cluster. */
    public record GroupOffset(String groupId, Uuid topicId, int partition, long offset, String metadata) {
        private static void write(ByteWriter out, GroupOffset one) {
            out.writeString(one.groupId);
            out.writeUuid(one.topicId);
            out.writeVarint(one.partition);
            out.writeSigned(one.offset);
            out.writeString(one.metadata);
        }

        private static GroupOffset read(ByteReader in) {
            return new GroupOffset(in.readString(), in.readUuid(), in.readVarint(), in.readSigned(), in.readString());
        }
    }

    private String clusterId = "";
    private long restoreId;
    private long imageVersion;
    private List<Chunk> chunks = List.of();
    private List<GroupOffset> offsets = List.of();

    public RestoreWriteRequest() {
        super(ReplicationApis.RESTORE_WRITE);
    }

    public RestoreWriteRequest(
            String clusterId, long restoreId, long imageVersion, List<Chunk> chunks, List<GroupOffset> offsets) {
        this();
        this.clusterId = clusterId;
        this.restoreId = restoreId;
        this.imageVersion = imageVersion;
        this.chunks = chunks;
        this.offsets = offsets;
    }

    public String clusterId() {
        return clusterId;
    }

    public long restoreId() {
        return restoreId;
    }

    /** Returns the version of the sender's metadata, which the receiver must have reached. */
    public long imageVersion() {
        return imageVersion;
    }

    public List<Chunk> chunks() {
        return chunks;
    }

    public List<GroupOffset> offsets() {
        return offsets;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(clusterId);
        out.writeLong(restoreId);
        out.writeLong(imageVersion);
        out.writeList(chunks, Chunk::write);
        out.writeList(offsets, GroupOffset::write);
    }

    @Override
    protected void decode(ByteReader in) {
        clusterId = in.readString();
        restoreId = in.readLong();
        imageVersion = in.readLong();
        chunks = in.readList(Chunk::read);
        offsets = in.readList(GroupOffset::read);
    }
}
