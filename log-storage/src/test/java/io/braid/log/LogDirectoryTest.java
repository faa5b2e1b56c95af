package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.LogConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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

    @Test
    void directoryOfAnEarlyReleaseIsRecognizedAlsoAfterUse() throws Exception {
        Path file = path.resolve("directory.properties");
        assertThat(LogDirectory.isFromEarlyRelease(path)).isFalse();
        open().close();
        assertThat(Files.readString(file)).matches("directory\\.id=\\S{22}\nrevision=1\nversion=1\ncrc=\\w{8}\n");
        assertThat(LogDirectory.isFromEarlyRelease(path)).isFalse();

        Files.writeString(file, "directory.id=AAAAAAAAAAAAAAAAAAAAAg\nversion=1\n");
        open().close();

        assertThat(LogDirectory.isFromEarlyRelease(path)).isTrue();
    }

    @Test
    void idSurvivesTheLossOfEitherFile() throws Exception {
        Path file = path.resolve("directory.properties");
        Path copy = path.resolve("directory.properties.copy");
        open().close();
        byte[] intact = Files.readAllBytes(file);
        Files.delete(copy); // as in release 0.5.0
        open().close();
        byte[] flipped = intact.clone();
        flipped[20] ^= 1;

        for (Path target : List.of(file, copy)) {
            for (byte[] corrupt : List.of(flipped, new byte[0], Arrays.copyOf(intact, 36))) {
                Files.write(target, corrupt);
                assertThat(LogDirectory.isFromEarlyRelease(path)).isFalse();
                open().close();
                assertThat(file).hasBinaryContent(intact);
                assertThat(copy).hasBinaryContent(intact);
            }
        }

        Files.delete(file);
        open().close();
        assertThat(file).hasBinaryContent(intact);

        Files.write(file, new byte[0]);
        Files.write(copy, flipped);
        open().close();
        assertThat(file).hasBinaryContent(intact);

        Files.delete(file);
        Files.write(copy, new byte[0]);
        open().close();
        assertThat(Files.readAllBytes(file)).isNotEqualTo(intact).isEqualTo(Files.readAllBytes(copy));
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
