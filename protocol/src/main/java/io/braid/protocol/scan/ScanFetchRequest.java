package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.VendorMessage;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Requests the committed batches of ranges of partitions, from a position in each shard that the broker leads. The
 * broker responds when it has {@code minBytes}, an error, a truncation or other moved partitions to report, when it has
 * scanned its limit without reaching the end, or after {@code maxWaitMs}.
 */
public final class ScanFetchRequest extends VendorMessage {
    /**
     * The partitions to read from one topic. A request can have several selections of the same topic.
     *
     * @param movedDigest the value of the previous response, or 0
     * @param positions at most one per shard
     * @param pattern unless it is empty, {@code partitions} are its {@link PatternSlots}, the topic id is ignored, and the
     *     digest identifies its {@link PatternRoute}. A request can have only one pattern
     * @param routeVersion the metadata version of that route. A broker with older metadata does not send its own
     */
    public record Selection(
            Uuid topicId,
            RangeSet partitions,
            long movedDigest,
            List<ShardPosition> positions,
            String pattern,
            long routeVersion) {
        public Selection(Uuid topicId, RangeSet partitions, long movedDigest, List<ShardPosition> positions) {
            this(topicId, partitions, movedDigest, positions, "", 0);
        }

        void write(ByteWriter out) {
            out.writeUuid(topicId);
            partitions.write(out);
            out.writeSigned(movedDigest);
            out.writeList(positions, (to, one) -> one.write(to));
            out.writeString(pattern);
            out.writeSigned(routeVersion);
        }

        static Selection read(ByteReader in) {
            return new Selection(
                    in.readUuid(),
                    RangeSet.read(in),
                    in.readSigned(),
                    in.readList(ShardPosition::read),
                    in.readString(),
                    in.readSigned());
        }
    }

    private int maxWaitMs;
    private int minBytes;
    private int maxBytes;
    private boolean readCommitted;
    private List<Selection> selections = List.of();

    public ScanFetchRequest() {
        super(ScanApis.SCAN_FETCH);
    }

    /**
     * Creates a request.
     *
     * @param maxBytes the limit for all batches of the response, which only its first batch may exceed
     */
    public ScanFetchRequest(
            int maxWaitMs, int minBytes, int maxBytes, boolean readCommitted, List<Selection> selections) {
        this();
        this.maxWaitMs = maxWaitMs;
        this.minBytes = minBytes;
        this.maxBytes = maxBytes;
        this.readCommitted = readCommitted;
        this.selections = selections;
    }

    public int maxWaitMs() {
        return maxWaitMs;
    }

    public int minBytes() {
        return minBytes;
    }

    public int maxBytes() {
        return maxBytes;
    }

    public boolean readCommitted() {
        return readCommitted;
    }

    public List<Selection> selections() {
        return selections;
    }

    @Override
    protected void encode(ByteWriter out) {
        out.writeSigned(maxWaitMs);
        out.writeSigned(minBytes);
        out.writeSigned(maxBytes);
        out.writeBoolean(readCommitted);
        out.writeList(selections, (to, one) -> one.write(to));
    }

    @Override
    protected void decode(ByteReader in) {
        maxWaitMs = in.readSignedInt();
        minBytes = in.readSignedInt();
        maxBytes = in.readSignedInt();
        readCommitted = in.readBoolean();
        selections = in.readList(Selection::read);
    }
}
