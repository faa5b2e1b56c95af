package io.braid.broker.peer;

import io.braid.image.Location;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/** Appends to the copy that a partition move fills, or only asks a shard's leader for the offsets of a copy. */
public final class MoveRequest extends ReplicationMessage {
    /**
     * The next batches of a partition.
     *
     * @param round a number that increases with each request, so that the target ignores delayed ones
     * @param fromOffset the offset at which the copy must end
     * @param endOffset the offset at which it ends afterward
     * @param mirroredEnd the offset below which a mirror link wrote the batches
     * @param leaderEpoch the partition's leader epoch
     * @param flush whether the target must fsync its log before it responds
     * @param handover present if the source has paused its writes and has no further batches
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Chunk(
            long round,
            long fromOffset,
            long endOffset,
            long logStartOffset,
            long mirroredEnd,
            int leaderEpoch,
            byte[] batches,
            boolean flush,
            Optional<Handover> handover) {
        private Chunk with(List<Sequences> sequences) {
            return new Chunk(
                    round,
                    fromOffset,
                    endOffset,
                    logStartOffset,
                    mirroredEnd,
                    leaderEpoch,
                    batches,
                    flush,
                    handover.map(last -> new Handover(last.writers(), last.state(), sequences)));
        }
    }

    /** The producers of the partition's open transactions, the state of its queues, and its recent sequences. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Handover(List<Writer> writers, byte[] state, List<Sequences> sequences) {}

    /** The sequences of a producer that the partition has appended without a gap. */
    public record Sequences(long producerId, short epoch, int first, int last) {}

    public record Writer(String transactionalId, long producerId, short producerEpoch) {}

    private Uuid topicId = Uuid.ZERO_UUID;
    private Location location = new Location(0, 0);
    private Optional<Chunk> chunk = Optional.empty();

    public MoveRequest() {
        super(ReplicationApis.MOVE);
    }

    public MoveRequest(Uuid topicId, Location location, Optional<Chunk> chunk) {
        this();
        this.topicId = topicId;
        this.location = location;
        this.chunk = chunk;
    }

    public Uuid topicId() {
        return topicId;
    }

    public Location location() {
        return location;
    }

    public Optional<Chunk> chunk() {
        return chunk;
    }

    @Override
    List<FetchedRecords> payloads() {
        return Stream.of(
                        chunk.map(Chunk::batches),
                        chunk.flatMap(Chunk::handover).map(Handover::state))
                .flatMap(Optional::stream)
                .filter(bytes -> bytes.length > 0)
                .map(bytes -> FetchedRecords.of(List.of(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(bytes)))))
                .toList();
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeUuid(topicId);
        out.writeVarint(location.shardId());
        out.writeVarint(location.storedAs());
        out.writeBoolean(chunk.isPresent());
        chunk.ifPresent(present -> write(out, present));
    }

    private static void write(ByteWriter out, Chunk chunk) {
        out.writeVarlong(chunk.round());
        out.writeVarlong(chunk.fromOffset());
        out.writeVarlong(chunk.endOffset());
        out.writeVarlong(chunk.logStartOffset());
        out.writeVarlong(chunk.mirroredEnd());
        out.writeVarint(chunk.leaderEpoch());
        out.writeVarint(chunk.batches().length);
        out.writeBoolean(chunk.flush());
        out.writeBoolean(chunk.handover().isPresent());
        chunk.handover().ifPresent(handover -> {
            out.writeList(handover.writers(), (to, writer) -> {
                to.writeString(writer.transactionalId());
                to.writeVarlong(writer.producerId());
                to.writeVarint(writer.producerEpoch());
            });
            out.writeVarint(handover.state().length);
        });
    }

    @Override
    protected void decode(ByteReader in) {
        topicId = in.readUuid();
        location = new Location(in.readVarint(), in.readVarint());
        chunk = in.readBoolean() ? Optional.of(readChunk(in)) : Optional.empty();
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        List<Sequences> carried =
                chunk.flatMap(Chunk::handover).map(Handover::sequences).orElse(List.of());
        if (!carried.isEmpty()) {
            out.writeList(carried, (to, sequences) -> {
                to.writeVarlong(sequences.producerId());
                to.writeSigned(sequences.epoch());
                to.writeVarint(sequences.first());
                to.writeVarint(sequences.last());
            });
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        List<Sequences> carried = in.readList(from ->
                new Sequences(from.readVarlong(), (short) from.readSigned(), from.readVarint(), from.readVarint()));
        chunk = chunk.map(present -> present.with(carried));
    }

    private Chunk readChunk(ByteReader in) {
        return new Chunk(
                in.readVarlong(),
                in.readVarlong(),
                in.readVarlong(),
                in.readVarlong(),
                in.readVarlong(),
                in.readVarint(),
                copyPayload(in),
                in.readBoolean(),
                in.readBoolean() ? Optional.of(readHandover(in)) : Optional.empty());
    }

    /** Copies the bytes, because the shard may still use them after the request has timed out. */
    private byte[] copyPayload(ByteReader in) {
        return Utils.toArray(readPayloadBuffer(in.readVarint()));
    }

    private Handover readHandover(ByteReader in) {
        return new Handover(
                in.readList(from -> new Writer(from.readString(), from.readVarlong(), (short) from.readVarint())),
                copyPayload(in),
                List.of());
    }
}
