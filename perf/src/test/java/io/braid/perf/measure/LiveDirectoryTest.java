package io.braid.perf.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class LiveDirectoryTest {
    private static final int ROUNDS = 300;

    @TempDir
    Path directory;

    @Test
    void concurrentlyDeletedFilesAreSkipped() throws Exception {
        Files.write(directory.resolve("stays"), new byte[10]);
        Thread broker = new Thread(this::makeAndDelete);
        broker.start();

        while (broker.isAlive()) {
            assertThat(LiveDirectory.bytes(directory)).isBetween(10L, 10L + 20);
        }

        assertThat(LiveDirectory.files(directory)).containsOnlyKeys(directory.resolve("stays"));
    }

    /** Repeatedly creates and deletes up to 20 topic directories with a one-byte file each. */
    private void makeAndDelete() {
        try {
            for (int round = 0; round < ROUNDS; round++) {
                for (int n = 0; n < 20; n++) {
                    Path topic = Files.createDirectory(directory.resolve("topic-" + n));
                    Files.write(topic.resolve("log"), new byte[1]);
                }
                for (int n = 0; n < 20; n++) {
                    Path topic = directory.resolve("topic-" + n);
                    Files.delete(topic.resolve("log"));
                    Files.delete(topic);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void missingDirectoryIsAnError() {
        assertThatThrownBy(() -> LiveDirectory.files(directory.resolve("none")))
                .isInstanceOf(NoSuchFileException.class);
    }
}
