package io.braid.broker.operator;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The restore points that were created, listed or verified. */
public final class BackupResponse extends OperatorResponse {
    /**
     * A restore point. Its counts are -1 if its description is unreadable.
     *
     * @param bytes the stored size of all objects that a restore reads, most of which it shares with other points
     */
    public record Point(String id, String clusterId, long timeMs, int topics, long bytes) {}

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
}
