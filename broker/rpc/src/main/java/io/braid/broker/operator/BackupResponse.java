package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The restore points that were created, listed, verified or held. */
public final class BackupResponse extends OperatorResponse {
    /**
     * A restore point. Its counts are -1 if its description is unreadable.
     *
     * @param bytes the stored size of all objects that a restore reads, most of which it shares with other points
     */
    public record Point(String id, String clusterId, long timeMs, int topics, long bytes, Marks marks) {
        public Point(String id, String clusterId, long timeMs, int topics, long bytes) {
            this(id, clusterId, timeMs, topics, bytes, new Marks(false, List.of(), -1));
        }

        public Point with(Marks other) {
            return new Point(id, clusterId, timeMs, topics, bytes, other);
        }
    }

    /**
     * The properties of a point that can change.
     *
     * @param heldUntilMs the end of the longest hold, {@link Long#MAX_VALUE} if it has no end, or -1 without holds
     */
    public record Marks(boolean damaged, List<String> holds, long heldUntilMs) {}

    private List<Point> points = List.of();

    public BackupResponse(short apiKey, List<Point> points) {
        super(apiKey);
        this.points = List.copyOf(points);
    }

    public BackupResponse(short apiKey, Errors error, String message) {
        super(apiKey, error, message);
    }

    /** Returns the points, oldest first. */
    public List<Point> points() {
        return points;
    }

    @Override
    void encodeBody(ByteWriter out) {
        out.writeList(points, (to, point) -> {
            to.writeString(point.id());
            to.writeString(point.clusterId());
            to.writeSigned(point.timeMs());
            to.writeSigned(point.topics());
            to.writeSigned(point.bytes());
        });
    }

    @Override
    void decodeBody(ByteReader in) {
        points = in.readList(from -> new Point(
                from.readString(), from.readString(), from.readSigned(), from.readSignedInt(), from.readSigned()));
    }

    @Override
    protected void encodeExtension(ByteWriter out) {
        for (Point point : points) {
            out.writeBoolean(point.marks().damaged());
            out.writeList(point.marks().holds(), ByteWriter::writeString);
            out.writeLong(point.marks().heldUntilMs());
        }
    }

    @Override
    protected void decodeExtension(ByteReader in) {
        points = points.stream()
                .map(point ->
                        point.with(new Marks(in.readBoolean(), in.readList(ByteReader::readString), in.readLong())))
                .toList();
    }
}
