package io.braid.broker.http;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import java.io.OutputStream;
import java.util.function.LongConsumer;
import org.apache.kafka.common.errors.RecordTooLargeException;

/** Collects a response body in small blocks, up to {@link HttpLimits#MAX_RESPONSE_BYTES}. Used by one thread. */
final class ResponseBuffer extends OutputStream {
    private static final int SMALL_BYTES = 64 << 10;

    private final ByteArrayBuilder blocks = new ByteArrayBuilder();
    private final LongConsumer reserve;

    /** @param reserve receives the total size before a large body grows, and may throw */
    ResponseBuffer(LongConsumer reserve) {
        this.reserve = reserve;
    }

    @Override
    public void write(int value) {
        blocks.write(value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (blocks.size() + length > HttpLimits.MAX_RESPONSE_BYTES) {
            throw new RecordTooLargeException("the response would exceed " + HttpLimits.MAX_RESPONSE_BYTES
                    + " bytes; lower the limit parameter, or use a Kafka client");
        }
        if (blocks.size() + length > SMALL_BYTES) {
            reserve.accept((long) blocks.size() + length);
        }
        blocks.write(bytes, offset, length);
    }

    byte[] toByteArray() {
        return blocks.toByteArray();
    }
}
