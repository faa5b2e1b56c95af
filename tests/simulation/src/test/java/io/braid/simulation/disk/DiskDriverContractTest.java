package io.braid.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.DocumentQueue;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryScanner;
import io.braid.log.entry.EntryType;
import io.braid.log.files.Preallocation;
import io.braid.log.write.NativeDriver;
import io.braid.log.write.SegmentWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the simulated driver and file system behave like Chronicle Queue on a real one. */
class DiskDriverContractTest {
    @Nested
    class Native extends Contract {
        @BeforeEach
        void open(@TempDir Path temporary) throws IOException {
            open(new NativeDriver(), temporary);
        }
    }

    @Nested
    class Simulated extends Contract {
        @BeforeEach
        void open() throws IOException {
            open(new SimDriver(), new SimDisk(new Random(1), change -> {}).mount());
        }
    }

    abstract static class Contract {
        private static final int TAG = 77;
        private static final int FIRST = 3;
        private static final int CAPACITY = 1 << 20;

        private DiskDriver driver;
        private Path directory;
        private DocumentQueue queue;

        void open(DiskDriver tested, Path root) throws IOException {
            driver = tested;
            directory = Files.createDirectory(root.resolve("queue"));
            preallocate(FIRST);
            queue = driver.openQueue(directory, FIRST);
            queue.roll(FIRST);
        }

        @AfterEach
        void close() {
            queue.close();
        }

        @Test
        void rollAdoptsThePreallocatedFileAndEndsThePreviousOne() throws IOException {
            long first = append(0);
            preallocate(FIRST + 1);
            queue.roll(FIRST + 1);
            long second = append(1);
            assertThat(Files.exists(SegmentWriter.preallocatedFile(directory, FIRST + 1)))
                    .isFalse();
            assertThat(second).isLessThan(SegmentWriter.HEAD_BYTES);
            assertThat(scan(FIRST)).containsExactly("0 at " + first, "end mark");
            assertThat(scan(FIRST + 1)).containsExactly("1 at " + second);
        }

        @Test
        void documentsAreFoundAtTheirPositionsAfterClosing() throws IOException {
            List<String> expected = new ArrayList<>();
            for (int lsn = 0; lsn < 200; lsn++) {
                expected.add(lsn + " at " + append(lsn));
            }
            queue.close();
            assertThat(scan(FIRST)).isEqualTo(expected);
        }

        @Test
        void documentThatIsWrittenToTheFileAppearsAtItsCommit() throws IOException {
            long at = queue.begin();
            try (FileChannel file =
                    FileChannel.open(SegmentWriter.cycleFile(directory, FIRST), StandardOpenOption.WRITE)) {
                file.write(entry(0, 100_000), at);
            }
            assertThat(scan(FIRST)).isEmpty();
            queue.commit(EntryHeader.entryBytes(100_000));
            long next = append(1);
            assertThat(scan(FIRST)).containsExactly("0 at " + at, "1 at " + next);
        }

        @Test
        void abandonedDocumentNeverAppears() throws IOException {
            long first = append(0);
            queue.put(queue.begin(), entry(1, 0), 0, EntryHeader.SIZE);
            queue.rollback();
            queue.close();
            assertThat(scan(FIRST)).containsExactly("0 at " + first);
        }

        @Test
        void allocationExtendsAFileWithZeros() throws IOException {
            Path file = Files.write(directory.resolve("file"), new byte[] {1});
            Preallocation.allocateRange(driver, file, 1, 10_000);
            assertThat(Files.readAllBytes(file)).isEqualTo(Arrays.copyOf(new byte[] {1}, 10_000));
        }

        @Test
        void deletedFileStaysReadableButCannotBeAllocated() throws IOException {
            Path file = Files.write(directory.resolve("file"), new byte[] {1});
            try (RangeReader reader = SegmentStore.LOCAL.open(file)) {
                Files.delete(file);
                assertThat(reader.read(ByteBuffer.allocate(1), 0)).isTrue();
            }
            assertThat(driver.usableSpace(file)).isZero();
            assertThatThrownBy(() -> driver.allocate(file, 0, 1)).isInstanceOf(NoSuchFileException.class);
        }

        private void preallocate(int segment) throws IOException {
            Preallocation.allocate(
                    driver,
                    SegmentWriter.preallocatedFile(directory, segment),
                    CAPACITY,
                    SegmentWriter.fileBytes(CAPACITY));
        }

        /** Appends an entry whose size, padding and kind of buffer vary with its LSN. */
        private long append(int lsn) throws IOException {
            ByteBuffer entry = entry(lsn, lsn);
            long at = queue.begin();
            queue.put(at, entry, 0, entry.limit());
            queue.pad(at + entry.limit(), at + EntryHeader.entryBytes(lsn));
            queue.commit(EntryHeader.entryBytes(lsn));
            return at;
        }

        private static ByteBuffer entry(int lsn, int payloadBytes) {
            int size = EntryHeader.SIZE + payloadBytes;
            ByteBuffer entry = lsn % 3 == 0
                    ? ByteBuffer.allocateDirect(size)
                    : ByteBuffer.allocate(size + 1).slice(1, size);
            EntryHeader.write(
                    entry,
                    0,
                    EntryType.LOG_STARTS,
                    EntryHeader.version(true, false),
                    lsn,
                    0,
                    0,
                    0,
                    0,
                    TAG,
                    0,
                    0,
                    entry.slice(EntryHeader.SIZE, payloadBytes),
                    new CRC32C());
            return entry;
        }

        /** Reads a file as recovery does. */
        private List<String> scan(int segment) throws IOException {
            List<String> found = new ArrayList<>();
            try (RangeReader reader = SegmentStore.LOCAL.open(SegmentWriter.cycleFile(directory, segment))) {
                EntryScanner scanner = new EntryScanner(reader, TAG);
                EntryScanner.Step step;
                while ((step = scanner.next(EntryScanner.ANY_LSN)) == EntryScanner.Step.ENTRY) {
                    found.add(EntryHeader.lsn(scanner.buffer(), scanner.header()) + " at " + scanner.entryPosition());
                }
                assertThat(step).isEqualTo(EntryScanner.Step.END);
                if (scanner.atEndMark()) {
                    found.add("end mark");
                }
            }
            return found;
        }
    }
}
