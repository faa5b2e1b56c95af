package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.braid.log.config.LogConfig;
import io.braid.log.inspect.LogProblem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * One way to corrupt a file.
 *
 * @param what a description for the test name
 * @param file the path relative to the log directory
 */
record FileCorruption(Path file, String what, Action action) {
    private static final int FLIPS = 4;
    /** Bits are flipped more often in this prefix, which holds the headers. */
    private static final int HEAD_BYTES = 4096;

    interface Action {
        void to(Path file) throws IOException;
    }

    /** The invariants of a log with a corrupt file. */
    interface Check {
        /**
         * Asserts the invariants.
         *
         * @param log the log, opened after the corruption
         * @param problems the problems that an inspection found before opening
         * @param corrupt the corrupt file, relative to the log directory
         */
        void of(LogFixture log, List<LogProblem> problems, Path corrupt);
    }

    /**
     * Returns a test that corrupts, inspects, opens and finally deletes a copy of the directory. Opening must either
     * fail with a one-line message that names the file, or produce a log that passes the check.
     */
    DynamicTest test(Path directory, Path copy, LogConfig config, Check check) {
        return DynamicTest.dynamicTest(toString(), () -> {
            LogFixture.copy(directory, copy);
            try {
                action.to(copy.resolve(file));
                List<LogProblem> problems = Problems.in(copy);
                Optional<LogFixture> opened = open(copy, config);
                if (opened.isPresent()) {
                    try (LogFixture log = opened.get()) {
                        check.of(log, problems, file);
                    }
                }
            } finally {
                LogFixture.delete(copy);
            }
        });
    }

    /** Asserts that a log which cannot serve some batches has noticed that in recovery, or rejects a move. */
    static void assertCannotBeMoved(LogFixture log) {
        if (log.log.lostEntries().isEmpty()) {
            assertThatIOException().isThrownBy(log::verify);
        }
    }

    private Optional<LogFixture> open(Path directory, LogConfig config) {
        try {
            LogFixture log = new LogFixture(directory, config);
            log.corrupted = true;
            return Optional.of(log);
        } catch (IllegalStateException rejected) {
            String message = rejected.getCause().getMessage();
            assertThat(message.lines()).hasSize(1);
            assertThat(message).contains(file.getFileName().toString());
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return file + " " + what;
    }

    /**
     * Returns deterministic cases for every file under a directory: deleted, emptied, halved, one byte short, and with
     * a bit flipped at four positions.
     */
    static List<FileCorruption> all(Path directory) throws IOException {
        List<Path> files;
        try (Stream<Path> walk = Files.walk(directory)) {
            files = walk.filter(Files::isRegularFile)
                    .map(directory::relativize)
                    .sorted()
                    .toList();
        }
        List<FileCorruption> all = new ArrayList<>();
        for (Path file : files) {
            long size = Files.size(directory.resolve(file));
            all.add(new FileCorruption(file, "removed", Files::delete));
            if (size == 0) {
                continue;
            }
            all.add(new FileCorruption(file, "emptied", path -> truncate(path, 0)));
            all.add(new FileCorruption(file, "halved", path -> truncate(path, size / 2)));
            all.add(new FileCorruption(file, "one byte short", path -> truncate(path, size - 1)));
            Random random = new Random(file.toString().hashCode());
            for (int i = 0; i < FLIPS; i++) {
                long at = i == 0 ? 0 : random.nextLong(Math.min(size, i % 2 == 0 ? size : HEAD_BYTES));
                int bit = random.nextInt(8);
                all.add(new FileCorruption(file, "bit " + bit + " at " + at, path -> flip(path, at, bit)));
            }
        }
        return all;
    }

    private static void truncate(Path file, long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        }
    }

    static void flip(Path file, long at, int bit) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, at);
            one.put(0, (byte) (one.get(0) ^ (1 << bit))).flip();
            channel.write(one, at);
        }
    }
}
