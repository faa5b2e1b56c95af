package io.braid.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.message.ByteWriter;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ByteWriterTest {
    @Test
    void sharedBytesAreEncodedLikeCopiedBytes() {
        Random random = new Random(1);
        ByteWriter copied = new ByteWriter();
        ByteWriter mixed = new ByteWriter();
        for (int step = 0; step < 500; step++) {
            byte[] value = new byte[random.nextInt(3) * random.nextInt(200)];
            random.nextBytes(value);
            copied.writeBytes(value);
            if (random.nextBoolean()) {
                mixed.writeSharedBytes(ByteBuffer.wrap(value));
            } else {
                mixed.writeBytes(value);
            }
            assertThat(mixed.toByteArray()).isEqualTo(copied.toByteArray()).hasSize(mixed.size());
            if (random.nextInt(10) == 0) {
                copied.clear();
                mixed.clear();
            }
        }
    }
}
