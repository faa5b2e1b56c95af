package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.LogConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogDirectoryTest {
    @TempDir
    private Path path;

    @Test
    void appendWarmUpLeavesNoFiles() throws Exception {
        try (LogDirectory directory = LogDirectory.open(path, LogConfig.defaults(), new Events())) {
            List<Path> before = files();
            Path left = path.resolve("rehearsal/queue-0000000000/of-a-process-that-was-killed");
            Files.createDirectories(left.getParent());
            Files.createFile(left);

            directory.warmUpAppend();

            assertThat(files()).isEqualTo(before);
        }
    }

    @Test
    void shutdownAfterCrashIsCleanOnceEveryLogIsRecovered() throws Exception {
        Files.createDirectories(path.resolve("shards/3")); // left by a process that wrote no clean-shutdown marker
        try (LogDirectory directory = open()) {
            assertThat(directory.cleanStart()).isFalse();
        }
        try (LogDirectory directory = open()) {
            assertThat(directory.cleanStart()).as("no log was recovered").isFalse();
            directory.open(3).close();
        }
        for (int i = 0; i < 2; i++) {
            try (LogDirectory directory = open()) {
                assertThat(directory.cleanStart()).isTrue();
            }
        }
    }

    private LogDirectory open() throws LogDirectoryException {
        return LogDirectory.open(path, LogConfig.defaults(), new Events());
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            return files.sorted().toList();
        }
    }
}
