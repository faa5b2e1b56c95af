package io.braid.broker.http;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import java.io.OutputStream;
import org.apache.kafka.common.errors.RecordTooLargeException;

/** Collects a response body in small blocks, up to {@link HttpLimits#MAX_RESPONSE_BYTES}. Used by one thread. */
final class ResponseBuffer extends OutputStream {
    private final ByteArrayBuilder blocks = new ByteArrayBuilder();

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
        blocks.write(bytes, offset, length);
    }

    byte[] toByteArray() {
        return blocks.toByteArray();
    }
}
