package io.braid.protocol.stream;

import io.braid.protocol.TaggedValues;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;

/**
 * A leader's decision on an append to a stream, and the stream's state afterward. It is a tagged field of the partition in a
 * Produce response.
 *
 * @param endOffset the offset at which a reader continues, or the final offset of a closed stream
 * @param expiresAtMs the fixed expiry time, or -1
 * @param producerEpoch the current epoch of the append's named producer, or -1
 * @param producerSequence the last sequence that the stream has accepted from that producer, or -1
 */
public record StreamStatus(
        Outcome outcome, long endOffset, boolean closed, long expiresAtMs, long producerEpoch, long producerSequence) {
    public static final int TAG = 10_040;
    public static final StreamStatus NOT_FOUND = new StreamStatus(Outcome.NOT_FOUND, -1, false, -1, -1, -1);

    private static final int BYTES = 2 + 4 * Long.BYTES;
    private static final Outcome[] OUTCOMES = Outcome.values();

    /** The ordinals are part of the wire format. */
    public enum Outcome {
        ACCEPTED,
        /** An earlier request has had the same effect. */
        DUPLICATE,
        /** The stream does not exist or has expired. */
        NOT_FOUND,
        CLOSED,
        WRONG_CONTENT_TYPE,
        STALE_EPOCH,
        /** A new epoch does not start at sequence 0. */
        EPOCH_NOT_AT_ZERO,
        SEQUENCE_GAP,
        STALE_STREAM_SEQ,
        /** A sparse sequence is below the last one, so the leader cannot determine whether it was stored. */
        STALE_SEQUENCE,
        /** The stream may have forgotten this producer, which must use an epoch above the one in the status. */
        UNKNOWN_PRODUCER
    }

    /** Returns the status after a batch was stored, which follows from the request. */
    public static StreamStatus stored(StreamChange change, long endOffset) {
        NamedProducer producer = change.producer();
        return new StreamStatus(
                Outcome.ACCEPTED,
                endOffset,
                change.has(StreamChange.CLOSES),
                change.expiresAtMs(),
                producer == null ? -1 : producer.epoch(),
                producer == null ? -1 : producer.sequence());
    }

    public StreamStatus with(Outcome other) {
        return new StreamStatus(other, endOffset, closed, expiresAtMs, producerEpoch, producerSequence);
    }

    @SuppressWarnings("EnumOrdinal") // see Outcome
    public void addTo(PartitionProduceResponse response) {
        ByteBuffer out = ByteBuffer.allocate(BYTES)
                .put((byte) outcome.ordinal())
                .putLong(endOffset)
                .put((byte) (closed ? 1 : 0))
                .putLong(expiresAtMs)
                .putLong(producerEpoch)
                .putLong(producerSequence);
        TaggedValues.add(response, TAG, out.array());
    }

    /** Returns empty after an error that does not concern the stream's state, and for a stored batch. */
    public static Optional<StreamStatus> in(PartitionProduceResponse response) {
        return TaggedValues.find(response, TAG)
                .map(ByteBuffer::wrap)
                .map(in -> new StreamStatus(
                        OUTCOMES[in.get()], in.getLong(), in.get() != 0, in.getLong(), in.getLong(), in.getLong()));
    }
}
