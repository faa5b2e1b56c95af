package io.braid.broker.operator;

import io.braid.image.TopicImage;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** The partitions that are moving to another shard. Those that are being copied come first. */
public final class DescribeMovesResponse extends OperatorResponse {
    /** The progress of a move that has not begun, or whose leaders did not respond. */
    public static final int UNKNOWN = -1;

    /**
     * One move.
     *
     * @param replicas the replicas of the target shard
     * @param offsets the number of offsets in the partition, or {@link #UNKNOWN}
     * @param offsetsLeft the number of offsets that remain to be copied, or {@link #UNKNOWN}
     */
    public record Move(
            String topic,
            int partition,
            int fromShard,
            int toShard,
            List<Integer> replicas,
            boolean automatic,
            boolean begun,
            long offsets,
            long offsetsLeft) {
        public Move withProgress(long all, long left) {
            return new Move(topic, partition, fromShard, toShard, replicas, automatic, begun, all, left);
        }
    }

    private Uuid topicId = Uuid.ZERO_UUID;
    private int partitionCount;
    private int total;
    private List<Move> moves = List.of();

    public DescribeMovesResponse() {
        super(OperatorApis.DESCRIBE_MOVES);
    }

    public DescribeMovesResponse(Errors error, String message) {
        super(OperatorApis.DESCRIBE_MOVES, error, message);
    }

    public DescribeMovesResponse(Optional<TopicImage> requested, int total, List<Move> moves) {
        this();
        this.topicId = requested.map(TopicImage::id).orElse(Uuid.ZERO_UUID);
        this.partitionCount = requested.map(TopicImage::partitionCount).orElse(0);
        this.total = total;
        this.moves = List.copyOf(moves);
    }

    /** Returns the id of the requested topic, or zero. */
    public Uuid topicId() {
        return topicId;
    }

    /** Returns the partition count of the requested topic, or 0. */
    public int partitionCount() {
        return partitionCount;
    }

    /** Returns the number of moves, including those that the response omits. */
    public int total() {
        return total;
    }

    public List<Move> moves() {
        return moves;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeUuid(topicId);
        out.writeVarint(partitionCount);
        out.writeVarint(total);
        out.writeList(moves, (to, move) -> {
            to.writeString(move.topic());
            to.writeVarint(move.partition());
            to.writeVarint(move.fromShard());
            to.writeVarint(move.toShard());
            to.writeList(move.replicas(), ByteWriter::writeVarint);
            to.writeBoolean(move.automatic());
            to.writeBoolean(move.begun());
            to.writeSigned(move.offsets());
            to.writeSigned(move.offsetsLeft());
        });
    }

    @Override
    void decodeBody(ByteReader in) {
        topicId = in.readUuid();
        partitionCount = in.readVarint();
        total = in.readVarint();
        moves = in.readList(from -> new Move(
                from.readString(),
                from.readVarint(),
                from.readVarint(),
                from.readVarint(),
                from.readList(ByteReader::readVarint),
                from.readBoolean(),
                from.readBoolean(),
                from.readSigned(),
                from.readSigned()));
    }
}
