package io.braid.log.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UninterruptedTest {

    @Test
    void interruptLeavesChannelOpenAndReachesCallerAfterward(@TempDir Path temp) throws IOException {
        Thread caller = Thread.currentThread();
        try (FileChannel file =
                FileChannel.open(temp.resolve("f"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            int written;
            try {
                written = Uninterrupted.call(NodeRuntime.SYSTEM, () -> {
                    caller.interrupt();
                    return file.write(ByteBuffer.allocate(3));
                });
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }

            assertThat(written).isEqualTo(3);
            assertThat(file.isOpen()).isTrue();
        }
    }

    @Test
    void callerReceivesExceptionThrownByTheWork() {
        IOException failure = new IOException("disk failure");

        assertThatThrownBy(() -> Uninterrupted.call(NodeRuntime.SYSTEM, () -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }
}
