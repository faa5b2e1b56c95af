package io.braid.protocol;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Reads the requests of one connection and reports their estimated heap usage to a meter. Reused for each frame; owned
 * by one thread.
 *
 * <p>Kafka's generated classes read the length of an array, compare it with {@link #remaining}, and allocate the array
 * at that length. They call {@link #remaining} for nothing else, so that call charges the array to the meter.
 */
class MeteredReadable extends FrameReadable implements HeapMeter {
    /** The factor by which partition ranges grow when their handler decodes them. */
    private static final int RANGES_EXPANSION = 12;

    private final HeapMeter meter;
    private int elementBytes;
    private int lastLength;

    MeteredReadable(HeapMeter meter) {
        super(ByteBuffer.allocate(0), 0, false);
        this.meter = meter;
    }

    /** Starts reading from the frame's position to its limit. */
    final MeteredReadable start(ByteBuffer frame, int maxPlainBytes, int bytesPerElement) {
        reset(frame, maxPlainBytes);
        elementBytes = bytesPerElement;
        lastLength = 0;
        return this;
    }

    @Override
    public void charge(long bytes) {
        meter.charge(bytes);
    }

    @Override
    public int readInt() {
        lastLength = super.readInt();
        return lastLength;
    }

    @Override
    public int readUnsignedVarint() {
        int value = super.readUnsignedVarint();
        lastLength = value - 1; // compact arrays store their length plus one
        return value;
    }

    @Override
    public int remaining() {
        int remaining = super.remaining();
        if (lastLength > 0 && lastLength <= remaining) { // the caller rejects other lengths
            meter.charge((long) lastLength * elementBytes);
        }
        lastLength = 0;
        return remaining;
    }

    @Override
    public byte[] readArray(int length) {
        checkPlainLength(length);
        meter.charge(STRING_BYTES + (long) length);
        return super.readArray(length);
    }

    @Override
    public List<RawTaggedField> readUnknownTaggedField(List<RawTaggedField> fields, int tag, int size) {
        if (tag == RANGES_TAG) {
            checkPlainLength(size);
            meter.charge((long) RANGES_EXPANSION * size);
        }
        return super.readUnknownTaggedField(fields, tag, size);
    }
}
