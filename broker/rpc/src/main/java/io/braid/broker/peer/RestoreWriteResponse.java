package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/** The results of a {@link RestoreWriteRequest}. */
public final class RestoreWriteResponse extends ReplicationMessage {

    /**
     * The committed state of a partition.
     *
     * @param copiedEnd the offset from which the partition has producers' batches
     * @param lastCrc the CRC of the last copied batch, or 0 if it is unknown
     */
    public record Position(long logStartOffset, long endOffset, long copiedEnd, int lastCrc) {
        /** The position of a partition that was deleted or has left the restored shards. */
        public static final Position GONE = new Position(-1, -1, -1, 0);

        private static void write(ByteWriter out, Position position) {
            out.writeSigned(position.logStartOffset);
            out.writeSigned(position.endOffset);
            out.writeSigned(position.copiedEnd);
            out.writeInt32(position.lastCrc);
        }

        private static Position read(ByteReader in) {
            return new Position(in.readSigned(), in.readSigned(), in.readSigned(), in.readInt32());
        }
    }

    private String error = "";
    private List<Position> positions = List.of();
    private List<String> omissions = List.of();

    public RestoreWriteResponse() {
        super(ReplicationApis.RESTORE_WRITE);
    }

    public RestoreWriteResponse(String error, List<Position> positions, List<String> omissions) {
        this();
        this.error = error;
        this.positions = positions;
        this.omissions = omissions;
    }

    /** Returns the reason why the sender must repeat the request, or "". */
    public String error() {
        return error;
    }

    /** Returns one position per chunk, in order. */
    public List<Position> positions() {
        return positions;
    }

    /** Describes each group that did not get all its offsets. */
    public List<String> omissions() {
        return omissions;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeString(error);
        out.writeList(positions, Position::write);
        out.writeList(omissions, ByteWriter::writeString);
    }

    @Override
    protected void decode(ByteReader in) {
        error = in.readString();
        positions = in.readList(Position::read);
        omissions = in.readList(ByteReader::readString);
    }
}
